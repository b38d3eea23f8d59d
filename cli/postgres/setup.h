/* setup.h - prepares the nodes for the databases that a change of the configuration is about to create. */
#ifndef HF_CLI_POSTGRES_SETUP_H
#define HF_CLI_POSTGRES_SETUP_H

#include "cli/session/session.h"

/* before and after are <configuration>s.  The local node's database becomes the primary.  No node is changed
 * until all have been examined.  This does nothing for a file or a dry run, or for a database whose
 * connections the user manages. */
struct hf_error *postgres_setup(struct session *session, const xmlNode *before,
                                const xmlNode *after) HF_MUST_CHECK;

#endif
