/* script.h - extracts the commands of a shell script in execution order.
 *
 * Nothing is executed. The reader follows variables, `for', functions, `source', here-documents and the
 * output of `cat' and `echo'. It strips sudo, ssh and pasted prompts. Conditions cannot be evaluated, so all
 * branches are read and their commands are marked as conditional. */
#ifndef HF_CLI_IMPORT_SCRIPT_H
#define HF_CLI_IMPORT_SCRIPT_H

#include "cli/import/expand.h"

struct script; /* private */

struct script_text {
    const char *file, *at; /* at is NULL if there is no text */
    int line;
    const char *unknown; /* an unresolved reference in the text, or NULL */
};

struct script_command {
    struct script_text place, input; /* input: its standard input */
    struct expand_words words;       /* at least one; the program name has no directory */
    bool conditional;
    bool lost;     /* a call that was not followed because of an unresolved value */
    bool followed; /* already handled by the reader, such as an assignment or a call */
};

struct script_hooks {
    void *context;
    void (*command)(void *context, struct script *script, const struct script_command *command);
    /* Offers a line that may be input for an interactive program. Returns the number of bytes consumed, or 0
     * for a shell line. */
    size_t (*foreign)(void *context, struct script *script, const struct script_text *text);
};

/* Returns HF_REFUSED, naming the line, for an unterminated quote or if a limit in lines.h is exceeded. */
struct hf_error *script_read(struct hf_arena *arena, const struct import_host *host,
                             const struct script_text *text, const struct script_hooks *hooks) HF_MUST_CHECK;
/* The length of the prompt that a line begins with, and of the blanks after it; 0 if there is none. */
size_t script_prompt_length(const char *line);
/* Returns the text that the script wrote to path. Otherwise reads the file from that path or from the
 * script's directory. */
struct script_text script_file(struct script *script, const char *path);

#endif
