/* plan.h - what the files of a cluster have to say, from facts about its machines.
 *
 * Pure. */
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

/* Who is about to become a node. */
struct plan_joiner {
    const char *name;
    struct plan_addresses addresses;
    const char *seen; /* the address that its question came from */
    const char *id;   /* the number it gets; NULL: the next that is free */
};

/* "192.0.2.1/24,fd77::1/64", the caller's, and back; HF_REFUSED for what is none. */
char *plan_addresses_write(const struct plan_addresses *addresses);
struct hf_error *plan_addresses_read(const char *text, struct plan_addresses *addresses) HF_MUST_CHECK;

/* Whether a corosync.conf is of no cluster: Debian's sample, with one node on the loopback interface. */
bool plan_is_sample(const char *conf);
/* The corosync.conf of a cluster with one node, the caller's. */
char *plan_conf(const char *cluster, const char *node, const struct plan_addresses *addresses);
/* Adds a node.  One of its name keeps its number, and gets the addresses.  own: this machine's, which tell
 * the networks of the links. */
struct hf_error *plan_add(const char *conf, const struct plan_joiner *joiner,
                          const struct plan_addresses *own, char **result) HF_MUST_CHECK;
/* The text where either of two nodes may go on alone, since the locks say which. */
struct hf_error *plan_votes(const char *conf, char **result) HF_MUST_CHECK;
/* Another address for a node, on the link of whose network it is, or the first.  own: this machine's. */
struct hf_error *plan_move(const char *conf, const char *node, const char *address,
                           const struct plan_addresses *own, char **result) HF_MUST_CHECK;
/* HF_REFUSED if there is no such node, or no other. */
struct hf_error *plan_remove(const char *conf, const char *node, char **result) HF_MUST_CHECK;
/* The index-th node's name, the caller's; NULL behind the last. */
char *plan_node(const char *conf, int index);
/* Its number, the caller's; NULL if there is none. */
char *plan_id(const char *conf, const char *node);
/* Its first link's address, by its place or its name; the caller's, NULL if there is none. */
char *plan_address(const char *conf, int index);
char *plan_address_of(const char *conf, const char *node);
int plan_count(const char *conf);
bool plan_has(const char *conf, const char *node);

/* Whether both have the same nodes, at the same addresses. */
bool plan_agrees(const char *conf, const char *other);

/* A node's guard.conf, the caller's.  arbiter: NULL or "" for none; lease_ms: 0 for the usual one. */
char *plan_guard(const char *cluster, const char *node, const char *arbiter, unsigned lease_ms);
/* The text of a guard.conf with another value for an option, the caller's. */
char *plan_guard_set(const char *text, const char *option, const char *value);

#endif
