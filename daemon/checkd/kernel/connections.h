/* connections.h - converts the kernel's connection list (/proc/net/ip_vs_conn) into sync messages.
 *
 * The kernel synchronizes a connection only when packets arrive, so a newly started director would never
 * learn of idle connections.  It is therefore sent all of them, in version 1 of the kernel's own message
 * format (net.ipv4.vs.sync_version).
 *
 * Pure. */
#ifndef HF_CHECKD_KERNEL_CONNECTIONS_H
#define HF_CHECKD_KERNEL_CONNECTIONS_H

#include "daemon/checkd/kernel/table.h"
#include "lib/buf.h"

enum {
    CONNECTIONS_PORT = 8848,    /* of the sync daemons, at 224.0.0.81 */
    CONNECTIONS_MESSAGE = 1400, /* bytes at most */
};

struct connection {
    struct endpoint client, service, server;
    uint16_t protocol, state;
    uint32_t left;   /* seconds until it expires */
    bool persistent; /* a persistence template, which binds a client to a server */
};

/* Parses a line of the list, modifying it.  Returns false if the entry is of no use to another director. */
bool connection_parse(char *line, struct connection *connection);

/* A message under construction.  A zero-initialised message is empty. */
struct connection_message {
    uint8_t bytes[CONNECTIONS_MESSAGE];
    size_t length;
    unsigned count;
};

/* Adds a connection.  Returns false if the message is full and must be sent first.  table is the kernel's
 * table, which supplies the forwarding method. */
bool connection_add(struct connection_message *message, uint8_t id, const struct connection *connection,
                    const struct table *table);

#endif
