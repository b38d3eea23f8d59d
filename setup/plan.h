/* plan.h - generates corosync.conf and guard.conf from facts about the machines. This module is pure. */
#ifndef SETUP_PLAN_H
#define SETUP_PLAN_H

#include <arpa/inet.h>
#include <stdbool.h>

#include "lib/error.h"

enum {
    PLAN_LINKS_MAX = 8,
    PLAN_NODES_MAX = 32
}; /* corosync's links; the nodes that Holdfast is tested with */

struct plan_address {
    char text[INET6_ADDRSTRLEN];
    unsigned prefix;
};

/* A machine's own addresses, one for each network that could be a link. */
struct plan_addresses {
    struct plan_address list[PLAN_LINKS_MAX];
    size_t count;
};

/* A machine that is about to become a node. */
struct plan_joiner {
    const char *name;
    struct plan_addresses addresses;
    const char *seen; /* the source address of its request */
    const char *id;   /* its node id, or NULL for the next free one */
};

/* Convert to and from "192.0.2.1/24,fd77::1/64". The caller frees the text. Invalid input gives
 * HF_REFUSED. */
char *plan_addresses_write(const struct plan_addresses *addresses);
struct hf_error *plan_addresses_read(const char *text, struct plan_addresses *addresses) HF_MUST_CHECK;

/* Whether conf is Debian's sample, with one node on the loopback interface. */
bool plan_is_sample(const char *conf);
/* Returns the corosync.conf for a one-node cluster. The caller frees the result. */
char *plan_conf(const char *cluster, const char *node, const struct plan_addresses *addresses);
/* Adds a node. An existing node with that name keeps its id and gets the new addresses. own has this
 * machine's addresses, which determine the links' networks. */
struct hf_error *plan_add(const char *conf, const struct plan_joiner *joiner,
                          const struct plan_addresses *own, char **result) HF_MUST_CHECK;
/* Sets the quorum options so that either of two nodes may continue alone. The locks decide which one does. */
struct hf_error *plan_votes(const char *conf, char **result) HF_MUST_CHECK;
/* Changes a node's address on the link in the same network, or else on the first link. own has this machine's
 * addresses. */
struct hf_error *plan_move(const char *conf, const char *node, const char *address,
                           const struct plan_addresses *own, char **result) HF_MUST_CHECK;
/* Returns HF_REFUSED if the node does not exist or is the last one. */
struct hf_error *plan_remove(const char *conf, const char *node, char **result) HF_MUST_CHECK;
/* Returns the name of the node at index, or NULL past the end. The caller frees the result. */
char *plan_node(const char *conf, int index);
/* Returns the node's id, or NULL. The caller frees the result. */
char *plan_id(const char *conf, const char *node);
/* Return a node's address on the first link, or NULL. The caller frees the result. */
char *plan_address(const char *conf, int index);
char *plan_address_of(const char *conf, const char *node);
int plan_count(const char *conf);
bool plan_has(const char *conf, const char *node);

/* Whether both have the same nodes, at the same addresses. */
bool plan_agrees(const char *conf, const char *other);

/* Returns a node's guard.conf. arbiter may be NULL or "". A lease_ms of 0 selects the default. The caller
 * frees the result. */
char *plan_guard(const char *cluster, const char *node, const char *arbiter, unsigned lease_ms);
/* Returns the text of a guard.conf with one option changed, or removed if value is NULL. The caller frees the
 * result. */
char *plan_guard_set(const char *text, const char *option, const char *value);

#endif
