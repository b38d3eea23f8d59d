/* listeners.h - finds where a configuration of HAProxy listens. */
#ifndef HF_PROTO_HAPROXY_LISTENERS_H
#define HF_PROTO_HAPROXY_LISTENERS_H

#include <stdbool.h>

#include "lib/buf.h"

/* Appends the first argument of each `bind' line, followed by a space. */
void haproxy_listeners_add(struct hf_buf *list, const char *configuration);

/* With a port appended, this stands for an IPv6 wildcard that accepts no IPv4 connection. */
#define HAPROXY_ANY_IPV6 "v6only:"

/* Where clients are served.  Begin with zeros. */
struct haproxy_clients {
    struct hf_buf listeners;      /* as above */
    struct hf_buf disabled;       /* the names of such backends */
    int left_out;                 /* sections that are disabled, serve only statistics, or have no backend */
    struct hf_buf left_out_names; /* each between blanks */
    bool lacks_backend;           /* one of them is of the last kind */
    bool inherits_route;          /* a `defaults' section tells the frontends what to do with requests */
};

/* Adds one of the configuration's files. */
void haproxy_clients_add(struct haproxy_clients *clients, const char *configuration);
void haproxy_clients_clear(struct haproxy_clients *clients);

#endif
