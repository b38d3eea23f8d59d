/* pause.h - pauses PgBouncer.  A separate process does that, so the pause ends even if this one is killed. */
#ifndef HF_CLI_POSTGRES_PAUSE_H
#define HF_CLI_POSTGRES_PAUSE_H

#include "cli/postgres/view.h"
#include "lib/child.h"

/* Does nothing unless the database has the parameter pgbouncer.  With --force, a failure is only a warning.
 */
struct hf_error *postgres_pause(const struct postgres_view *view, struct hf_child *holder) HF_MUST_CHECK;
/* Returns the given error, or else its own. */
struct hf_error *postgres_resume(struct hf_child *holder, struct hf_error *error) HF_MUST_CHECK;

#endif
