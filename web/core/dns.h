/* dns.h - the directory as a DNS zone; ldns has the wire format.
 *
 *     SERVICE.DOMAIN            A, AAAA, SRV; TXT says whether the list is old
 *     _ANY._tcp.SERVICE.DOMAIN  SRV, as RFC 2782 has it; also _SERVICE._tcp.DOMAIN
 *     HEX.addr.DOMAIN           the target of an SRV record: A or AAAA */
#ifndef WEB_DNS_H
#define WEB_DNS_H

#include "lib/buf.h"
#include "web/core/directory.h"

struct dns_zone {
    const struct directory *directory;
    const char *domain;
    unsigned turn; /* each answer begins with the next server */
};

/* Appends the response to out, or nothing if the query should be ignored. */
void dns_answer(struct dns_zone *zone, const void *query, size_t length, bool datagram, struct hf_buf *out);

#endif
