/* virtual.h - a virtual service as ipvsadm and ldirectord describe it, and the resource that it becomes. */
#ifndef HF_CLI_IMPORT_VIRTUAL_H
#define HF_CLI_IMPORT_VIRTUAL_H

#include "cli/import/arguments.h"

struct virtual_address {
    const char *host; /* an address in its usual spelling, or a host name; NULL: there is none */
    long port;        /* 0: none */
    bool is_name;
};

struct virtual_server {
    struct import_item *item;
    struct virtual_address at;
    const char *method, *check; /* as a statement has them (doc/ipvs.md) */
    long weight, most, least;
    bool removed;
    struct virtual_server *next;
};

struct virtual_service {
    struct import_item *item;
    struct virtual_address at, sorry; /* at is unused for a firewall mark */
    long mark;
    bool ipv6;
    const char *protocol; /* "tcp", "udp" or "sctp" */
    const char *scheduler;
    const char *method;  /* of the sorry server; NULL: that of the first server */
    const char *options; /* words of a statement, each after a blank */
    struct virtual_server *first, *last;
};

/* HOST, HOST:PORT, [HOST]:PORT; the port may be a name from /etc/services. */
bool virtual_parse_address(struct import *import, const char *text, const char *protocol,
                           struct virtual_address *address);
const char *virtual_address_text(struct import *import, const struct virtual_address *address);
/* The beginning of the service's statement.  It differs between any two services. */
const char *virtual_key(struct import *import, const struct virtual_service *service);
/* The port at which a server gets the packets: only NAT can change it. */
long virtual_server_port(const struct virtual_service *service, const char *method, long port);
/* A word of a statement, in quotes if it needs them. */
const char *virtual_quote(struct import *import, const char *word);

void virtual_add_option(struct import *import, struct virtual_service *service, const char *format, ...)
    HF_PRINTF(3, 4);
/* The values of ipvsadm's -p and -M (NULL: not given).  False if one of them is malformed. */
bool virtual_add_persistence(struct import *import, struct virtual_service *service, const char *seconds,
                             const char *netmask);
/* The value of ipvsadm's -b.  False if the service's scheduler does not have one of the flags. */
bool virtual_add_flags(struct import *import, struct virtual_service *service, const char *flags);
/* Adds a copy of the server, and returns it. */
struct virtual_server *virtual_add_server(struct import *import, struct virtual_service *service,
                                          const struct virtual_server *server);
/* Writes the resource and its clone, and gives the service's item its fate. */
void virtual_write(struct import *import, struct virtual_service *service);
/* Tells how to create each address.  Call this after the last service. */
void virtual_finish(struct import *import);

#endif
