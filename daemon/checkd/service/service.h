/* service.h - the definition of a virtual service, parsed from a statement (see doc/ipvs.md):
 *
 *     10.0.0.10:80 wlc dr to 10.0.0.21:80 weight 2 to 10.0.0.22:80 check http /health
 *
 * This module uses neither the kernel nor the clock. */
#ifndef HF_CHECKD_SERVICE_SERVICE_H
#define HF_CHECKD_SERVICE_SERVICE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/checkd/check/definition.h"
#include "proto/checkd/key.h"
#include "proto/checkd/address_group.h"
#include "lib/error.h"

enum {
    SCHEDULER_TEXT = 16, /* as the kernel's IP_VS_SCHEDNAME_MAXLEN */
    INTERFACE_TEXT = 16,
    SERVICE_SERVERS_MAX = 10000,
};

/* The kernel's numbers, IP_VS_CONN_F_*. */
enum forward { FORWARD_NAT = 0, FORWARD_TUN = 2, FORWARD_DR = 3 };

/* The encapsulation for FORWARD_TUN. */
struct tunnel {
    uint8_t type;  /* IP_VS_CONN_F_TUNNEL_TYPE_*: ipip, gue, gre */
    uint8_t flags; /* IP_VS_TUNNEL_ENCAP_FLAG_*: checksums */
    uint16_t port; /* gue only */
};

/* The kernel's timeouts for idle connections, in seconds; 0 means unchanged.  They apply to all services of a
 * machine. */
struct timeouts {
    uint32_t tcp, fin, udp;
};

/* How other directors learn of connections. */
#define SYNC_AUTO "auto" /* over the interface that has the service's network */
#define SYNC_NONE "none"

/* A command that is run when a server or the service changes its state. */
struct notify {
    char *command; /* NULL: none */
    char *user;    /* USER[:GROUP]; NULL: nobody */
};

struct real_server {
    struct endpoint at;
    int64_t orders[ORDERS]; /* end times in seconds since 1970, or ORDER_STANDS; 0: no order */
    enum forward forward;
    struct tunnel tunnel;
    uint32_t weight;
    uint32_t most, least;    /* no new connections from `most' until below `least'; 0: no limit */
    struct check *check;     /* the service's, or its own */
    struct notify notify[2]; /* commands for down and up; if unset, the service's apply */
};

struct service {
    struct service_key key;
    struct address_group ranges; /* empty if the mark is set externally */
    char scheduler[SCHEDULER_TEXT];
    char engine[SCHEDULER_TEXT]; /* persistence engine, such as "sip"; "": by client address */
    uint32_t flags;              /* IP_VS_SVC_F_*: scheduler flags and one-packet */
    uint32_t persist;            /* seconds; 0: not persistent */
    uint32_t netmask;            /* IPv4: the mask, network order; IPv6: the length of the prefix */
    enum forward forward;
    struct tunnel tunnel;
    bool masquerade; /* fullnat: also rewrite the source to this machine's address */
    struct timeouts timeouts;
    char sync[INTERFACE_TEXT];   /* an interface, SYNC_AUTO or SYNC_NONE */
    struct real_server *servers; /* sorted by endpoint */
    size_t count, capacity;
    struct endpoint sorry; /* family 0: none */
    /* The quorum is reached when the sum of weights rises to `enough', and lost when it falls below
     * `least'. */
    uint32_t enough, least;
    bool initial_up;         /* servers get clients before their first check has ended */
    bool panic;              /* if the servers fail together, all of them get clients */
    bool cut;                /* a server that is down loses its connections */
    uint32_t drain_ms;       /* how long a leaving server keeps its connections */
    uint32_t slow_ms;        /* duration of slow start; 0: none */
    struct notify notify[2]; /* for each server: when it is down, and up again */
    struct notify quorum[2]; /* when the quorum is lost, and reached */
    char *attribute;         /* node attribute that is 1 with a quorum and 0 without; may be NULL */
};

/* Parses a statement.  The caller frees *service with service_free().  HF_USAGE names the invalid word and
 * what was expected instead. */
struct hf_error *service_parse(const char *statement, struct service **service) HF_MUST_CHECK;

bool service_is_scheduler(const char *word);

/* The subject of a phrase.  A phrase is a keyword with its arguments. */
enum phrase { PHRASE_KEY, PHRASE_SERVICE, PHRASE_SERVER, PHRASE_CHECK, PHRASE_ORDER };

/* text is the phrase as it was written, and word is its keyword. */
typedef void phrase_listener(void *context, enum phrase about, const char *word, const char *text,
                             size_t length);

/* Like service_parse(), but also calls listener for each phrase. */
struct hf_error *service_parse_phrases(const char *statement, struct service **service,
                                       phrase_listener *listener, void *context) HF_MUST_CHECK;
/* Accepts NULL. */
void service_free(struct service *service);
/* Formats the service's addresses or mark in statement syntax.  The caller frees. */
char *service_text(const struct service *service);

/* The server at this address, or NULL. */
const struct real_server *service_server(const struct service *service, const struct endpoint *at);

#endif
