/* listeners.h - finds where a configuration of HAProxy listens, and which backends its frontends use. */
#ifndef HF_PROTO_HAPROXY_LISTENERS_H
#define HF_PROTO_HAPROXY_LISTENERS_H

#include <stdbool.h>

#include "lib/buf.h"
#include "proto/haproxy/intervals.h"
#include "proto/haproxy/thresholds.h"

/* Appends the first argument of each `bind' line without its quotes, followed by a space. */
void haproxy_listeners_add(struct hf_buf *list, const char *configuration);

/* With a port appended, this stands for an IPv6 wildcard that accepts no IPv4 connection. */
#define HAPROXY_ANY_IPV6 "v6only:"

/* A `frontend' or `listen' section. */
struct haproxy_route {
    char *name;
    char *listeners; /* as above */
    char *backends;  /* those that it names, separated by blanks */
    /* If it has only sockets and loopback addresses: the backends that may lead to it, likewise.  Otherwise
     * NULL.
     */
    char *feeders;
    bool is_fed; /* they have it as a server; otherwise they can reach it only through another program */
    bool accepts_proxy; /* it expects the PROXY protocol */
    bool has_default;   /* a request that matches no condition gets a backend or an answer */
    bool is_computed;   /* it may also use any other backend */
    bool is_left_out; /* it is disabled, serves only statistics, monitors or fixed answers, or has no backend
                       */
};

/* Where clients are served.  Begin with zeros. */
struct haproxy_clients {
    struct haproxy_route *routes; /* sorted by name */
    size_t n_routes, routes_capacity;
    struct hf_buf listeners; /* of all sections that are not left out */
    int left_out;
    bool lacks_backend;                   /* one of them is left out for that reason */
    struct hf_buf disabled;               /* the names of such backends, each between blanks */
    struct hf_buf unbalanced;             /* likewise, see haproxy_clients_is_unbalanced() */
    struct hf_buf serverless;             /* likewise, see haproxy_clients_awaits_servers() */
    struct hf_buf relays;                 /* likewise, see haproxy_clients_is_relay() */
    struct haproxy_defaults defaults;     /* their `default_backend' lines */
    struct hf_buf local_servers;          /* "ADDRESS BACKEND " for each server on this machine */
    char *root;                           /* the argument of `chroot', or NULL */
    bool restores_states;                 /* of servers, from a file */
    bool has_routed_frontend, has_server; /* in any section, even a disabled one */
    struct haproxy_intervals intervals;
    struct haproxy_thresholds thresholds;
};

/* Adds one of the configuration's files. */
void haproxy_clients_add(struct haproxy_clients *clients, const char *configuration);
/* Returns NULL if the files do not show such a frontend. */
const struct haproxy_route *haproxy_clients_route(const struct haproxy_clients *clients, const char *name);
/* Whether the files give all regular servers of a backend the weight 0, and choose one with `use-server'. */
bool haproxy_clients_is_unbalanced(const struct haproxy_clients *clients, const char *backend);
/* Whether the files give a backend neither a server nor another way to answer. */
bool haproxy_clients_awaits_servers(const struct haproxy_clients *clients, const char *backend);
/* Whether the files have `disabled' in a backend. */
bool haproxy_clients_is_disabled(const struct haproxy_clients *clients, const char *backend);
/* Whether all servers of a backend are frontends of this proxy, which pass the clients on to other backends.
 */
bool haproxy_clients_is_relay(const struct haproxy_clients *clients, const char *backend);
void haproxy_clients_clear(struct haproxy_clients *clients);

#endif
