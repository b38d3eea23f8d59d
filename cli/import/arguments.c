/* arguments.c - see arguments.h. */
#include "cli/import/arguments.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

#include "lib/xml.h"

#define BLANKS " \t\r\v\f"

/* --- options --- */

static const char *take_word(struct option_reader *reader)
{
    reader->left--;
    return *reader->words++;
}

/* An abbreviation counts if it is unique. */
static int find_name(const struct import_option *table, const char *name, size_t length)
{
    int found = -1, count = 0;

    for (int i = 0; table[i].name != NULL; i++) {
        if (strncmp(table[i].name, name, length) != 0)
            continue;
        if (table[i].name[length] == '\0')
            return i;
        found = i;
        count++;
    }
    return count == 1 ? found : -1;
}

static int find_letter(const struct import_option *table, char letter)
{
    for (int i = 0; table[i].name != NULL; i++)
        if (table[i].letter == letter)
            return i;
    return -1;
}

/* *attached: the value that is in the same word, or NULL. */
static int take_option(struct option_reader *reader, const char **attached)
{
    int found;

    if (reader->letters == NULL) {
        const char *word = reader->bad = take_word(reader), *equals = strchrnul(word, '=');

        if (word[0] != '-' || word[1] == '\0')
            return -1;
        if (word[1] == '-') {
            *attached = *equals == '=' ? equals + 1 : NULL;
            return find_name(reader->table, word + 2, (size_t)(equals - word - 2));
        }
        reader->letters = word + 1;
    }
    reader->bad = reader->words[-1];
    found = find_letter(reader->table, *reader->letters++);
    if (*reader->letters == '\0')
        reader->letters = NULL;
    else if (found >= 0 && reader->table[found].value != OPTION_PLAIN)
        *attached = HF_STEAL(reader->letters);
    return found;
}

int import_next_option(struct option_reader *reader, const char **value)
{
    const char *attached = NULL;
    int found = reader->left == 0 && reader->letters == NULL ? -1 : take_option(reader, &attached);

    if (found < 0)
        return -1;

    enum option_value kind = reader->table[found].value;

    if (attached == NULL && reader->left > 0 &&
        (kind == OPTION_VALUED ||
         (kind == OPTION_MAY_HAVE_NUMBER && isdigit((unsigned char)**reader->words))))
        attached = take_word(reader);
    if (attached == NULL && kind == OPTION_VALUED)
        return -1;
    *value = attached != NULL ? attached : "";
    reader->bad = NULL;
    return found;
}

/* --- lines and items --- */

char *import_take_line(struct hf_arena *arena, const char **text)
{
    size_t length = strcspn(*text, "\n");

    if (**text == '\0')
        return NULL;

    char *line = hf_arena_strndup(arena, *text, length);

    *text += length + ((*text)[length] == '\n');
    import_undo_typography(line);
    for (length = strlen(line); length > 0 && strchr(BLANKS, line[length - 1]) != NULL; length--)
        line[length - 1] = '\0';
    return (char *)import_one_line(arena, line);
}

struct expand_words import_split(struct hf_arena *arena, const char *line)
{
    struct expand_scope scope = {.arena = arena};
    struct expand_words words = {0};

    for (size_t length; *(line += strspn(line, BLANKS)) != '\0' && *line != '#'; line += length) {
        length = strcspn(line, BLANKS);

        HF_CLEANUP(hf_freep) char *word = hf_strndup(line, length);

        expand_add(&scope, &words, word);
    }
    return words;
}

struct import_item *import_add_words(struct import *import, struct import_item *parent,
                                     const struct script_text *place, const struct expand_words *words)
{
    struct import_item item = {
        .file = place->file, .line = place->line, .words = words->word, .count = words->count};

    item.text = import_one_line(import->arena, import_item_rest(import->arena, &item, 0));
    return import_item_add(import->arena, parent, &item);
}

void import_leave_out(struct import *import, struct import_item *item, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);

    HF_CLEANUP(hf_freep) char *why = hf_vasprintf(format, arguments);

    va_end(arguments);
    import_is(import, item, IMPORT_MISSING, "%s", why);
    import_look(import, item, "left out: %s", why);
}

size_t import_no_foreign_lines(void *context, struct script *script, const struct script_text *text)
{
    return 0;
}

/* --- values --- */

bool import_parse_number(const char *text, long most, long *number)
{
    int64_t value;

    if (!isdigit((unsigned char)*text) || !hf_parse_int64(text, &value) || value > most)
        return false;
    *number = (long)value;
    return true;
}

long import_prefix_length(const char *text)
{
    struct in_addr mask;
    long length;

    if (inet_pton(AF_INET, text, &mask) != 1)
        return import_parse_number(text, 128, &length) ? length : -1;

    uint32_t host = ~ntohl(mask.s_addr);

    return (host & (host + 1)) == 0 ? 32 - __builtin_popcount(host) : -1;
}
