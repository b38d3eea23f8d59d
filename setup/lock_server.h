/* lock_server.h - the lock server on this machine, as `holdfast join' starts and prepares it.
 *
 * Under systemd its unit does the work.  Without systemd, as in a container, a lock server that is already
 * running is used, and otherwise one is started in the background. */
#ifndef SETUP_LOCK_SERVER_H
#define SETUP_LOCK_SERVER_H

#include <stdbool.h>

#include "proto/lock/keydir.h"

/* Makes sure that it runs and has read its keys.  Sets *unsupervised if this call started it without systemd,
 * and otherwise leaves that as it is. */
struct hf_error *lock_server_start(bool *unsupervised) HF_MUST_CHECK;
/* Claims its file for the cluster of a node's key file; see keydir_claim(). */
struct hf_error *lock_server_claim(const char *key_file, struct keydir_entry *entry) HF_MUST_CHECK;
/* Whether it has a record of the cluster's locks. */
bool lock_server_has_record(const struct keydir_entry *entry);
/* Stops it and removes its records, as if it had lost its disk.  HF_REFUSED if it also has the key or a
 * record of another cluster, and HF_FAILED without systemd. */
struct hf_error *lock_server_reset(const struct keydir_entry *entry) HF_MUST_CHECK;

#endif
