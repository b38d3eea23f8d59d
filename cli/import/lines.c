/* lines.c - see lines.h. */
#include "cli/import/lines.h"

#include <ctype.h>
#include <string.h>

#include "cli/import/repeat.h"

enum { REPLACEMENTS_LIMIT = 1000 /* per line; more indicates a recursive definition */ };

struct definition {
    const char *name, *value; /* a multi-line value contains '\n' */
    struct definition *next;
};

struct reader {
    struct hf_arena *arena;
    const struct import_host *host;
    const char *id;
    struct import_lines *lines;
    struct definition *definitions;
    struct definition *open; /* the definition that continues on the next line */
    size_t bytes;
    int depth, expansions; /* nesting of files, and of definitions and repetitions */
    const char *file;
    int number;
    bool typographic; /* the current line had typographic characters */
};

static struct hf_error *refuse(const struct reader *reader, const char *what)
{
    return hf_error_new(HF_REFUSED, "%s: line %d: %s", reader->file, reader->number, what);
}

static struct hf_error *count_bytes(struct reader *reader, size_t bytes)
{
    reader->bytes += bytes;
    if (reader->bytes <= IMPORT_TEXT_LIMIT)
        return NULL;
    return hf_error_new(HF_REFUSED, "%s: line %d: more than %d bytes, counting included files", reader->file,
                        reader->number, IMPORT_TEXT_LIMIT);
}

static void put_line(struct reader *reader, const char *text, enum import_fate fate, const char *note)
{
    struct import_lines *lines = reader->lines;

    hf_grow(&lines->line, &lines->capacity, lines->count + 1, sizeof(*lines->line));
    lines->line[lines->count++] = (struct import_line){.file = reader->file,
                                                       .number = reader->number,
                                                       .text = import_one_line(reader->arena, text),
                                                       .fate = fate,
                                                       .note = note,
                                                       .typographic = reader->typographic};
}

/* --- a line --- */

bool import_undo_typography(char *line)
{
    static const struct {
        const char *sign, *plain;
    } signs[] = {{"\xc2\xa0", " "},      {"\xe3\x80\x80", " "},  {"\xe2\x80\xaf", " "}, {"\xe2\x80\x8b", ""},
                 {"\xe2\x80\x9c", "\""}, {"\xe2\x80\x9d", "\""}, {"\xe2\x80\x98", "'"}, {"\xe2\x80\x99", "'"},
                 {"\xe2\x80\x93", "-"},  {"\xe2\x88\x92", "-"},  {"\xef\xbb\xbf", ""}};
    char *to = line;
    bool any = false;

    while (*line != '\0') {
        size_t i = 0;

        while (i < HF_ARRAY_LENGTH(signs) && strncmp(line, signs[i].sign, strlen(signs[i].sign)) != 0)
            i++;
        if (i == HF_ARRAY_LENGTH(signs)) {
            *to++ = *line++;
            continue;
        }
        line += strlen(signs[i].sign);
        if (*signs[i].plain != '\0')
            *to++ = *signs[i].plain;
        any = true;
    }
    *to = '\0';
    return any;
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\v' || c == '\f';
}

/* Removes the comment, which may start anywhere outside double quotes, and trims whitespace. */
static char *strip(char *line)
{
    bool quoted = false;
    char *to;

    while (is_blank(*line))
        line++;
    to = line;
    for (const char *at = line; *at != '\0'; at++) {
        if (!quoted && (*at == '#' || *at == '!'))
            break;
        if (*at == '"')
            quoted = !quoted;
        if (*at == '\\' && at[1] != '\0') {
            if (quoted || (at[1] != '#' && at[1] != '!'))
                *to++ = *at;
            at++;
        }
        *to++ = *at;
    }
    while (to > line && is_blank(to[-1]))
        to--;
    *to = '\0';
    return line;
}

static const char *defined_value(struct reader *reader, const char *name, size_t length)
{
    for (const struct definition *each = reader->definitions; each != NULL; each = each->next)
        if (strlen(each->name) == length && strncmp(each->name, name, length) == 0)
            return each->value;
    if (length == 4 && strncmp(name, "_PWD", 4) == 0) {
        const char *slash = strrchr(reader->file, '/');

        return slash == NULL ? "."
                             : hf_arena_strndup(reader->arena, reader->file, (size_t)(slash - reader->file));
    }
    if (length == 9 && strncmp(name, "_INSTANCE", 9) == 0)
        return reader->id;
    if (length == 5 && strncmp(name, "_HASH", 5) == 0)
        return "#";
    return length == 5 && strncmp(name, "_BANG", 5) == 0 ? "!" : NULL;
}

/* Returns the value of $NAME, ${NAME} or ${_ENV NAME} at text, or NULL if it is undefined. *end points after
 * the reference. */
static const char *reference(struct reader *reader, const char *text, const char **end)
{
    bool braces = text[1] == '{';
    const char *name = text + 1 + braces;
    size_t length = expand_name_length(name);

    *end = name + length;
    if (length == 0)
        return NULL;
    if (braces && length == 4 && strncmp(name, "_ENV", 4) == 0 && **end == ' ') {
        const char *variable = *end + strspn(*end, " ");
        size_t size = expand_name_length(variable);
        HF_CLEANUP(hf_freep) char *copy = hf_strndup(variable, size);
        const char *value = size == 0 ? NULL : reader->host->variable(reader->host->context, copy);

        *end = variable + size + 1;
        return variable[size] == '}' && value != NULL ? hf_arena_strdup(reader->arena, value) : NULL;
    }
    if (braces)
        return *(*end)++ == '}' ? defined_value(reader, name, length) : NULL;
    return **end == '\0' || strchr(" \t,)\n", **end) != NULL ? defined_value(reader, name, length) : NULL;
}

/* Expands definitions recursively. Stops after a multi-line definition, which may define further names. */
static struct hf_error *replace(struct reader *reader, const char *line, const char **replaced)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    size_t from = 0;
    unsigned count = 0;

    *replaced = line;
    if (strchr(line, '$') == NULL)
        return NULL;
    hf_buf_puts(&text, line);
    for (const char *dollar; (dollar = strchr(text.data + from, '$')) != NULL;) {
        size_t at = (size_t)(dollar - text.data);
        const char *end, *value = reference(reader, dollar, &end);
        struct hf_buf next = {0};

        from = at + 1;
        if (value == NULL)
            continue;
        if (++count > REPLACEMENTS_LIMIT || text.length + strlen(value) > IMPORT_LINE_LIMIT)
            return refuse(reader, "the line is too long after expansion\n"
                                  "hint: check for a recursive definition");
        hf_buf_add(&next, text.data, at);
        hf_buf_puts(&next, value);
        hf_buf_puts(&next, end);
        hf_buf_free(&text);
        text = next;
        from = strchr(value, '\n') != NULL ? text.length : at;
    }
    if (count == 0)
        return NULL;
    *replaced = hf_arena_strdup(reader->arena, text.data);
    return count_bytes(reader, text.length);
}

static struct definition *define(struct reader *reader, const char *name)
{
    struct definition *definition = reader->definitions;

    while (definition != NULL && strcmp(definition->name, name) != 0)
        definition = definition->next;
    if (definition == NULL) {
        definition = HF_ARENA_NEW(reader->arena, struct definition);
        *definition = (struct definition){.name = name, .next = reader->definitions};
        reader->definitions = definition;
    }
    return definition;
}

/* Reads "$NAME=VALUE". A trailing backslash continues the value on the next line. */
static bool take_definition(struct reader *reader, const char *line)
{
    size_t length = *line == '$' ? expand_name_length(line + 1) : 0;
    const char *value = line + 1 + length;
    struct definition *definition;
    size_t size;
    bool more;

    if (length == 0 || *value != '=')
        return false;
    value++;
    value += strspn(value, " \t");
    size = strlen(value);
    definition = define(reader, hf_arena_strndup(reader->arena, line + 1, length));
    more = size > 0 && value[size - 1] == '\\';
    reader->open = more ? definition : NULL;
    definition->value = hf_arena_strndup(reader->arena, value, more ? size - 1 : size);
    put_line(reader, line, IMPORT_DONE, "a definition, expanded where it is used");
    return true;
}

static struct hf_error *go_on_with_definition(struct reader *reader, const char *line)
{
    struct definition *definition = reader->open;
    size_t size = strlen(line);
    bool more = size > 0 && line[size - 1] == '\\';
    const char *parts[] = {definition->value, *definition->value == '\0' ? "" : "\n",
                           hf_arena_strndup(reader->arena, line, more ? size - 1 : size)};

    if (!more)
        reader->open = NULL;
    definition->value = hf_arena_join(reader->arena, parts, HF_ARRAY_LENGTH(parts));
    put_line(reader, line, IMPORT_DONE, "a definition, expanded where it is used");
    return count_bytes(reader, strlen(definition->value));
}

/* "@ID line" applies to the named machine, and "@^ID line" to all others. Sets *rest to the rest of the line,
 * or to NULL if it does not apply. */
static void take_condition(struct reader *reader, const char *line, const char **rest)
{
    bool others = line[1] == '^';
    const char *id = line + 1 + others;
    size_t length = strcspn(id, " \t");
    bool same = strlen(reader->id) == length && strncmp(id, reader->id, length) == 0;

    *rest = id + length + strspn(id + length, " \t");
    if (**rest == '\0')
        put_line(reader, line, IMPORT_IGNORED,
                 "a line that begins with '@' is a condition, but this one has no statement: it may be a "
                 "placeholder that was not filled in");
    else if (same == others)
        put_line(reader, line, IMPORT_NEEDLESS,
                 hf_arena_printf(reader->arena,
                                 "not for this machine, whose id is '%s'; "
                                 "hint: set it with --id",
                                 reader->id));
    else
        return;
    *rest = NULL;
}

/* --- files --- */

static struct hf_error *read_text(struct reader *reader, const char *file, const char *text);

/* Returns the pattern of an "include" line, or NULL for other lines. */
static const char *included(const char *line)
{
    size_t length = strlen("include");

    if (strncmp(line, "include", length) != 0)
        return NULL;
    if (line[length] != '\0' && strchr("rmwba", line[length]) != NULL)
        length++;
    return is_blank(line[length]) ? line + length + strspn(line + length, " \t") : NULL;
}

static struct hf_error *read_file(struct reader *reader, const char *path)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error =
        reader->host->read(reader->host->context, path, IMPORT_TEXT_LIMIT - reader->bytes, &text);

    if (error != NULL)
        return hf_error_wrap(error, "%s: line %d", reader->file, reader->number);
    return read_text(reader, hf_arena_strdup(reader->arena, path), hf_buf_text(&text));
}

static struct hf_error *include(struct reader *reader, const char *line, const char *pattern)
{
    const char *slash = strrchr(reader->file, '/'), *name = pattern + (*pattern == '"');
    bool beside = *name != '/' && slash != NULL; /* relative to this file's directory */
    HF_CLEANUP(hf_freep)
    char *path = hf_asprintf("%.*s%.*s", beside ? (int)(slash + 1 - reader->file) : 0, reader->file,
                             (int)strcspn(name, "\""), name);
    char **files;
    struct hf_error *error = NULL;

    if (reader->depth == IMPORT_INCLUDES_LIMIT)
        return refuse(reader, "includes are nested more than 16 deep\n"
                              "hint: check for a file that includes itself");
    files = reader->host->match(reader->host->context, path);
    put_line(reader, line, *files != NULL ? IMPORT_DONE : IMPORT_IGNORED,
             *files != NULL
                 ? "the included files are imported"
                 : import_one_line(reader->arena,
                                   hf_arena_printf(reader->arena,
                                                   "there is no file '%s'; keepalived silently ignores this",
                                                   path)));
    for (char **each = files; *each != NULL; each++) {
        if (error == NULL)
            error = read_file(reader, *each);
        free(*each);
    }
    free(files);
    return error;
}

static struct hf_error *take_line(struct reader *reader, const char *line);

/* Processes the lines that a definition or a repetition expanded to. */
static struct hf_error *take_expanded(struct reader *reader, const char *text)
{
    struct hf_error *error = count_bytes(reader, strlen(text) + 1);

    if (++reader->expansions > IMPORT_INCLUDES_LIMIT && error == NULL)
        error = refuse(reader, "definitions are nested more than 16 deep\n"
                               "hint: check for a recursive definition");
    while (error == NULL && *(text += strspn(text, " \t\n")) != '\0') {
        size_t length = strcspn(text, "\n");
        HF_CLEANUP(hf_freep) char *line = hf_strndup(text, length);

        text += length;
        while (length > 0 && is_blank(line[length - 1]))
            line[--length] = '\0';
        error = take_line(reader, line);
    }
    reader->expansions--;
    return error;
}

static struct hf_error *take_repetition(struct reader *reader, const char *line)
{
    const char *rest = strchrnul(line, ')'), *head;
    struct import_repeat repeat;
    struct hf_error *error;

    rest += *rest == ')';
    error = replace(reader, hf_arena_strndup(reader->arena, line, (size_t)(rest - line)), &head);
    if (error != NULL)
        return error;
    if (!import_repeat_read(reader->arena, head, &repeat))
        return refuse(reader, "expected ~SEQ(NAME, [FIRST, [STEP,]] LAST) or ~LST(NAME, VALUE...), with at "
                              "most 4096 iterations");
    for (size_t i = 0; i < repeat.values.count && error == NULL; i += repeat.names.count) {
        for (size_t n = 0; n < repeat.names.count; n++)
            define(reader, repeat.names.word[n])->value = repeat.values.word[i + n];
        error = take_expanded(reader, rest);
    }
    return error;
}

/* Processes a line without its comment. Lines that result from expansion are processed recursively. */
static struct hf_error *take_line(struct reader *reader, const char *line)
{
    const char *replaced;
    struct hf_error *error = NULL;

    if (reader->open != NULL)
        return go_on_with_definition(reader, line);
    while (line != NULL && *line == '@')
        take_condition(reader, line, &line);
    if (line == NULL || *line == '\0' || take_definition(reader, line))
        return NULL;
    if (strncmp(line, "~SEQ", 4) == 0 || strncmp(line, "~LST", 4) == 0)
        return take_repetition(reader, line);
    error = replace(reader, line, &replaced);
    if (error != NULL || replaced != line)
        return error != NULL ? error : take_expanded(reader, replaced);
    if (included(line) != NULL)
        return include(reader, line, included(line));
    if (strncmp(line, "{%", 2) == 0 || (strncmp(line, "<%", 2) == 0 && line[2] != '='))
        put_line(reader, line, IMPORT_MISSING,
                 "this is a template, and all its branches are read: import the generated file instead");
    else
        put_line(reader, line, IMPORT_OPEN, "");
    return NULL;
}

static struct hf_error *read_text(struct reader *reader, const char *file, const char *text)
{
    const char *outer = reader->file;
    int number = reader->number;
    struct hf_error *error;

    reader->file = file;
    reader->number = 0;
    reader->depth++;
    error = count_bytes(reader, strlen(text));
    while (error == NULL && *text != '\0') {
        size_t length = strcspn(text, "\n");
        HF_CLEANUP(hf_freep) char *line = hf_strndup(text, length);
        HF_CLEANUP(hf_freep) char *copy = hf_strdup(line);
        const char *plain;

        reader->number++;
        reader->typographic = import_undo_typography(strip(copy)); /* comments may contain any character */
        import_undo_typography(line);
        plain = strip(line);
        if (length > IMPORT_LINE_LIMIT)
            error = refuse(reader, "the line has more than 65536 bytes");
        else if (*plain != '\0')
            error = take_line(reader, plain);
        text += length + (text[length] == '\n');
    }
    reader->depth--;
    reader->file = outer;
    reader->number = number;
    return error;
}

struct hf_error *import_lines_read(struct hf_arena *arena, const struct import_host *host, const char *id,
                                   const char *file, const char *text, struct import_lines *lines)
{
    struct reader reader = {.arena = arena, .host = host, .id = id, .lines = lines};

    *lines = (struct import_lines){0};
    return read_text(&reader, hf_arena_strdup(arena, file), text);
}
