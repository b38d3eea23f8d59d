/* witness.h - a node's account of its copy.  It comes from the files at the time of the question, so it needs
 * no server. */
#ifndef HF_AGENTS_POSTGRES_WITNESS_H
#define HF_AGENTS_POSTGRES_WITNESS_H

#include "agents/postgres/cluster.h"
#include "agents/postgres/copy.h"

enum { WITNESS_PATIENT_MS = 11000 };

struct witness {
    bool is_present;
    bool is_old; /* the node runs version 0.3.0, so only its server was asked, and `last' is no more than a
                    position */
    enum data_kind kind, recorded;
    enum proof proof;
    uint64_t recorded_system;
    uint32_t timeline;
    uint64_t fork; /* where that timeline begins */
    struct mark last, reached, acknowledged;
    bool has_floor;
    bool can_serve;  /* its standby admits clients, and has room on its disks */
    bool has_waived; /* waiver.h */
    bool is_promoted;
    bool has_streamed;    /* its running server has followed a primary */
    const char *upstream; /* the node from which it streams under its own name, or NULL */
};

/* Writes this node's account. */
void witness_testify(const struct cluster *cluster, struct hf_buf *answer);
/* Asks one node, or all if node is NULL.  The result is in the order of pg->nodes, and is filled in even
 * after an error. */
struct hf_error *witness_hear(const struct instance *pg, const char *node, int limit_ms,
                              struct witness witnesses[INSTANCE_NODES_MAX]) HF_MUST_CHECK;

#endif
