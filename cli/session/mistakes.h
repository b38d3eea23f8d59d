/* mistakes.h - tells which predicted effects a command has asked for, and which are plainly a mistake.  This
 * module is pure. */
#ifndef HF_CLI_SESSION_MISTAKES_H
#define HF_CLI_SESSION_MISTAKES_H

#include "cli/crm/edit.h"
#include "cli/session/effects.h"

struct intention {
    const char *command; /* as it was typed */
    struct crm_edit before, after;
    bool replaces; /* the command brings a whole configuration */
};

void intention_begin(struct intention *intention, const char *command, xmlNode *before, xmlNode *after,
                     bool replaces);
void intention_end(struct intention *intention);

/* These are effect_filters, whose context is an intention.  A command that names a node is expected to move
 * things. */
bool intention_lacks(const void *intention, const struct effect *effect);
bool intention_leaves_unsaid(const void *intention, const struct effect *effect);

/* Returns a clause that says why no script can mean the change, or NULL.  The caller frees the result. */
char *mistake_find(const struct intention *intention, const struct effects *effects);

#endif
