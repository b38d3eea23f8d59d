/* command.h - the commands about lock servers and lock keys, as `holdfast-arbiterd COMMAND' and the
 * command line of the nodes (`holdfast arbiter ...', `holdfast lock-key ...') run them. */
#ifndef ARBITER_COMMAND_H
#define ARBITER_COMMAND_H

#include <stdbool.h>
#include <stdio.h>

#include "lib/buf.h"
#include "lib/error.h"
#include "proto/lock/summary.h"

/* The result messages, which are the same in all programs. */
#define ARBITER_TEACH_RESULT "Told the lock server that cluster %s has reached term %s."
#define ARBITER_NEW_RESULT "Told the lock server that cluster %s has never had a lock."
#define LOCK_KEY_NEW_RESULT "Created %s for cluster %s."
#define LOCK_KEY_ADD_RESULT "Added a key to %s. It is not in use yet."
#define LOCK_KEY_USE_RESULT "Selected the newest key in %s for use."
#define LOCK_KEY_PRUNE_RESULT "Removed all unused keys from %s."

/* Prints the status of the lock server on this machine, for people or as one JSON object.
 * socket_path: NULL for the usual one. */
struct hf_error *arbiter_status(const char *socket_path, bool json, FILE *out) HF_MUST_CHECK;

/* Sets *summary only on success; the caller clears it. */
struct hf_error *arbiter_summary(const char *socket_path, struct lock_summary *summary) HF_MUST_CHECK;
/* Appends the identities of the clusters that it has a record of, one on each line. */
struct hf_error *arbiter_list_records(const char *socket_path, struct hf_buf *identities) HF_MUST_CHECK;

/* Tells it the highest term that a cluster has reached (decimal), or that a cluster never had a lock: what it
 * cannot know when it lost its disk. HF_USAGE if one of them is no name or number.  Both wait up to 5 s for a
 * server that is still starting. */
struct hf_error *arbiter_teach(const char *socket_path, const char *cluster, const char *term) HF_MUST_CHECK;
struct hf_error *arbiter_new_cluster(const char *socket_path, const char *cluster) HF_MUST_CHECK;

/* Has it read its keys anew, as SIGHUP does. */
struct hf_error *arbiter_reload(const char *socket_path) HF_MUST_CHECK;

/* `status [--json] [--socket PATH]', `metrics', `teach CLUSTER TERM', `new CLUSTER': prints, and returns the exit
 * status.  argv[0] is the first of these words. */
int arbiter_command(int argc, char **argv);

/* `new CLUSTER FILE', `add FILE', `use FILE', `prune FILE': the same for lock keys. */
int lock_key_command(int argc, char **argv);

#endif
