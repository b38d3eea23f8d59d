/* tickle.h - runs holdfast-tickle while this node has VIP addresses, and restarts it if it exits. */
#ifndef HF_HOLDFASTD_TICKLE_H
#define HF_HOLDFASTD_TICKLE_H

#include <qb/qbloop.h>
#include <stdbool.h>

/* foreground: the program logs to standard error instead of syslog. */
struct tickle_process *tickle_process_new(qb_loop_t *loop, bool foreground);
/* Starts the program immediately if it is needed, and stops it some time after it was last needed. */
void tickle_process_set_needed(struct tickle_process *process, bool needed);
/* Whether the program is needed, but has exited or failed to start several times in a row. */
bool tickle_process_is_failing(const struct tickle_process *process);
/* Stops the program.  NULL is fine. */
void tickle_process_free(struct tickle_process *process);

#endif
