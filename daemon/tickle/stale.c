/* stale.c - see stale.h. */
#include "daemon/tickle/stale.h"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <string.h>

#include "lib/netlink.h"
#include "daemon/tickle/scan.h"

static size_t address_size(const struct gate_address *address)
{
    return guard_address_is_ipv4(address) ? 4 : 16;
}

static const uint8_t *address_bytes(const struct gate_address *address)
{
    return address->bytes + sizeof(address->bytes) - address_size(address);
}

static void stale_take_socket(void *context, struct netlink_bytes payload)
{
    if (payload.length >= sizeof(struct inet_diag_msg))
        memcpy(context, payload.bytes, sizeof(struct inet_diag_msg));
}

/* If the connection is gone, the kernel's lookup finds the listening socket instead.  The socket is therefore
 * examined first, and then named by its cookie. */
static void stale_abort_socket(const struct tickle_connection *connection, int vrf)
{
    struct inet_diag_msg found = {.idiag_state = TCP_LISTEN};
    struct inet_diag_req_v2 body = {.sdiag_family =
                                        guard_address_is_ipv4(&connection->vip) ? AF_INET : AF_INET6,
                                    .sdiag_protocol = IPPROTO_TCP,
                                    .id = {.idiag_sport = htons(connection->vip_port),
                                           .idiag_dport = htons(connection->client_port),
                                           .idiag_if = (uint32_t)vrf,
                                           .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
    struct netlink_request request = {NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_ACK, &body,
                                      sizeof(body),      stale_take_socket,   &found};

    memcpy(body.id.idiag_src, address_bytes(&connection->vip), address_size(&connection->vip));
    memcpy(body.id.idiag_dst, address_bytes(&connection->client), address_size(&connection->client));
    if (netlink_call(&request) != 0 || found.idiag_state == TCP_LISTEN)
        return;
    memcpy(body.id.idiag_cookie, found.id.idiag_cookie, sizeof(body.id.idiag_cookie));
    request.type = SOCK_DESTROY;
    netlink_call(&request);
}

static void stale_delete_tracked(const struct tickle_connection *connection)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ip = {0}, ports = {0}, tuple = {0}, body = {0};
    bool ipv4 = guard_address_is_ipv4(&connection->vip);
    size_t size = address_size(&connection->vip);

    netlink_put(&ip, ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, address_bytes(&connection->client), size);
    netlink_put(&ip, ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, address_bytes(&connection->vip), size);
    netlink_put(&ports, CTA_PROTO_NUM, &(uint8_t){IPPROTO_TCP}, sizeof(uint8_t));
    netlink_put(&ports, CTA_PROTO_SRC_PORT, &(uint16_t){htons(connection->client_port)}, sizeof(uint16_t));
    netlink_put(&ports, CTA_PROTO_DST_PORT, &(uint16_t){htons(connection->vip_port)}, sizeof(uint16_t));
    netlink_put(&tuple, NLA_F_NESTED | CTA_TUPLE_IP, ip.data, ip.length);
    netlink_put(&tuple, NLA_F_NESTED | CTA_TUPLE_PROTO, ports.data, ports.length);
    hf_buf_add(&body, &(struct nfgenmsg){.nfgen_family = ipv4 ? AF_INET : AF_INET6}, sizeof(struct nfgenmsg));
    netlink_put(&body, NLA_F_NESTED | CTA_TUPLE_ORIG, tuple.data, tuple.length);
    netlink_call(&(struct netlink_request){.protocol = NETLINK_NETFILTER,
                                           .type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE,
                                           .flags = NLM_F_ACK,
                                           .body = body.data,
                                           .length = body.length});
}

void stale_remove(const struct tickle_connection *connection, const struct tickle_interface *interface)
{
    stale_abort_socket(connection, interface->vrf);
    if (scan_tracking_is_used())
        stale_delete_tracked(connection);
}
