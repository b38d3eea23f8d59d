/* until.h - temporary node modes and moves, with their user and reason.
 *
 * The end time is stored in the configuration as a date rule. The current coordinator evaluates it by its own
 * clock, even if the node that took the request is gone. A node mode has the rule in a separate attribute
 * set, and a move has it in its constraint. The user and reason are in a node attribute whose name is
 * HISTORY_NOTE followed by the subject. */
#ifndef HF_CLI_CONFIG_UNTIL_H
#define HF_CLI_CONFIG_UNTIL_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/crm/edit.h"
#include "lib/error.h"
#include "lib/writer.h"
#include "status/until.h"

struct until {
    char end[32]; /* "2026-12-22 09:00:00Z", or "" for no end */
    char *note;   /* "anna: a new disk"; NULL if neither time nor reason were given */
};

/* Takes --for TIME and --reason TEXT out of a command's words; now: epoch seconds. */
struct hf_error *until_take(int *argc, char **argv, int64_t now, struct until *until) HF_MUST_CHECK;
void until_clear(struct until *until);

/* Puts a node in "standby" or "maintenance" until the end time, replacing any earlier setting. If until is
 * NULL, ends the mode. */
struct hf_error *until_set_mode(struct crm_edit *edit, const char *node, const char *mode,
                                const struct until *until) HF_MUST_CHECK;
/* Records the user and reason for the constraint `subject' on the node. A NULL note removes the record from
 * any node. */
void until_note(struct crm_edit *edit, const char *node, const char *subject, const char *note);
/* The section of the status about such modes. */
void until_write(struct hf_writer *writer, const xmlDoc *cib, int64_t now);

#endif
