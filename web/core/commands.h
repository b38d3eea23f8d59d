/* commands.h - the `holdfast' commands that the page and the API can run.
 *
 * The broker runs no other commands, so this table also limits what a compromised server process can do. */
#ifndef WEB_COMMANDS_H
#define WEB_COMMANDS_H

#include "web/core/json.h"

enum {
    WEB_MACHINE = 1 << 0,  /* needs root to query the local daemons */
    WEB_TEXT = 1 << 1,     /* answers in text */
    WEB_SIMULATE = 1 << 2, /* its effect can be simulated on a copy of the CIB */
    WEB_WORDS_MOST = 12,
};

struct web_command {
    const char *path; /* below /api/v1/ and /do/ */
    /* $name stands for a parameter; $name? may be left out, with the option before it. */
    const char *words;
    unsigned flags;
    const char *effect; /* NULL for a read-only command */
};

/* NULL if there is none. */
const struct web_command *web_command_find(const char *path);

/* Builds the command's arguments as an array of strings. Returns HF_USAGE if a parameter is missing or
 * unknown, looks like an option, or would need quotes. */
struct hf_error *web_command_words(const struct web_command *command, json_t *parameters,
                                   json_t **words) HF_MUST_CHECK;
/* Returns a line such as "holdfast node standby n1". The caller frees the result. */
char *web_command_line(const json_t *words);

#endif
