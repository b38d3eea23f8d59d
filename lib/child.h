/* child.h - starting another program, and knowing when it ends.
 *
 * The child gets a process group of its own, default signals, stdin from /dev/null or
 * a given text, stdout and stderr as pipes, and no other descriptor.  A failure to execute it is known at
 * once, as an errno value, not from an exit status.  Its end is seen on a pidfd, so no SIGCHLD handler is
 * needed. */
#ifndef HF_CHILD_H
#define HF_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/alloc.h"

/* Whose rights a program gets. */
struct hf_child_user {
    uid_t uid;
    gid_t gid;
    const gid_t *groups;
    size_t group_count;
};

struct hf_child_spec {
    const char *path;
    char *const *argv;
    char *const *environment;         /* NULL: this process's */
    const char *directory;            /* NULL: "/" */
    const char *input;                /* what it reads on stdin; NULL: nothing (/dev/null) */
    const int *input_fd;              /* unless NULL, its stdin instead; above 2, and stays the caller's */
    const struct hf_child_user *user; /* NULL: this process's */
};

struct hf_child {
    pid_t pid;  /* also its process group */
    int pidfd;  /* readable once it ended; the caller's to close */
    int output; /* its stdout and stderr, non-blocking; the caller's to close */
    int errors;
};

/* Starts the program. Returns 0, or the errno value of what failed (then nothing is left behind). */
int hf_child_start(const struct hf_child_spec *spec, struct hf_child *child) HF_MUST_CHECK;
/* Sends a signal to the whole process group; only while the child has not been reaped. */
void hf_child_signal(const struct hf_child *child, int number);
/* Reaps a child that ended: its wait status in *status. False if it has not ended yet. */
bool hf_child_reap(const struct hf_child *child, int *status);

/* Gives this process the rights of a user for good; NULL changes nothing.  False, with errno, if it cannot. */
bool hf_child_become(const struct hf_child_user *user) HF_MUST_CHECK;

/* Starts a program that must outlive this one: own session, child of init, output to /dev/null.
 * Returns 0 or an errno value. */
int hf_child_detach(const char *path, char *const *argv) HF_MUST_CHECK;
/* Starts a daemon as its unit where systemd runs and has that unit, because systemd would kill a process of the
 * caller's service with it.  Otherwise, and if unit is NULL, detaches argv[0], unless argv is NULL.
 * Returns 0 or an errno value. */
int hf_child_start_daemon(const char *unit, char *const *argv) HF_MUST_CHECK;

#endif
