/* lock_server.h - the lock server on this machine, as `holdfast join' starts and prepares it.
 *
 * Under systemd its unit does the work.  Without systemd, as in a container, a lock server that is already
 * running is used, and otherwise one is started in the background. */
#ifndef SETUP_LOCK_SERVER_H
#define SETUP_LOCK_SERVER_H

#include <stdbool.h>

#include "lib/error.h"

/* Makes sure that it runs and has read its keys.  Sets *unsupervised if this call started it without systemd,
 * and otherwise leaves that as it is. */
struct hf_error *lock_server_start(bool *unsupervised) HF_MUST_CHECK;
/* Whether it has a record of the cluster's locks. */
bool lock_server_has_record(const char *cluster);
/* Stops it and removes its records, as if it had lost its disk.  HF_REFUSED if it also serves
 * another cluster, and HF_FAILED without systemd. */
struct hf_error *lock_server_reset(const char *cluster) HF_MUST_CHECK;

#endif
