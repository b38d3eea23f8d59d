/* keyring.h - the clusters that a lock server serves, their keys, and how many connections each has. */
#ifndef ARBITER_KEYRING_H
#define ARBITER_KEYRING_H

#include "proto/lock/key.h"

struct keyring;

struct keyring *keyring_new(void);
void keyring_free(struct keyring *ring);

/* Reads every DIR/NAME.key anew; files that are bad or name a cluster that another file has named are
 * left out and told to complain(), once each.  HF_FAILED, with nothing changed, if the directory cannot be
 * read. */
typedef void keyring_complain(void *context, const char *text);
struct hf_error *keyring_load(struct keyring *ring, const char *dir, keyring_complain *complain,
                              void *context) HF_MUST_CHECK;

/* How many clusters have keys. */
size_t keyring_count(const struct keyring *ring);
/* The keys of the cluster with this identity, or NULL; borrowed until the next keyring_load(). */
const struct lock_keys *keyring_find(const struct keyring *ring, const char *identity);
/* The same for the cluster that has this name and this key. */
const struct lock_keys *keyring_match(const struct keyring *ring, const char *cluster, const char *key_id);

/* What one cluster uses of the server. */
struct cluster_usage {
    uint32_t locks, copies, handshakes; /* connections of each kind */
    uint32_t bytes, turn;               /* bytes of frames that were read in that turn of the loop */
    uint64_t admitted;                  /* its place in the order of admission, or 0 */
    int64_t left_at;                    /* when a connection for locks was last closed */
};

/* The cluster's counters, made if it has none; they stay where they are. */
struct cluster_usage *keyring_usage(struct keyring *ring, const char *identity);

#endif
