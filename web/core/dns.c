/* dns.c - see dns.h. */
#include "web/core/dns.h"

#include <arpa/inet.h>
#include <ldns/ldns.h>
#include <string.h>

#include "lib/hex.h"
#include "proto/conf/web_conf.h"

enum {
    TTL_S = 1,
    PLAIN_MOST = 512,   /* bytes of a datagram, RFC 1035 */
    EDNS_MOST = 1232,   /* bytes that fit without fragmentation */
    RECORDS_MOST = 200, /* servers per answer, to fit the 64 KB limit over TCP */
};

struct answer {
    struct dns_zone *zone;
    ldns_pkt *packet;
    const char *name; /* the queried name in its original spelling */
    ldns_rr_type type;
};

/* Adds a record that is given in zone file syntax. */
static void HF_PRINTF(3, 4) dns_add(struct answer *answer, ldns_pkt_section section, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *line = NULL;
    ldns_rr *record = NULL;
    va_list arguments;

    va_start(arguments, format);
    line = hf_vasprintf(format, arguments);
    va_end(arguments);
    if (ldns_rr_new_frm_str(&record, line, TTL_S, NULL, NULL) == LDNS_STATUS_OK)
        ldns_pkt_push_rr(answer->packet, section, record);
}

static void dns_add_address(struct answer *answer, ldns_pkt_section section, const char *name,
                            const struct in6_addr *address)
{
    bool four = IN6_IS_ADDR_V4MAPPED(address);
    char text[INET6_ADDRSTRLEN];

    if (section == LDNS_SECTION_ANSWER && answer->type != (four ? LDNS_RR_TYPE_A : LDNS_RR_TYPE_AAAA))
        return;
    inet_ntop(four ? AF_INET : AF_INET6, &address->s6_addr[four ? 12 : 0], text, sizeof(text));
    dns_add(answer, section, "%s IN %s %s", name, four ? "A" : "AAAA", text);
}

/* again means that the address was already added with another port. */
static void dns_add_endpoint(struct answer *answer, const json_t *endpoint, bool again)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf target = {0};
    struct in6_addr address;

    web_address_parse(js_text(endpoint, "address"), &address);
    if (!again)
        dns_add_address(answer, LDNS_SECTION_ANSWER, answer->name, &address);
    if (answer->type != LDNS_RR_TYPE_SRV)
        return;
    size_t skipped = IN6_IS_ADDR_V4MAPPED(&address) ? 12 : 0;

    hex_append(&target, address.s6_addr + skipped, sizeof(address) - skipped);
    hf_buf_printf(&target, ".addr.%s.", answer->zone->domain);
    dns_add(answer, LDNS_SECTION_ANSWER, "%s IN SRV 0 %lld %lld %s", answer->name,
            js_number(endpoint, "weight"), js_number(endpoint, "port"), hf_buf_text(&target));
    if (!again)
        dns_add_address(answer, LDNS_SECTION_ADDITIONAL, hf_buf_text(&target), &address);
}

static ldns_pkt_rcode dns_service(struct answer *answer, const char *name)
{
    const json_t *listing = directory_find(answer->zone->directory, name);
    const json_t *endpoints = json_object_get(listing, "endpoints");
    size_t count = json_array_size(endpoints);
    json_auto_t *seen = json_object();
    unsigned first = answer->zone->turn;

    if (listing == NULL && !directory_is_partial(answer->zone->directory))
        return LDNS_RCODE_NXDOMAIN;
    if (endpoints == NULL)
        return LDNS_RCODE_SERVFAIL; /* the resolver asks the next node */
    if (answer->type == LDNS_RR_TYPE_TXT)
        dns_add(answer, LDNS_SECTION_ANSWER, "%s IN TXT old=%s", answer->name,
                js_flag(listing, "old") ? "true" : "false");
    for (size_t i = 0; i < count && ldns_pkt_ancount(answer->packet) < RECORDS_MOST; i++) {
        const json_t *endpoint = json_array_get(endpoints, (first + i) % count);

        dns_add_endpoint(answer, endpoint, js_flag(seen, js_text(endpoint, "address")));
        json_object_set(seen, js_text(endpoint, "address"), json_true());
    }
    answer->zone->turn += ldns_pkt_ancount(answer->packet) > 1;
    return LDNS_RCODE_NOERROR;
}

static ldns_pkt_rcode dns_target(struct answer *answer, const char *hex)
{
    struct in6_addr address = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
    size_t length = strspn(hex, "0123456789abcdefABCDEF");

    if (hex[length] != '\0' || (length != 8 && length != 32))
        return LDNS_RCODE_NXDOMAIN;
    for (uint8_t *byte = &address.s6_addr[sizeof(address) - length / 2]; *hex != '\0'; hex += 2)
        *byte++ = (uint8_t)(ldns_hexdigit_to_int(hex[0]) << 4 | ldns_hexdigit_to_int(hex[1]));
    dns_add_address(answer, LDNS_SECTION_ANSWER, answer->name, &address);
    return LDNS_RCODE_NOERROR;
}

/* Removes these trailing labels from name. Returns whether it had them. */
static bool dns_cut(char *name, const char *labels)
{
    size_t length = strlen(name), own = strlen(labels);

    if (length < own || strcasecmp(name + length - own, labels) != 0 ||
        (length > own && name[length - own - 1] != '.'))
        return false;
    name[length > own ? length - own - 1 : 0] = '\0';
    return true;
}

/* Intermediate names exist, but have no records (RFC 8020). */
static ldns_pkt_rcode dns_look_up(struct answer *answer)
{
    HF_CLEANUP(hf_freep) char *name = hf_strndup(answer->name, strlen(answer->name) - 1);
    const char *service = name;

    if (!dns_cut(name, answer->zone->domain))
        return LDNS_RCODE_REFUSED;
    ldns_pkt_set_aa(answer->packet, true);
    if (dns_cut(name, "addr") && *name != '\0')
        return dns_target(answer, name);
    if (dns_cut(name, "_tcp") || dns_cut(name, "_udp"))
        service += *name == '_';
    while (*service == '_' && strchr(service, '.') != NULL)
        service = strchr(service, '.') + 1;
    return *service == '\0' ? LDNS_RCODE_NOERROR : dns_service(answer, service);
}

/* The SOA record sets how long a negative answer may be cached (RFC 2308). */
static void dns_add_authority(struct answer *answer)
{
    const char *domain = answer->zone->domain;
    bool asked = answer->type == LDNS_RR_TYPE_SOA && strlen(answer->name) == strlen(domain) + 1;

    dns_add(answer, asked ? LDNS_SECTION_ANSWER : LDNS_SECTION_AUTHORITY,
            "%s. IN SOA %s. root.%s. 1 60 60 60 %d", domain, domain, domain, TTL_S);
}

static ldns_pkt_rcode dns_fill(struct dns_zone *zone, const ldns_pkt *query, ldns_pkt *packet)
{
    const ldns_rr *question = ldns_rr_list_rr(ldns_pkt_question(query), 0);
    HF_CLEANUP(hf_freep) char *name = question == NULL ? NULL : ldns_rdf2str(ldns_rr_owner(question));
    struct answer answer = {.zone = zone, .packet = packet, .name = name};
    ldns_pkt_rcode code;

    if (ldns_pkt_get_opcode(query) != LDNS_PACKET_QUERY)
        return LDNS_RCODE_NOTIMPL;
    if (ldns_pkt_qdcount(query) != 1 || name == NULL || *name == '\0')
        return LDNS_RCODE_FORMERR;
    ldns_pkt_push_rr(packet, LDNS_SECTION_QUESTION, ldns_rr_clone(question));
    if (ldns_rr_get_class(question) != LDNS_RR_CLASS_IN)
        return LDNS_RCODE_REFUSED;
    answer.type = ldns_rr_get_type(question);
    code = dns_look_up(&answer);
    if ((code == LDNS_RCODE_NOERROR || code == LDNS_RCODE_NXDOMAIN) && ldns_pkt_ancount(packet) == 0)
        dns_add_authority(&answer);
    return code;
}

/* Returns false if the packet exceeds `most' bytes. */
static bool dns_write(const ldns_pkt *packet, size_t most, struct hf_buf *out)
{
    HF_CLEANUP(hf_freep) uint8_t *wire = NULL;
    size_t length = 0;

    if (ldns_pkt2wire(&wire, packet, &length) != LDNS_STATUS_OK || length > most)
        return false;
    hf_buf_add(out, wire, length);
    return true;
}

static void dns_truncate(ldns_pkt *packet)
{
    ldns_rr_list *const lists[] = {ldns_pkt_answer(packet), ldns_pkt_additional(packet)};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(lists); i++)
        while (ldns_rr_list_rr_count(lists[i]) > 0)
            ldns_rr_free(ldns_rr_list_pop_rr(lists[i]));
    ldns_pkt_set_ancount(packet, 0);
    ldns_pkt_set_arcount(packet, 0);
    ldns_pkt_set_tc(packet, true);
}

void dns_answer(struct dns_zone *zone, const void *query, size_t length, bool datagram, struct hf_buf *out)
{
    ldns_pkt *asked = NULL, *packet;
    size_t most;

    if (ldns_wire2pkt(&asked, query, length) != LDNS_STATUS_OK || ldns_pkt_qr(asked)) {
        ldns_pkt_free(asked);
        return;
    }
    packet = ldns_pkt_new();
    ldns_pkt_set_id(packet, ldns_pkt_id(asked));
    ldns_pkt_set_opcode(packet, ldns_pkt_get_opcode(asked));
    ldns_pkt_set_rd(packet, ldns_pkt_rd(asked));
    ldns_pkt_set_qr(packet, true);
    if (ldns_pkt_edns(asked))
        ldns_pkt_set_edns_udp_size(packet, EDNS_MOST);
    ldns_pkt_set_rcode(packet, dns_fill(zone, asked, packet));

    most = ldns_pkt_edns_udp_size(asked);
    most = !datagram ? UINT16_MAX : most < PLAIN_MOST ? PLAIN_MOST : most > EDNS_MOST ? EDNS_MOST : most;
    if (!dns_write(packet, most, out)) {
        dns_truncate(packet);
        dns_write(packet, most, out);
    }
    ldns_pkt_free(packet);
    ldns_pkt_free(asked);
}
