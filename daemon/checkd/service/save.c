/* save.c - see save.h. */
#include "daemon/checkd/service/save.h"

#include <arpa/inet.h>
#include <linux/ip_vs.h>
#include <string.h>

#include "lib/alloc.h"

/* Unlike a statement, a rule has the port even if it is 0. */
static void put_endpoint(struct hf_buf *rules, const struct endpoint *at)
{
    char address[INET6_ADDRSTRLEN];

    inet_ntop(at->family, at->address, address, sizeof(address));
    hf_buf_printf(rules, at->family == AF_INET6 ? " [%s]:%u" : " %s:%u", address, at->port);
}

static void put_key(struct hf_buf *rules, const char *command, const struct service_key *key)
{
    hf_buf_puts(rules, command);
    if (key->mark != 0) {
        hf_buf_printf(rules, " -f %u%s", key->mark, key->at.family == AF_INET6 ? " -6" : "");
        return;
    }
    hf_buf_puts(rules, key->protocol == IPPROTO_TCP   ? " -t"
                       : key->protocol == IPPROTO_UDP ? " -u"
                                                      : " --sctp-service");
    put_endpoint(rules, &key->at);
}

static void put_persistence(struct hf_buf *rules, const struct service *service)
{
    char mask[INET_ADDRSTRLEN];

    if (service->persist == 0)
        return;
    hf_buf_printf(rules, " -p %u", service->persist);
    if (service->key.at.family == AF_INET6 && service->netmask != 128)
        hf_buf_printf(rules, " -M %u", service->netmask);
    else if (service->key.at.family == AF_INET && service->netmask != ~0U)
        hf_buf_printf(rules, " -M %s", inet_ntop(AF_INET, &service->netmask, mask, sizeof(mask)));
    if (*service->engine != '\0')
        hf_buf_printf(rules, " --pe %s", service->engine);
}

static void put_service(struct hf_buf *rules, const struct service *service)
{
    const char *scheduler = service->scheduler;

    put_key(rules, "-A", &service->key);
    hf_buf_printf(rules, " -s %s", scheduler);
    put_persistence(rules, service);
    if ((service->flags & IP_VS_SVC_F_ONEPACKET) != 0)
        hf_buf_puts(rules, " -o");
    /* The table always has the fallback flag with these two schedulers. */
    if (strcmp(scheduler, "sh") == 0 || strcmp(scheduler, "mh") == 0)
        hf_buf_printf(rules, " -b %s-fallback", scheduler);
    if ((service->flags & IP_VS_SVC_F_SCHED2) != 0)
        hf_buf_printf(rules, ",%s-port", scheduler);
    hf_buf_putc(rules, '\n');
}

static void put_tunnel(struct hf_buf *rules, const struct tunnel *tunnel)
{
    if (tunnel->type == IP_VS_CONN_F_TUNNEL_TYPE_GUE)
        hf_buf_printf(rules, " --tun-type gue --tun-port %u", tunnel->port);
    else if (tunnel->type == IP_VS_CONN_F_TUNNEL_TYPE_GRE)
        hf_buf_puts(rules, " --tun-type gre");
    if (tunnel->flags != 0)
        hf_buf_puts(rules, tunnel->flags == IP_VS_TUNNEL_ENCAP_FLAG_CSUM ? " --tun-csum" : " --tun-remcsum");
}

static void put_server(struct hf_buf *rules, const struct service *service, const struct real_server *server,
                       int64_t now)
{
    bool is_out = server->orders[ORDER_DRAIN] > now || server->orders[ORDER_MAINTENANCE] > now;

    put_key(rules, "-a", &service->key);
    hf_buf_puts(rules, " -r");
    put_endpoint(rules, &server->at);
    hf_buf_printf(rules, " -%c -w %u",
                  server->forward == FORWARD_NAT  ? 'm'
                  : server->forward == FORWARD_DR ? 'g'
                                                  : 'i',
                  is_out ? 0 : server->weight);
    if (server->forward == FORWARD_TUN)
        put_tunnel(rules, &server->tunnel);
    if (server->most != 0)
        hf_buf_printf(rules, " -x %u", server->most);
    if (server->least != 0)
        hf_buf_printf(rules, " -y %u", server->least);
    hf_buf_putc(rules, '\n');
}

void service_save(const struct service *service, int64_t now, struct hf_buf *rules, struct hf_buf *warnings)
{
    HF_CLEANUP(hf_freep) char *name = service_text(service);

    put_service(rules, service);
    for (size_t i = 0; i < service->count; i++)
        put_server(rules, service, &service->servers[i], now);
    if (service->key.mark != 0 && service->ranges.count > 0)
        hf_buf_printf(warnings,
                      "%s is saved as firewall mark %u; the rules that set the mark are not saved\n", name,
                      service->key.mark);
    if (service->masquerade)
        hf_buf_printf(warnings, "%s uses fullnat; the rules that change the source address are not saved\n",
                      name);
}

struct hf_error *services_save(const char *statements, int64_t now, struct hf_buf *rules,
                               struct hf_buf *warnings)
{
    for (size_t length; *(statements += strspn(statements, "\n")) != '\0'; statements += length) {
        length = strcspn(statements, "\n");

        HF_CLEANUP(hf_freep) char *statement = hf_strndup(statements, length);
        struct service *service;
        struct hf_error *error = service_parse(statement, &service);

        if (error != NULL)
            return hf_error_wrap(error, "%.*s", (int)strcspn(statement, " "), statement);
        service_save(service, now, rules, warnings);
        service_free(service);
    }
    return NULL;
}
