/* nft_rules.c - see nft_rules.h. */
#include "daemon/checkd/kernel/nft_rules.h"

#include <string.h>

#include "daemon/checkd/check/via_service.h"
#include "lib/alloc.h"
#include "lib/buf.h"

static bool is_group(const struct service *service)
{
    return service->ranges.count > 0 && service->key.mark != 0;
}

static const char *protocol_name(uint16_t protocol)
{
    return protocol == IPPROTO_UDP ? "udp" : protocol == IPPROTO_SCTP ? "sctp" : "tcp";
}

/* "ip daddr 10.0.0.2-10.0.0.4 tcp dport 80 meta mark set 0x40000001". */
static void put_marks(struct hf_buf *out, const struct service *service, const char *which)
{
    for (size_t i = 0; i < service->ranges.count; i++) {
        const struct address_range *range = &service->ranges.at[i];
        struct endpoint first = range->first, last = range->last;
        char from[ENDPOINT_TEXT], to[ENDPOINT_TEXT];
        bool one = memcmp(first.address, last.address, sizeof(first.address)) == 0;
        const char *protocol = protocol_name(range->protocol);

        first.port = last.port = 0;
        endpoint_text(&first, from);
        endpoint_text(&last, to);
        hf_buf_printf(out, "        %s%s daddr %s%s%s ", which, first.family == AF_INET6 ? "ip6" : "ip", from,
                      one ? "" : "-", one ? "" : to);
        if (range->first.port == 0)
            hf_buf_printf(out, "meta l4proto %s ", protocol);
        else if (range->first.port == range->last.port)
            hf_buf_printf(out, "%s dport %u ", protocol, range->first.port);
        else
            hf_buf_printf(out, "%s dport %u-%u ", protocol, range->first.port, range->last.port);
        hf_buf_printf(out, "meta mark set 0x%08x\n", service->key.mark);
    }
}

/* The address that the client connected to is in conntrack's original direction. */
static void put_source(struct hf_buf *out, const struct service *service)
{
    struct endpoint at = service->key.at;
    char address[ENDPOINT_TEXT];

    if (service->key.mark != 0) {
        hf_buf_printf(out, "        meta mark 0x%08x masquerade\n", service->key.mark);
        return;
    }
    at.port = 0;
    endpoint_text(&at, address);
    hf_buf_printf(out, "        meta l4proto %s ct original %s daddr %s ",
                  protocol_name(service->key.protocol), at.family == AF_INET6 ? "ip6" : "ip", address);
    if (service->key.at.port != 0)
        hf_buf_printf(out, "ct original proto-dst %u ", service->key.at.port);
    hf_buf_puts(out, "masquerade\n");
}

char *nft_rules_text(const struct service *const *services, size_t count)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf marks = {0}, own = {0};
    HF_CLEANUP(hf_freep)
    char *others = hf_asprintf("meta mark != 0x%08x-0x%08x ", VIA_SERVICE_MARK_FIRST, VIA_SERVICE_MARK_LAST);
    HF_CLEANUP(hf_buf_free) struct hf_buf sources = {0};
    struct hf_buf out = {0};

    for (size_t i = 0; i < count; i++) {
        if (is_group(services[i])) {
            put_marks(&marks, services[i], "");
            put_marks(&own, services[i], others);
        }
        if (services[i]->masquerade)
            put_source(&sources, services[i]);
    }
    /* Mark both incoming and local packets.  Health checks set their own marks. */
    if (marks.length > 0)
        hf_buf_printf(&out,
                      "    chain mark_in {\n        type filter hook prerouting priority mangle;\n%s    }\n"
                      "    chain mark_out {\n        type filter hook output priority mangle;\n%s    }\n",
                      hf_buf_text(&marks), hf_buf_text(&own));
    if (sources.length > 0)
        hf_buf_printf(&out,
                      "    chain source {\n        type nat hook postrouting priority srcnat;\n%s    }\n",
                      hf_buf_text(&sources));
    return hf_buf_take(&out);
}
