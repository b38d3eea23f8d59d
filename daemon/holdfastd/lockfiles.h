/* lockfiles.h - the files for lock servers that run on the nodes, and the setup of the local server.
 *
 * A "text" is a key file (proto/lock/key.h) followed by a [guard] section that lists the servers.  The guard
 * reads that section from GUARD_ARRANGED if guard.conf has no servers.  These functions may block, and are
 * meant for a thread. */
#ifndef HF_LOCKFILES_H
#define HF_LOCKFILES_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

/* Builds a text with the first key in key_file, or with a new key if key_file is NULL.  Logs an error and
 * returns NULL if the file is unreadable. */
char *lockfiles_make(const char *cluster, const char *key_file, char *const *addresses, unsigned count);
/* Returns the text that lockfiles_keep() last stored, or "".  The caller frees it. */
char *lockfiles_load(void);
/* Durable when it returns. */
struct hf_error *lockfiles_keep(const char *text) HF_MUST_CHECK;
/* Deletes the files, because guard.conf names its own servers or disables leases. */
void lockfiles_forget(void);

/* NULL if a lock server listens at each address; else a sentence about those that do not. */
char *lockfiles_try(char *const *addresses, unsigned count);
/* Whether the lock server here has the key of this text. */
bool lockfiles_served(const char *text);
/* Gives the key to the local server.  is_new: the cluster has never used this server, and terms begin above
 * term. */
struct hf_error *lockfiles_serve(const char *text, bool is_new, uint64_t term) HF_MUST_CHECK;

#endif
