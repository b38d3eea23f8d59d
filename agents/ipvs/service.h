/* service.h - virtual services, as a statement describes them (doc/ipvs.md has the words):
 *
 *     10.0.0.10:80 wlc dr to 10.0.0.21:80 weight 2 to 10.0.0.22:80 check http /health
 *
 * Reads and describes; knows neither kernel nor time. */
#ifndef HF_IPVS_SERVICE_H
#define HF_IPVS_SERVICE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "agents/ipvs/check.h"
#include "agents/ipvs/key.h"
#include "agents/ipvs/reach.h"
#include "lib/error.h"

enum {
    SCHEDULER_TEXT = 16, /* as the kernel's IP_VS_SCHEDNAME_MAXLEN */
    INTERFACE_TEXT = 16,
    SERVICE_SERVERS_MAX = 10000,
};

/* The kernel's numbers, IP_VS_CONN_F_*. */
enum forward { FORWARD_NAT = 0, FORWARD_TUN = 2, FORWARD_DR = 3 };

/* What packets to a server are wrapped in, of FORWARD_TUN. */
struct tunnel {
    uint8_t type;  /* IP_VS_CONN_F_TUNNEL_TYPE_*: ipip, gue, gre */
    uint8_t flags; /* IP_VS_TUNNEL_ENCAP_FLAG_*: checksums */
    uint16_t port; /* of gue */
};

/* Times after which the kernel forgets silent connections, in seconds; 0: as they are.  They hold for all
 * services of a machine. */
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
    int64_t orders[ORDERS]; /* until when, in seconds since 1970; 0: there is none; or ORDER_STANDS */
    enum forward forward;
    struct tunnel tunnel;
    uint32_t weight;
    uint32_t most, least; /* connections: from most on it gets none until it has fewer than least; 0: any */
    struct check *check;  /* the service's, or its own */
    struct notify notify[2]; /* what is run when it is down, and up again; none: as the service has it */
};

struct service {
    struct service_key key;
    struct reaches reaches; /* empty for a mark that somebody else gives */
    char scheduler[SCHEDULER_TEXT];
    char engine[SCHEDULER_TEXT]; /* what tells persistent clients apart, "sip"; "": their address */
    uint32_t flags;              /* of the scheduler and one-packet: IP_VS_SVC_F_* */
    uint32_t persist;            /* seconds; 0: not persistent */
    uint32_t netmask;            /* IPv4: the mask, network order; IPv6: the length of the prefix */
    enum forward forward;
    struct tunnel tunnel;
    bool masquerade; /* NAT with this machine's address as source, too */
    struct timeouts timeouts;
    char sync[INTERFACE_TEXT];   /* an interface, SYNC_AUTO or SYNC_NONE */
    struct real_server *servers; /* by endpoint */
    size_t count, capacity;
    struct endpoint sorry; /* family 0: none */
    /* Sums of weights: it has its quorum from enough on, and until it has less than least. */
    uint32_t enough, least;
    bool initial_up;         /* servers get clients before their first check has ended */
    bool panic;              /* when they fail together, they all get clients */
    bool cut;                /* who is down loses its connections */
    uint32_t drain_ms;       /* how long a server that leaves keeps them */
    uint32_t slow_ms;        /* in which the weight of a server that comes back grows; 0: at once */
    struct notify notify[2]; /* for each server: when it is down, and up again */
    struct notify quorum[2]; /* when the quorum is lost, and reached */
    char *attribute;         /* of the node: 1 while there is a quorum, else 0; or NULL */
};

/* A whole statement; *service is the caller's (service_free()).  HF_USAGE names the word, and what was
 * expected in its place. */
struct hf_error *service_parse(const char *statement, struct service **service) HF_MUST_CHECK;

bool service_is_scheduler(const char *word);

/* What a phrase of a statement, a word and what belongs to it, describes. */
enum phrase { PHRASE_KEY, PHRASE_SERVICE, PHRASE_SERVER, PHRASE_CHECK, PHRASE_ORDER };

/* text: the phrase as it was written; word: what it begins with. */
typedef void phrase_listener(void *context, enum phrase about, const char *word, const char *text,
                             size_t length);

/* The same as service_parse(), and each phrase is told as it is read. */
struct hf_error *service_parse_phrases(const char *statement, struct service **service,
                                       phrase_listener *listener, void *context) HF_MUST_CHECK;
/* NULL is fine. */
void service_free(struct service *service);
/* What it is reached by, as it may be written.  The caller frees. */
char *service_text(const struct service *service);

/* The server at this address, or NULL. */
const struct real_server *service_server(const struct service *service, const struct endpoint *at);

#endif
