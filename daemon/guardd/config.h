/* config.h - the guard's configuration file, /etc/holdfast/guard.conf.
 *
 *     [guard]
 *     cluster = web
 *     node = node1                      # default: the host's name
 *     server = 192.0.2.1                # a lock server; an odd number of them, the same on all nodes
 *     server = 192.0.2.2:7433
 *     server = 192.0.2.3 arbiter.example
 *     server = 192.0.2.4,198.51.100.4   # one server with two addresses
 *     server = 192.0.2.5
 *     key = /etc/holdfast/lock.key      # or certificate, private-key and ca
 *     lease = 300ms
 *
 * `#' begins a comment.  Unknown sections and options and bad values are refused with file and line.
 *
 * `arbiter = ADDRESS,...' with its `key' is a lock server beside the nodes, for two of them.
 *
 * Without a server, and unless `right = quorum' is there, the servers are those that the nodes have arranged
 * among themselves (daemon/node/servers.c): a second file of the same kind, GUARD_ARRANGED, which holdfastd
 * writes.  Until that is there quorum is the right to a VIP. */
#ifndef GUARDD_CONFIG_H
#define GUARDD_CONFIG_H

#include "daemon/guard/protocol.h"

#define GUARD_CONFIG HF_SYSCONFDIR "/holdfast/guard.conf"
#define GUARD_ARRANGED HF_STATEDIR "/lock-servers.conf"

enum { GUARD_LEASE_MIN_MS = 100, GUARD_LEASE_MAX_MS = 60000 };

struct guard_config {
    char *cluster;
    char *node;
    struct {
        char *address;
        char *others; /* its further addresses, with commas; NULL: none */
        char *name;   /* whom its certificate names; NULL: the address */
    } servers[GUARD_SERVERS_MAX];
    unsigned server_count;
    bool quorum;          /* the right to a VIP is wanted to be quorum */
    bool is_arranged;     /* the servers are not in guard.conf */
    char *arranged;       /* the file that has them then */
    char *arbiter;        /* NULL: none, or one among the servers */
    char *arbiter_others; /* its further addresses, with commas; NULL: none */
    char *key;
    char *certificate;
    char *private_key;
    char *ca;
    uint32_t lease_ms;
    uint32_t drain_ms;
    bool drains;    /* that was said */
    char *watchdog; /* NULL: none */
    uint32_t watchdog_ms;
    uint32_t priority; /* of SCHED_RR; 0: ordinary scheduling */
    char *socket;
    char *orders; /* the file of orders */
    char *pins;
};

/* Defaults, for whatever the file does not say. */
void guard_config_init(struct guard_config *config);
/* Reads path over the defaults, and the arranged servers where they count.  HF_FAILED if it cannot be read,
 * HF_REFUSED with file and line for what it says. */
struct hf_error *guard_config_read(const char *path, struct guard_config *config) HF_MUST_CHECK;
/* The same for text, named source in errors. */
struct hf_error *guard_config_parse(const char *text, const char *source,
                                    struct guard_config *config) HF_MUST_CHECK;
/* Puts an IP address in place of each server's name; the name is then whom its certificate must name, unless
 * another is given.  While a machine boots names may not be known yet: it waits for so many seconds.
 * HF_FAILED names a server none of whose names is found; other names that are not found stay as they are. */
struct hf_error *guard_config_resolve(struct guard_config *config, unsigned patience) HF_MUST_CHECK;
/* Returns "first,others", or a copy of first if others is NULL. */
char *guard_config_addresses(const char *first, const char *others);
/* Frees what is in it. */
void guard_config_free(struct guard_config *config);

#endif
