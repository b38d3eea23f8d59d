/* commands.h - all that the page and the API can have done: each is a command of `holdfast'.
 *
 * The broker runs nothing but these, so this table is also the most that a broken server could ask for. */
#ifndef WEB_COMMANDS_H
#define WEB_COMMANDS_H

#include "web/core/json.h"

enum {
    WEB_MACHINE = 1 << 0,  /* shows what only root can ask this machine's daemons */
    WEB_TEXT = 1 << 1,     /* answers in text */
    WEB_SIMULATE = 1 << 2, /* what follows from it can be tried on a copy of the CIB */
    WEB_WORDS_MOST = 12,
};

struct web_command {
    const char *path; /* below /api/v1/ and /do/ */
    /* $name stands for a parameter; $name? may be left out, with the option before it. */
    const char *words;
    unsigned flags;
    const char *effect; /* NULL: it only reads */
};

/* NULL if there is none. */
const struct web_command *web_command_find(const char *path);

/* The words of a command with its parameters, an array of strings.  HF_USAGE for a parameter that is missing,
 * unknown, or could be taken for an option or need quotes. */
struct hf_error *web_command_words(const struct web_command *command, json_t *parameters,
                                   json_t **words) HF_MUST_CHECK;
/* "holdfast node standby n1"; the caller's. */
char *web_command_line(const json_t *words);

#endif
