/* keydir.h - adds and changes clusters' files in the key directory of this machine's lock server.
 *
 * Clusters may have the same name, so a file belongs to a cluster only if it has both the cluster's name and
 * one of its keys.  Any other cluster gets a new file, and the first free identity of NAME, NAME@2, NAME@3...
 */
#ifndef HF_PROTO_LOCK_KEYDIR_H
#define HF_PROTO_LOCK_KEYDIR_H

#include "proto/lock/key.h"

/* A cluster's file.  Initialize it with zeros, and call keydir_release() even after an error. */
struct keydir_entry {
    char *path;
    struct lock_keys keys; /* count is 0 if the file does not exist yet */
    size_t others;         /* the number of other key files */
    bool is_locked;
    int lock;
};

/* Finds the file of the cluster that has these keys, or chooses a new one without creating it.  Other callers
 * wait until keydir_release().  If status_socket is not NULL, a new identity is also one of which that lock
 * server has no record. */
struct hf_error *keydir_claim(const char *directory, const char *status_socket, const struct lock_keys *keys,
                              struct keydir_entry *entry) HF_MUST_CHECK;
/* Stores these keys in addition to the present ones.  Beyond LOCK_KEYS_MAX, the oldest are dropped. */
struct hf_error *keydir_add(struct keydir_entry *entry, const struct lock_keys *keys) HF_MUST_CHECK;
/* Stores these keys instead of the present ones. */
struct hf_error *keydir_replace(struct keydir_entry *entry, const struct lock_keys *keys) HF_MUST_CHECK;
void keydir_release(struct keydir_entry *entry);

#endif
