/* steps.h - one node's part of a push, and its recovery.
 *
 * A trial lasts from the installation of new files until the CIB has their stamp or they are rolled back. Its
 * journal describes the files as they were before.
 *
 *   write    begins a trial, and validates the files
 *   reload   makes the services load them
 *   revert   rolls back, including the user's own edits
 *   sync     ends a trial whose push is over, and catches up with the CIB */
#ifndef HF_CLI_FILES_STEPS_H
#define HF_CLI_FILES_STEPS_H

#include "cli/files/store.h"
#include "cli/session/session.h"

#define FILES_JOURNAL FILES_STORE "/journal"

/* `node' is the name of this node. `stamp' identifies the push. For sync, it is zeroed or names a push that
 * is over. */
struct hf_error *steps_run(struct session *session, const char *node, const char *step,
                           const struct stamp *stamp) HF_MUST_CHECK;

#endif
