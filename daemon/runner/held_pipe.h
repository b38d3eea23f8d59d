/* held_pipe.h - unblocks an agent that reads from a pipe which its service keeps open.
 *
 * `output=$(nginx 2>&1)` ends when the last writer closes the pipe.  A service that keeps its inherited
 * standard error never closes it, so the agent would time out although the service is running. */
#ifndef HF_RUNNER_HELD_PIPE_H
#define HF_RUNNER_HELD_PIPE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum {
    RUNNER_LOOK_FIRST = 1000, /* ms; most agents finish sooner */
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

/* Finds the agent or a descendant reading from a pipe whose only writers are services, and unblocks it as if
 * the pipe had ended.  A service is a process that is not among the agent's descendants and has its own
 * session.  With orphans, a process in the agent's session also counts, although the agent may really be
 * waiting for it.
 *
 * Returns the read end, or -1 if there is none.  The caller must close it, and read from it while the service
 * writes. */
int runner_held_release(pid_t agent, bool orphans);

/* The command line of the program that the agent waits for: its first descendant that runs a different
 * executable, other than sleep.  Returns NULL if there is none.  The caller frees it. */
char *runner_held_by(pid_t agent);

/* Returns the oldest child of a process, or the process itself if it has none. */
pid_t runner_held_first_child(pid_t parent);

#endif
