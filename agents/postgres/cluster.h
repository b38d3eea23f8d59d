/* cluster.h - what the agent reads from and stores in the cluster: promotion scores, floors, the lease, and
 * answers of nodes. */
#ifndef HF_AGENTS_POSTGRES_CLUSTER_H
#define HF_AGENTS_POSTGRES_CLUSTER_H

#include <libxml/tree.h>

#include "agents/database/history.h"
#include "agents/postgres/instance.h"
#include "proto/database.h"

struct cluster {
    const struct instance *pg;
    xmlDoc *reply;
    const xmlNode *cib; /* NULL if holdfastd does not answer */
};

/* Sends a request whose reply is small, and gives up in time even if holdfastd hangs.  reply may be NULL. */
struct hf_error *cluster_call(const char *request, int limit_ms, xmlDoc **reply) HF_MUST_CHECK;

/* The functions below read this snapshot, and do not update it when they write. */
struct cluster cluster_read(const struct instance *pg);
void cluster_clear(struct cluster *cluster);
bool cluster_has_node(const struct cluster *cluster, const char *node);
bool cluster_has_member(const struct cluster *cluster, const char *node);

/* --- permanent scores --- */

/* Returns NULL if the node has none. */
const char *cluster_score(const struct cluster *cluster, const char *node);
bool cluster_is_granted(const struct cluster *cluster, const char *node);
bool cluster_is_forced(const struct cluster *cluster, const char *node);
/* Whether no node has a score, which the first primary gives to all. */
bool cluster_is_new(const struct cluster *cluster);
/* Returns another node that has the grant, or NULL. */
const char *cluster_granted_peer(const struct cluster *cluster);
/* Success means that the change is committed. */
struct hf_error *cluster_set_score(const struct cluster *cluster, const char *node,
                                   const char *score) HF_MUST_CHECK;
/* Succeeds only if the node can no longer be promoted, and has not been promoted since this node was. */
struct hf_error *cluster_withdraw(const struct cluster *cluster, const char *node) HF_MUST_CHECK;

/* --- transient scores, which override the permanent ones --- */

bool cluster_has_claim(const struct cluster *cluster, const char *node);
/* Whether the node is in maintenance, is banned without a time limit, or has no node lease, as after a
 * reboot. */
bool cluster_holds_back(const struct cluster *cluster, const char *node);
/* Whether the node is a member that has the grant, and has not declined it. */
bool cluster_can_promote(const struct cluster *cluster, const char *node);
/* Sets this node's score, or removes it if score is NULL. */
struct hf_error *cluster_override(const struct cluster *cluster, const char *score) HF_MUST_CHECK;

/* --- floors --- */

struct floor {
    struct mark mark;
    uint32_t forced; /* the timeline of the last forced promotion, or 0 */
    uint64_t token;  /* the lock's token at the demotion that stored this floor, or 0 */
};

struct wal;

struct floor cluster_floor(const struct cluster *cluster, const char *node);
bool cluster_floors_are_in(const struct cluster *cluster, const struct wal *wal);
uint32_t cluster_forced_timeline(const struct cluster *cluster);
/* Stores this node's floor, and removes those of the other nodes. */
struct hf_error *cluster_set_floor(const struct cluster *cluster, struct floor floor) HF_MUST_CHECK;

/* --- the lease --- */

enum tenure {
    TENURE_HELD, /* no other node can have been promoted since this one was */
    TENURE_LOST,
    TENURE_INTERRUPTED, /* the node has the lock again */
};

enum tenure cluster_tenure(const struct instance *pg);
/* Returns the token under which this primary runs, or 0 if it needs no lease. */
uint64_t cluster_token(const struct instance *pg);

/* --- questions to the helpers on other nodes --- */

/* Asks one node, or all if node is NULL.  The answers are in the order of pg->nodes.  An answer is NULL if
 * the node is absent, and "" if its version has no helper. */
struct hf_error *cluster_ask(const struct instance *pg, bool is_privileged, const char *node,
                             const char *question, int limit_ms,
                             const char *answers[INSTANCE_NODES_MAX]) HF_MUST_CHECK;
/* Whether the node has failed, even if corosync has yet to notice that. */
bool cluster_has_lost(const struct instance *pg, const struct instance_node *node, int limit_ms);

#endif
