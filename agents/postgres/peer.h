/* peer.h - questions to another node's running server.  They need only the right to replicate. */
#ifndef HF_AGENTS_POSTGRES_PEER_H
#define HF_AGENTS_POSTGRES_PEER_H

#include "agents/postgres/sql.h"
#include "agents/postgres/wal.h"

struct peer {
    const struct instance_node *node;
    bool is_primary;
    int version;
    uint64_t system, flushed;
    struct history history;
    const char *history_file;
};

/* Returns the libpq settings for a node, without an application name. */
const char *peer_conninfo(const struct instance *pg, const struct instance_node *node);
struct sql peer_connect(const struct instance *pg, const struct instance_node *node);
struct hf_error *peer_describe(const struct instance *pg, const struct instance_node *node,
                               struct peer *peer) HF_MUST_CHECK;

enum peer_wal { PEER_WAL_SAME, PEER_WAL_DIFFERENT, PEER_WAL_REMOVED };

/* Compares a local record with what the peer has at that position. */
struct hf_error *peer_compare(const struct instance *pg, const struct peer *peer,
                              const struct wal_record *record, enum peer_wal *result) HF_MUST_CHECK;

#endif
