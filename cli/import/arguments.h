/* arguments.h - command lines of other programs: as items of an import, and as options. */
#ifndef HF_CLI_IMPORT_ARGUMENTS_H
#define HF_CLI_IMPORT_ARGUMENTS_H

#include "cli/import/script.h"
#include "cli/import/work.h"

enum option_value { OPTION_PLAIN, OPTION_VALUED, OPTION_MAY_HAVE_NUMBER };

struct import_option {
    const char *name; /* without "--"; NULL ends a table */
    char letter;      /* '\0': it has none */
    enum option_value value;
};

struct option_reader {
    const struct import_option *table;
    const char *const *words;
    size_t left;
    const char *letters; /* the rest of a word such as "-Pz", or NULL */
    const char *bad;     /* the word that could not be read, or NULL */
};

/* The index of the next option in the table, as getopt_long(3) would read it.  -1 at the end, and at a word
 * that is no option or lacks its value.  *value is "" if there is none. */
int import_next_option(struct option_reader *reader, const char **value);

/* Takes a line from *text, without trailing whitespace, and copies it into the arena. Returns NULL at the
 * end. */
char *import_take_line(struct hf_arena *arena, const char **text);
/* The words of a line, up to a comment. */
struct expand_words import_split(struct hf_arena *arena, const char *line);
/* Adds an item for a line or a command. */
struct import_item *import_add_words(struct import *import, struct import_item *parent,
                                     const struct script_text *place, const struct expand_words *words);
/* Gives an item the fate IMPORT_MISSING, and adds a warning. */
void import_leave_out(struct import *import, struct import_item *item, const char *format, ...)
    HF_PRINTF(3, 4);
/* A number from 0 to most, with nothing after it. */
bool import_parse_number(const char *text, long most, long *number);
/* The prefix length of "255.255.255.0" or "24"; -1 if it is neither. */
long import_prefix_length(const char *text);
/* A script_hooks.foreign for scripts that have no lines of another language. */
size_t import_no_foreign_lines(void *context, struct script *script, const struct script_text *text);

#endif
