/* script.h - the commands of a shell script, in the order in which a shell would come to them.
 *
 * Nothing is run.  Variables, `for', functions, `source', here-documents and what `cat' and `echo' write are
 * followed; sudo, ssh and a prompt that was copied along are taken away.  No condition can be decided: all
 * branches are read, and their commands marked. */
#ifndef HF_CLI_IMPORT_SCRIPT_H
#define HF_CLI_IMPORT_SCRIPT_H

#include "cli/import/expand.h"

struct script; /* private */

struct script_text {
    const char *file, *at; /* at NULL: there is none */
    int line;
    const char *unknown; /* something in it that has no value, or NULL */
};

struct script_command {
    struct script_text place, input; /* input: its standard input */
    struct expand_words words;       /* at least one; the program is without its folder */
    bool conditional;
    bool lost;     /* a call that is not followed, for what is unknown in it */
    bool followed; /* the shell's own, and done with: an assignment, a call */
};

struct script_hooks {
    void *context;
    void (*command)(void *context, struct script *script, const struct script_command *command);
    /* A line in another language, as typed into an interactive program: how many bytes were taken, 0 if it is
     * the shell's. */
    size_t (*foreign)(void *context, struct script *script, const struct script_text *text);
};

/* HF_REFUSED, with the line, for a quote without an end and above the limits of lines.h. */
struct hf_error *script_read(struct hf_arena *arena, const struct import_host *host,
                             const struct script_text *text, const struct script_hooks *hooks) HF_MUST_CHECK;
/* The length of the prompt that a line begins with, and of the blanks after it; 0 if there is none. */
size_t script_prompt_length(const char *line);
/* What the script wrote into a file, else what the machine has there, or beside the script. */
struct script_text script_file(struct script *script, const char *path);

#endif
