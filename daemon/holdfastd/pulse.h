/* pulse.h - notices that a child has stopped reading from its socket. */
#ifndef HF_HOLDFASTD_PULSE_H
#define HF_HOLDFASTD_PULSE_H

#include <qb/qbloop.h>
#include <sys/types.h>

struct pulse;

/* Calls ping() every few seconds, which must send something to fd.  Kills the process if that stays unread.
 * The name is borrowed. */
struct pulse *pulse_start(qb_loop_t *loop, const char *name, pid_t pid, int fd, void (*ping)(void *context),
                          void *context);
/* Call this before the process is reaped.  NULL is fine. */
void pulse_stop(struct pulse *pulse);

#endif
