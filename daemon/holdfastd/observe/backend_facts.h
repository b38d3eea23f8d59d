/* backend_facts.h - summarises the server states of HAProxy and holdfast-checkd as facts. This module is
 * pure. */
#ifndef HF_HOLDFASTD_OBSERVE_BACKEND_FACTS_H
#define HF_HOLDFASTD_OBSERVE_BACKEND_FACTS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/buf.h"
#include "proto/haproxy/health.h"

struct backend_facts {
    struct hf_buf counts;  /* for FACTS_BACKENDS */
    struct hf_buf servers; /* for FACTS_SERVERS, which ACLs may hide */
    bool checking;         /* a server has not had its first health check, and was counted as usable */
};

/* stat is HAProxy's reply to HAPROXY_STAT_REQUEST, which health has already taken in. */
void backend_facts_add_haproxy(struct backend_facts *facts, const char *resource,
                               const struct haproxy_clients *clients, const struct haproxy_health *health,
                               const char *stat);
/* reply is holdfast-checkd's reply to <status/>. */
void backend_facts_add_ipvs(struct backend_facts *facts, const xmlNode *reply);
void backend_facts_clear(struct backend_facts *facts);

#endif
