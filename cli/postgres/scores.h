/* scores.h - keeps an older configuration from bringing back a database's older promotion scores. */
#ifndef HF_CLI_POSTGRES_SCORES_H
#define HF_CLI_POSTGRES_SCORES_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Copies the scores and floors from one <configuration> to the other, if the change replaces everything or
 * alters a floor. Only the agent writes floors, so another value means that the change comes from an old
 * copy.  A database that is renamed, or deleted and added again, loses its grant, because nobody withdraws
 * that in between. */
void postgres_keep_scores(const xmlNode *before, xmlNode *after, bool replaces);

#endif
