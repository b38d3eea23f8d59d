/* rollback.h - a process that undoes a change unless the cluster is healthy after a delay.
 *
 * The process is detached from the terminal, because a bad change may well end the user's connection. */
#ifndef HF_CLI_APPLY_ROLLBACK_H
#define HF_CLI_APPLY_ROLLBACK_H

#include <sys/types.h>

#include "cli/session/session.h"

struct rollback_timer {
    pid_t process;
    int report; /* a pipe that carries the outcome */
};

/* Call this before making the change from one <configuration> to the other, so that it is never unprotected.
 */
struct hf_error *rollback_arm(struct rollback_timer *timer, struct session *session, const xmlNode *before,
                              const xmlNode *after, int64_t delay_ms) HF_MUST_CHECK;
void rollback_cancel(struct rollback_timer *timer);
/* Returns NULL if the cluster was healthy.  Otherwise, the error says whether the change was undone. */
struct hf_error *rollback_wait(struct rollback_timer *timer) HF_MUST_CHECK;

#endif
