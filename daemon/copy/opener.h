/* opener.h - gives the unprivileged holdfast-copy its configuration and keys, which only root can read.
 *
 * These files change while the program runs, so it cannot just read them before it gives up root.  A child
 * process, holdfast-keys, stays root and opens them on request.  It has no network connection, and refuses
 * every file that the guard's configuration has never named. */
#ifndef COPY_OPENER_H
#define COPY_OPENER_H

#include "proto/lock/tls.h"

struct opener {
    const char *config; /* the path of guard.conf; borrowed */
    int channel;        /* poll() reports POLLHUP when the process has ended */
    pid_t pid;
};

struct hf_error *opener_start(struct opener *opener, const char *config) HF_MUST_CHECK;
void opener_stop(struct opener *opener);

/* Like hf_ini_read().  An optional file that does not exist is empty. */
struct hf_error *opener_read(const struct opener *opener, const char *path, bool optional,
                             char **text) HF_MUST_CHECK;
/* Like tls_client_new(); a remote_tls_factory. */
struct hf_error *opener_new_tls(void *opener, const struct tls_client_config *config,
                                struct tls_client **client) HF_MUST_CHECK;

#endif
