/* held.h - an agent that waits for the end of a pipe which a service that it started keeps open.
 *
 * `output=$(nginx 2>&1)` ends when the last writer has closed the pipe.  A service whose standard error stays
 * what it was at its start never does, and the agent would wait until its timeout, with the service running.
 */
#ifndef HF_RUNNER_HELD_H
#define HF_RUNNER_HELD_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum {
    RUNNER_LOOK_FIRST = 1000, /* ms that most agents need less than */
    RUNNER_LOOK_LAST = 8000,
};

/* The time until the next look at an agent of this age, in ms.  The interval doubles, but one look comes as
 * soon as the agent is older than orphans_at, so that it has the rest of its timeout to finish. */
static inline uint64_t runner_held_next_look(uint64_t age, uint64_t orphans_at)
{
    uint64_t next = age < RUNNER_LOOK_FIRST  ? RUNNER_LOOK_FIRST
                    : age > RUNNER_LOOK_LAST ? RUNNER_LOOK_LAST
                                             : age;

    return age <= orphans_at && age + next > orphans_at ? orphans_at - age + 1 : next;
}

/* Looks for a process of the agent (itself or a descendant) that reads from a pipe which only services can
 * still write to, and lets it go on as if the pipe had ended.  A service is nobody's child in the agent and
 * has a session of its own; orphans: also one in the agent's session, which may yet be something that the
 * agent waits for.  Returns the reading end (the caller's to read, as the service may write on, and to
 * close), or -1 if there was none. */
int runner_held_release(pid_t agent, bool orphans);

/* The command line of the program that the agent waits for: its first descendant that runs another program
 * than the agent itself, a pause (sleep) aside.  The caller's; NULL if there is none. */
char *runner_held_by(pid_t agent);

#endif
