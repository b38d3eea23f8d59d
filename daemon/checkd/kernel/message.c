/* message.c - see message.h. */
#include "daemon/checkd/kernel/message.h"

#include <linux/ip_vs.h>
#include <netlink/genl/genl.h>
#include <netlink/netlink.h>
#include <stdlib.h>
#include <string.h>

/* --- to the kernel --- */

static struct nl_msg *begin(uint16_t family, uint32_t sequence, int flags, uint8_t command)
{
    struct nl_msg *message = nlmsg_alloc();

    if (message == NULL || genlmsg_put(message, 0, sequence, family, 0, NLM_F_REQUEST | flags, command,
                                       IPVS_GENL_VERSION) == NULL)
        abort();
    return message;
}

static void end(struct hf_buf *out, struct nl_msg *message)
{
    hf_buf_add(out, nlmsg_hdr(message), nlmsg_hdr(message)->nlmsg_len);
    while (out->length % NLMSG_ALIGNTO != 0)
        hf_buf_putc(out, '\0');
    nlmsg_free(message);
}

static void put_key(struct nl_msg *message, const struct service_key *key)
{
    nla_put_u16(message, IPVS_SVC_ATTR_AF, key->at.family);
    if (key->mark != 0) {
        nla_put_u32(message, IPVS_SVC_ATTR_FWMARK, key->mark);
        return;
    }
    nla_put_u16(message, IPVS_SVC_ATTR_PROTOCOL, key->protocol);
    nla_put(message, IPVS_SVC_ATTR_ADDR, sizeof(key->at.address), key->at.address);
    nla_put_u16(message, IPVS_SVC_ATTR_PORT, htons(key->at.port));
}

static void put_service(struct nl_msg *message, const struct table_service *service, bool whole)
{
    struct nlattr *nest = nla_nest_start(message, IPVS_CMD_ATTR_SERVICE);
    struct ip_vs_flags flags = {.flags = service->flags, .mask = ~0U};

    put_key(message, &service->key);
    if (whole) {
        nla_put_string(message, IPVS_SVC_ATTR_SCHED_NAME, service->scheduler);
        if (*service->engine != '\0')
            nla_put_string(message, IPVS_SVC_ATTR_PE_NAME, service->engine);
        nla_put(message, IPVS_SVC_ATTR_FLAGS, sizeof(flags), &flags);
        nla_put_u32(message, IPVS_SVC_ATTR_TIMEOUT, service->persist);
        nla_put_u32(message, IPVS_SVC_ATTR_NETMASK, service->netmask);
    }
    nla_nest_end(message, nest);
}

static void put_server(struct nl_msg *message, const struct table_server *server, bool whole)
{
    struct nlattr *nest = nla_nest_start(message, IPVS_CMD_ATTR_DEST);

    nla_put_u16(message, IPVS_DEST_ATTR_ADDR_FAMILY, server->at.family);
    nla_put(message, IPVS_DEST_ATTR_ADDR, sizeof(server->at.address), server->at.address);
    nla_put_u16(message, IPVS_DEST_ATTR_PORT, htons(server->at.port));
    if (whole) {
        nla_put_u32(message, IPVS_DEST_ATTR_FWD_METHOD, server->forward);
        nla_put_u32(message, IPVS_DEST_ATTR_WEIGHT, server->weight);
        nla_put_u32(message, IPVS_DEST_ATTR_U_THRESH, server->most);
        nla_put_u32(message, IPVS_DEST_ATTR_L_THRESH, server->least);
        nla_put_u8(message, IPVS_DEST_ATTR_TUN_TYPE, server->tunnel.type);
        nla_put_u16(message, IPVS_DEST_ATTR_TUN_PORT, htons(server->tunnel.port));
        nla_put_u16(message, IPVS_DEST_ATTR_TUN_FLAGS, server->tunnel.flags);
    }
    nla_nest_end(message, nest);
}

void message_change(struct hf_buf *out, uint16_t family, uint32_t sequence, enum table_change change,
                    const struct table_service *service, const struct table_server *server)
{
    static const uint8_t commands[] = {IPVS_CMD_NEW_SERVICE, IPVS_CMD_SET_SERVICE, IPVS_CMD_DEL_SERVICE,
                                       IPVS_CMD_NEW_DEST,    IPVS_CMD_SET_DEST,    IPVS_CMD_DEL_DEST};
    struct nl_msg *message = begin(family, sequence, NLM_F_ACK, commands[change]);

    put_service(message, service, change <= TABLE_SET_SERVICE);
    if (server != NULL)
        put_server(message, server, change != TABLE_REMOVE_SERVER);
    end(out, message);
}

void message_ask(struct hf_buf *out, uint16_t family, uint32_t sequence, const struct table_service *of)
{
    struct nl_msg *message =
        begin(family, sequence, NLM_F_DUMP, of == NULL ? IPVS_CMD_GET_SERVICE : IPVS_CMD_GET_DEST);

    if (of != NULL)
        put_service(message, of, false);
    end(out, message);
}

void message_daemon(struct hf_buf *out, uint16_t family, uint32_t sequence, bool start,
                    const struct sync_daemon *daemon)
{
    struct nl_msg *message =
        begin(family, sequence, NLM_F_ACK, start ? IPVS_CMD_NEW_DAEMON : IPVS_CMD_DEL_DAEMON);
    struct nlattr *nest = nla_nest_start(message, IPVS_CMD_ATTR_DAEMON);

    nla_put_u32(message, IPVS_DAEMON_ATTR_STATE, daemon->state);
    if (start) {
        nla_put_string(message, IPVS_DAEMON_ATTR_MCAST_IFN, daemon->interface);
        nla_put_u32(message, IPVS_DAEMON_ATTR_SYNC_ID, daemon->id);
    }
    nla_nest_end(message, nest);
    end(out, message);
}

void message_ask_daemons(struct hf_buf *out, uint16_t family, uint32_t sequence)
{
    end(out, begin(family, sequence, NLM_F_DUMP, IPVS_CMD_GET_DAEMON));
}

void message_timeouts(struct hf_buf *out, uint16_t family, uint32_t sequence, const struct timeouts *timeouts)
{
    struct nl_msg *message = begin(family, sequence, NLM_F_ACK, IPVS_CMD_SET_CONFIG);

    nla_put_u32(message, IPVS_CMD_ATTR_TIMEOUT_TCP, timeouts->tcp);
    nla_put_u32(message, IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, timeouts->fin);
    nla_put_u32(message, IPVS_CMD_ATTR_TIMEOUT_UDP, timeouts->udp);
    end(out, message);
}

void message_ask_timeouts(struct hf_buf *out, uint16_t family, uint32_t sequence)
{
    end(out, begin(family, sequence, NLM_F_ACK, IPVS_CMD_GET_CONFIG));
}

/* --- from the kernel --- */

/* Parses one nested attribute of a message.  Returns false if it is missing or malformed. */
static bool read_nest(const struct nlmsghdr *message, int which, struct nlattr **attributes, int most)
{
    struct nlattr *outer[IPVS_CMD_ATTR_MAX + 1];

    return genlmsg_parse((struct nlmsghdr *)message, 0, outer, IPVS_CMD_ATTR_MAX, NULL) >= 0 &&
           outer[which] != NULL && nla_parse_nested(attributes, most, outer[which], NULL) >= 0;
}

/* Returns the number in an attribute, or 0 if the attribute is missing or too short. */
static uint32_t number(const struct nlattr *attribute, int size)
{
    if (attribute == NULL || nla_len(attribute) < size)
        return 0;
    return size == 1 ? nla_get_u8(attribute) : size == 2 ? nla_get_u16(attribute) : nla_get_u32(attribute);
}

static void take_text(char text[SCHEDULER_TEXT], struct nlattr *attribute)
{
    if (attribute != NULL)
        nla_strlcpy(text, attribute, SCHEDULER_TEXT);
}

static void take_address(struct endpoint *at, const struct nlattr *address, const struct nlattr *port)
{
    nla_memcpy(at->address, address, at->family == AF_INET6 ? 16 : 4);
    at->port = ntohs((uint16_t)number(port, 2));
}

struct table_service *message_take_service(const struct nlmsghdr *message, struct table *table)
{
    struct nlattr *a[IPVS_SVC_ATTR_MAX + 1];
    struct ip_vs_flags flags = {0};
    struct service_key key = {0};
    struct table_service *service;

    if (!read_nest(message, IPVS_CMD_ATTR_SERVICE, a, IPVS_SVC_ATTR_MAX))
        return NULL;
    key.at.family = (uint16_t)number(a[IPVS_SVC_ATTR_AF], 2);
    key.mark = number(a[IPVS_SVC_ATTR_FWMARK], 4);
    if (key.mark == 0) {
        if (a[IPVS_SVC_ATTR_ADDR] == NULL || a[IPVS_SVC_ATTR_PORT] == NULL)
            return NULL;
        key.protocol = (uint16_t)number(a[IPVS_SVC_ATTR_PROTOCOL], 2);
        take_address(&key.at, a[IPVS_SVC_ATTR_ADDR], a[IPVS_SVC_ATTR_PORT]);
    }
    service = table_get(table, &key);
    take_text(service->scheduler, a[IPVS_SVC_ATTR_SCHED_NAME]);
    take_text(service->engine, a[IPVS_SVC_ATTR_PE_NAME]);
    if (a[IPVS_SVC_ATTR_FLAGS] != NULL)
        nla_memcpy(&flags, a[IPVS_SVC_ATTR_FLAGS], sizeof(flags));
    service->flags = flags.flags & ~(uint32_t)IP_VS_SVC_F_HASHED;
    if ((service->flags & IP_VS_SVC_F_PERSISTENT) != 0)
        service->persist = number(a[IPVS_SVC_ATTR_TIMEOUT], 4);
    service->netmask = number(a[IPVS_SVC_ATTR_NETMASK], 4);
    return service;
}

/* Rates need no more than 32 bits. */
static uint32_t rate(const struct nlattr *attribute)
{
    uint64_t value =
        attribute != NULL && nla_len(attribute) >= 8 ? nla_get_u64(attribute) : number(attribute, 4);

    return value > UINT32_MAX ? UINT32_MAX : (uint32_t)value;
}

static void take_load(struct table_load *load, struct nlattr *const *a)
{
    struct nlattr *s[IPVS_STATS_ATTR_MAX + 1], *stats = a[IPVS_DEST_ATTR_STATS64];

    load->active = number(a[IPVS_DEST_ATTR_ACTIVE_CONNS], 4);
    if (stats == NULL)
        stats = a[IPVS_DEST_ATTR_STATS];
    if (stats == NULL || nla_parse_nested(s, IPVS_STATS_ATTR_MAX, stats, NULL) < 0)
        return;
    load->new_ones = rate(s[IPVS_STATS_ATTR_CPS]);
    load->bytes_in = rate(s[IPVS_STATS_ATTR_INBPS]);
    load->bytes_out = rate(s[IPVS_STATS_ATTR_OUTBPS]);
}

struct table_server *message_take_server(const struct nlmsghdr *message, struct table_service *service)
{
    struct nlattr *a[IPVS_DEST_ATTR_MAX + 1];
    struct endpoint at = {.family = service->key.at.family};
    struct table_server *server;

    if (!read_nest(message, IPVS_CMD_ATTR_DEST, a, IPVS_DEST_ATTR_MAX) || a[IPVS_DEST_ATTR_ADDR] == NULL ||
        a[IPVS_DEST_ATTR_PORT] == NULL)
        return NULL;
    if (a[IPVS_DEST_ATTR_ADDR_FAMILY] != NULL)
        at.family = (uint16_t)number(a[IPVS_DEST_ATTR_ADDR_FAMILY], 2);
    take_address(&at, a[IPVS_DEST_ATTR_ADDR], a[IPVS_DEST_ATTR_PORT]);
    server = table_get_server(service, &at);
    server->forward = number(a[IPVS_DEST_ATTR_FWD_METHOD], 4) & IP_VS_CONN_F_FWD_MASK;
    server->weight = number(a[IPVS_DEST_ATTR_WEIGHT], 4);
    server->most = number(a[IPVS_DEST_ATTR_U_THRESH], 4);
    server->least = number(a[IPVS_DEST_ATTR_L_THRESH], 4);
    server->tunnel = (struct tunnel){.type = (uint8_t)number(a[IPVS_DEST_ATTR_TUN_TYPE], 1),
                                     .port = ntohs((uint16_t)number(a[IPVS_DEST_ATTR_TUN_PORT], 2)),
                                     .flags = (uint8_t)number(a[IPVS_DEST_ATTR_TUN_FLAGS], 2)};
    server->connections =
        number(a[IPVS_DEST_ATTR_ACTIVE_CONNS], 4) + number(a[IPVS_DEST_ATTR_INACT_CONNS], 4);
    take_load(&server->load, a);
    return server;
}

bool message_take_daemon(const struct nlmsghdr *message, struct sync_daemon *daemon)
{
    struct nlattr *a[IPVS_DAEMON_ATTR_MAX + 1];

    if (!read_nest(message, IPVS_CMD_ATTR_DAEMON, a, IPVS_DAEMON_ATTR_MAX))
        return false;
    *daemon = (struct sync_daemon){.state = number(a[IPVS_DAEMON_ATTR_STATE], 4),
                                   .id = number(a[IPVS_DAEMON_ATTR_SYNC_ID], 4)};
    take_text(daemon->interface, a[IPVS_DAEMON_ATTR_MCAST_IFN]);
    return true;
}

bool message_take_timeouts(const struct nlmsghdr *message, struct timeouts *timeouts)
{
    struct nlattr *a[IPVS_CMD_ATTR_MAX + 1];

    if (genlmsg_parse((struct nlmsghdr *)message, 0, a, IPVS_CMD_ATTR_MAX, NULL) < 0 ||
        a[IPVS_CMD_ATTR_TIMEOUT_TCP] == NULL)
        return false;
    *timeouts = (struct timeouts){number(a[IPVS_CMD_ATTR_TIMEOUT_TCP], 4),
                                  number(a[IPVS_CMD_ATTR_TIMEOUT_TCP_FIN], 4),
                                  number(a[IPVS_CMD_ATTR_TIMEOUT_UDP], 4)};
    return true;
}
