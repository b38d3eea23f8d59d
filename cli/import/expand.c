/* expand.c - see expand.h. */
#include "cli/import/expand.h"

#include <ctype.h>
#include <string.h>

#include "lib/fnv.h"

enum { BUCKETS = 4096, RANGE_LIMIT = 1024, DEFAULTS_LIMIT = 8 /* ${A:-${B:-...}} */ };

struct expand_variable {
    const char *name;
    struct expand_words values;
    bool known;
    struct expand_variable *next;
};

/* The word being built. */
struct field {
    struct expand_scope *scope;
    struct expand_words *words;
    struct hf_buf text;
    bool quoted; /* so that it is a word even if empty */
    bool whole;
    int depth;
};

void expand_add(struct expand_scope *scope, struct expand_words *words, const char *word)
{
    if (words->count + 2 > words->capacity) {
        const char **before = words->word;

        words->capacity = 2 * words->count + 4;
        words->word = hf_arena_alloc(scope->arena, words->capacity * sizeof(*words->word));
        for (size_t i = 0; i < words->count; i++)
            words->word[i] = before[i];
    }
    scope->bytes += strlen(word) + 1;
    words->word[words->count++] = hf_arena_strdup(scope->arena, word);
    words->word[words->count] = "";
}

const char *expand_join(struct expand_scope *scope, const struct expand_words *words, size_t from)
{
    return import_item_rest(scope->arena, &(struct import_item){.words = words->word, .count = words->count},
                            from);
}

/* --- variables --- */

size_t expand_name_length(const char *text)
{
    size_t length = 0;

    while (isalpha((unsigned char)text[length]) || text[length] == '_' ||
           (length > 0 && isdigit((unsigned char)text[length])))
        length++;
    return length;
}

static size_t bucket_of(const char *name)
{
    return hf_fnv32_text(HF_FNV32_START, name) % BUCKETS;
}

static struct expand_variable *find_variable(const struct expand_scope *scope, const char *name)
{
    struct expand_variable *each = scope->variables == NULL ? NULL : scope->variables[bucket_of(name)];

    while (each != NULL && strcmp(each->name, name) != 0)
        each = each->next;
    return each;
}

void expand_set(struct expand_scope *scope, const char *name, const struct expand_words *values)
{
    struct expand_variable *variable = find_variable(scope, name);

    if (scope->variables == NULL)
        scope->variables = hf_arena_alloc(scope->arena, BUCKETS * sizeof(struct expand_variable *));
    if (variable == NULL) {
        variable = HF_ARENA_NEW(scope->arena, struct expand_variable);
        *variable = (struct expand_variable){.name = name, .next = scope->variables[bucket_of(name)]};
        scope->variables[bucket_of(name)] = variable;
    }
    variable->known = values != NULL;
    if (values != NULL)
        variable->values = *values;
}

static bool pick(struct expand_words *values, size_t index)
{
    if (index >= values->count)
        return false;
    *values = (struct expand_words){.word = values->word + index, .count = 1};
    return true;
}

/* Looks up NAME, NAME[N], NAME[@], N or @ at *at, and advances *at. Returns false if it has no value. */
static bool look_up(struct expand_scope *scope, const char **at, struct expand_words *values)
{
    size_t length = expand_name_length(*at), index = 0;
    HF_CLEANUP(hf_freep) char *name = hf_strndup(*at, length);
    const struct expand_variable *variable = find_variable(scope, name);
    const char *outer;
    char *end;

    if (length == 0) {
        char sign = **at;

        *at += sign != '\0';
        *values = scope->arguments;
        return sign == '@' || sign == '*' ||
               (isdigit((unsigned char)sign) && pick(values, (size_t)(sign - '1')));
    }
    *at += length;
    if (variable != NULL && variable->known)
        *values = variable->values;
    else if ((outer = scope->host->variable(scope->host->context, name)) != NULL)
        expand_add(scope, values, outer);
    else
        return false;
    if (strncmp(*at, "[@]", 3) == 0 || strncmp(*at, "[*]", 3) == 0) {
        *at += 3;
        return true;
    }
    if (**at == '[') {
        index = strtoul(*at + 1, &end, 10);
        *at = *end == ']' ? end + 1 : *at;
    }
    return pick(values, index);
}

/* --- words --- */

size_t expand_placeholder_length(const char *text)
{
    enum { LONGEST = 100 };
    size_t end = 1;

    if (*text != '<' || !isalpha((unsigned char)text[1]))
        return 0;
    while (end < LONGEST && strchr("<>\n;&|$\"=@", text[end]) == NULL)
        end++;
    /* "<in >out" and "<in 2>out" are redirections, and "<op/>" is XML. */
    if (text[end] != '>' || strchr(" /", text[end - 1]) != NULL ||
        (text[end - 2] == ' ' && isdigit((unsigned char)text[end - 1]) &&
         strchr("/&", text[end + 1]) != NULL && text[end + 1] != '\0'))
        return 0;
    return end + 1;
}

/* Returns the end of the placeholder. */
static const char *put_placeholder(struct field *field, const char *at)
{
    size_t length = expand_placeholder_length(at);

    hf_buf_add(&field->text, at, length);
    if (field->scope->unknown == NULL)
        field->scope->unknown = hf_arena_strndup(field->scope->arena, at, length);
    return at + length;
}

static void end_field(struct field *field)
{
    if (field->text.length > 0 || field->quoted || field->whole)
        expand_add(field->scope, field->words, hf_buf_text(&field->text));
    hf_buf_reset(&field->text);
    field->quoted = false;
}

/* If apart is set, each value becomes a separate word, as with "$@". */
static void put_values(struct field *field, const struct expand_words *values, bool quoted, bool apart)
{
    if (apart && values->count == 0)
        field->quoted = false;
    for (size_t i = 0; i < values->count && field->scope->bytes <= IMPORT_TEXT_LIMIT; i++) {
        if (i > 0 && !field->whole && (apart || !quoted))
            end_field(field);
        else if (i > 0)
            hf_buf_putc(&field->text, ' ');
        for (const char *at = values->word[i]; *at != '\0'; at++)
            if (!quoted && !field->whole && isspace((unsigned char)*at))
                end_field(field);
            else
                hf_buf_putc(&field->text, *at);
        field->scope->bytes += strlen(values->word[i]) + 1;
    }
}

static const char *put_text(struct field *field, const char *at, const char *ends, bool quoted);

/* Expands the text inside ${ }. Returns false if the value is unknown. */
static bool put_parameter(struct field *field, const char *inner, bool quoted)
{
    struct expand_words values = {0};
    const char *rest = inner;
    bool known = look_up(field->scope, &rest, &values);
    const char *sign = rest + (*rest == ':');

    if (rest != sign && (*sign == '\0' || values.count == 0 || *values.word[0] == '\0'))
        known = false;
    if (known && (*sign == '\0' || strchr("-=?", *sign) != NULL)) {
        put_values(field, &values, quoted, memchr(inner, '@', (size_t)(rest - inner)) != NULL);
        return true;
    }
    if ((*sign != '-' && *sign != '=') || field->depth == DEFAULTS_LIMIT)
        return false;

    struct expand_words usual = {0};
    struct field other = {.scope = field->scope, .words = &usual, .whole = true, .depth = field->depth + 1};

    put_text(&other, sign + 1, "", false);
    end_field(&other);
    hf_buf_free(&other.text);
    if (*sign == '=' && field->scope->unknown == NULL)
        expand_set(field->scope, hf_arena_strndup(field->scope->arena, inner, (size_t)(rest - inner)),
                   &usual);
    put_values(field, &usual, quoted, false);
    return true;
}

/* Returns the position after the matching bracket or backquote, or the end of the text. */
static const char *behind(const char *text, char close)
{
    const char *at = text + 1;

    for (int depth = 1; depth > 0 && *at != '\0'; at++)
        depth += *at == close ? -1 : *at == *text;
    return at;
}

/* Expands a reference that starts with $ or a backquote, and returns its end. */
static const char *put_reference(struct field *field, const char *at, bool quoted)
{
    size_t length = expand_name_length(at + 1);
    const char *end = at + 1 + (length > 0 ? length : 1);
    HF_CLEANUP(hf_freep) char *inner = NULL;

    if (*at == '`' || at[1] == '(') {
        end = *at == '`' ? behind(at, '`') : behind(at + 1, ')');
    } else if (at[1] == '{') {
        end = behind(at + 1, '}');
        inner = hf_strndup(at + 2, (size_t)(end - at - 2 - (end[-1] == '}')));
    } else {
        inner = hf_strndup(at + 1, (size_t)(end - at - 1));
    }
    if (inner != NULL && put_parameter(field, inner, quoted))
        return end;
    hf_buf_add(&field->text, at, (size_t)(end - at));
    if (field->scope->unknown == NULL)
        field->scope->unknown =
            hf_arena_strndup(field->scope->arena, at,
                             strcspn(at, "\n") < (size_t)(end - at) ? strcspn(at, "\n") : (size_t)(end - at));
    return end;
}

static bool is_reference(const char *at)
{
    return *at == '`' || (*at == '$' && at[1] != '\0' &&
                          (isalnum((unsigned char)at[1]) || strchr("_{(@*#?$!", at[1]) != NULL));
}

static const char *put_quoted(struct field *field, const char *at)
{
    size_t placeholder = expand_placeholder_length(at + 1);
    const char *end;

    field->quoted = true;
    if (placeholder > 0 && at[1 + placeholder] == *at)
        return put_placeholder(field, at + 1) + 1;
    end = *at == '"' ? put_text(field, at + 1, "\"", true) : strchr(at + 1, '\'');
    if (end == NULL || *end != *at)
        return NULL;
    if (*at == '\'')
        hf_buf_add(&field->text, at + 1, (size_t)(end - at - 1));
    return end + 1;
}

/* Expands text up to a character in ends. Returns NULL for an unterminated quote. */
static const char *put_text(struct field *field, const char *at, const char *ends, bool quoted)
{
    while (at != NULL && *at != '\0') {
        if (!quoted && expand_placeholder_length(at) > 0) {
            at = put_placeholder(field, at);
        } else if (strchr(ends, *at) != NULL) {
            break;
        } else if (*at == '\\' && at[1] == '\n' && *ends != '\0') {
            at += 2;
        } else if (*at == '\\' && at[1] != '\0' &&
                   (!quoted || strchr("$`\\", at[1]) != NULL || at[1] == *ends)) {
            hf_buf_putc(&field->text, at[1]);
            at += 2;
        } else if (is_reference(at)) {
            at = put_reference(field, at, quoted);
        } else if (!quoted && (*at == '"' || *at == '\'')) {
            at = put_quoted(field, at);
        } else {
            hf_buf_putc(&field->text, *at++);
        }
    }
    return at;
}

/* node{1..3} and node{a,b}; false if the word has no such braces. */
static bool add_alternatives(struct expand_scope *scope, const char *word, struct expand_words *words)
{
    const char *open = strchr(word, '{'), *close = open == NULL ? NULL : strchr(open, '}');
    char *dots, *end = NULL;
    unsigned long first, last = 0;

    if (close == NULL || strlen(word) > RANGE_LIMIT || scope->bytes > IMPORT_TEXT_LIMIT)
        return false;
    first = strtoul(open + 1, &dots, 10);
    if (dots > open + 1 && strncmp(dots, "..", 2) == 0)
        last = strtoul(dots + 2, &end, 10);
    if (end == close && last - first < RANGE_LIMIT) {
        for (unsigned long i = 0; i <= last - first; i++)
            expand_add(scope, words,
                       hf_arena_printf(scope->arena, "%.*s%0*lu%s", (int)(open - word), word,
                                       (int)(dots - open - 1), first + i, close + 1));
        return true;
    }
    if (open[strcspn(open, ",}")] != ',')
        return false;
    for (const char *at = open + 1; at <= close; at += strcspn(at, ",}") + 1)
        expand_add(scope, words,
                   hf_arena_printf(scope->arena, "%.*s%.*s%s", (int)(open - word), word,
                                   (int)strcspn(at, ",}"), at, close + 1));
    return true;
}

const char *expand_word(struct expand_scope *scope, const char *text, bool whole, struct expand_words *words)
{
    struct field field = {.scope = scope, .words = words, .whole = whole};
    const char *end = put_text(&field, text, " \t\r\n;&|<>()", false);

    if (whole || field.quoted || !add_alternatives(scope, hf_buf_text(&field.text), words))
        end_field(&field);
    hf_buf_free(&field.text);
    return end;
}

const char *expand_document(struct expand_scope *scope, const char *text)
{
    struct expand_words words = {0};
    struct field field = {.scope = scope, .words = &words, .whole = true};

    put_text(&field, text, "", true);
    end_field(&field);
    hf_buf_free(&field.text);
    return expand_join(scope, &words, 0);
}
