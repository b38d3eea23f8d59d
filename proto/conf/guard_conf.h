/* guard_conf.h - the guard's configuration file, /etc/holdfast/guard.conf.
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
 * `arbiter = ADDRESS,...' and its `key' add an external lock server to a two-node cluster.
 *
 * With neither `server' nor `right = quorum', the guard uses the servers that the nodes have arranged among
 * themselves (daemon/node/quorum/lock_servers.c).  holdfastd writes them to GUARD_ARRANGED, in the same
 * format. Until that file exists, VIP ownership follows quorum. */
#ifndef HF_PROTO_CONF_GUARD_CONF_H
#define HF_PROTO_CONF_GUARD_CONF_H

#include "proto/guard/protocol.h"

#define GUARD_CONFIG HF_SYSCONFDIR "/holdfast/guard.conf"
#define GUARD_ARRANGED HF_STATEDIR "/lock-servers.conf"

enum { GUARD_WATCHDOG_MIN_MS = 1000, GUARD_WATCHDOG_DEFAULT_MS = 5000, GUARD_WATCHDOG_MAX_MS = 600000 };

struct guard_config {
    char *cluster;
    char *node;
    struct {
        char *address;
        char *others; /* its further addresses, with commas; NULL: none */
        char *name;   /* the name in its certificate; NULL: the address */
    } servers[GUARD_SERVERS_MAX];
    unsigned server_count;
    bool quorum;          /* `right = quorum' is set */
    bool is_arranged;     /* the servers are not in guard.conf */
    char *arranged;       /* the file of arranged servers */
    char *arbiter;        /* NULL: none, or one among the servers */
    char *arbiter_others; /* its further addresses, with commas; NULL: none */
    char *key;
    char *certificate;
    char *private_key;
    char *ca;
    uint32_t lease_ms;
    uint32_t drain_ms;
    bool drains;    /* drain_ms was set explicitly */
    char *watchdog; /* NULL: none */
    uint32_t watchdog_ms;
    uint32_t priority; /* of SCHED_RR; 0: ordinary scheduling */
    char *socket;
    char *orders; /* the file of orders */
    char *pins;
};

/* Sets the defaults. */
void guard_config_init(struct guard_config *config);
/* Like guard_config_read(), with the text of path and that of the arranged file.  The latter is "" if there
 * is no such file, or NULL to read it. */
struct hf_error *guard_config_take(const char *text, const char *path, const char *arranged,
                                   struct guard_config *config) HF_MUST_CHECK;
/* Reads path and, if they apply, the arranged servers.  HF_FAILED if a file is unreadable; HF_REFUSED, with
 * file and line, if its content is invalid. */
struct hf_error *guard_config_read(const char *path, struct guard_config *config) HF_MUST_CHECK;
/* The same for text, named source in errors. */
struct hf_error *guard_config_parse(const char *text, const char *source,
                                    struct guard_config *config) HF_MUST_CHECK;
/* Returns the node's name in guard.conf, or else the host name.  The caller frees it. */
char *guard_config_node_name(void);
/* HF_REFUSED if corosync.conf shows that the node's name belongs to another machine.  Two guards with one
 * name would displace each other at the lock servers.  path is for the message. */
struct hf_error *guard_config_check_name(const struct guard_config *config, const char *path) HF_MUST_CHECK;
/* Replaces each server's host name with an IP address.  The host name becomes the default name expected in
 * its certificate.  If the name service does not answer quickly, a name gets the address that it last had
 * (known_hosts.h), or is left unchanged.  HF_FAILED if a server has no address; the others are still
 * resolved. */
struct hf_error *guard_config_resolve(struct guard_config *config) HF_MUST_CHECK;
/* Returns "first,others", or a copy of first if others is NULL. */
char *guard_config_addresses(const char *first, const char *others);
/* Frees the members, but not the struct. */
void guard_config_free(struct guard_config *config);

#endif
