/* listeners.h - finds where a configuration of HAProxy listens. */
#ifndef HF_PROTO_HAPROXY_LISTENERS_H
#define HF_PROTO_HAPROXY_LISTENERS_H

#include <stdbool.h>

#include "lib/buf.h"

/* Appends the first argument of each `bind' line, followed by a space. */
void haproxy_listeners_add(struct hf_buf *list, const char *configuration);

/* Where clients are served.  Begin with zeros, and free the buffer. */
struct haproxy_clients {
    struct hf_buf listeners; /* as above */
    int left_out;            /* sections that are disabled, serve only statistics, or have no backend */
    bool lacks_backend;      /* one of them is of the last kind */
    bool inherits_route;     /* a `defaults' section tells the frontends what to do with requests */
};

/* Adds one of the configuration's files. */
void haproxy_clients_add(struct haproxy_clients *clients, const char *configuration);

#endif
