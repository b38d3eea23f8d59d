/* scan.c - see scan.h. */
#include "daemon/tickle/scan.h"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/ip_vs.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/netlink.h"
#include "lib/file.h"

enum { NUMBER_BYTES = 32, SNMP_BYTES = 65536 };

struct scan {
    const struct lists *lists;
    struct tickle_set *found;
    bool truncated;
};

static void scan_add(struct scan *scan, const struct tickle_connection *connection)
{
    if (!lists_want(scan->lists, &connection->vip) || !tickle_connection_is_valid(connection))
        return;
    if (scan->found->count < TICKLE_CONNECTIONS_MAX)
        tickle_set_append(scan->found, connection);
    else
        scan->truncated = true;
}

static struct gate_address scan_address(bool ipv4, const void *bytes)
{
    struct gate_address address = {.bytes = {[10] = 0xff, [11] = 0xff}};

    memcpy(address.bytes + (ipv4 ? 12 : 0), bytes, ipv4 ? 4 : 16);
    return address;
}

/* --- local sockets --- */

static void scan_take_socket(void *scan, struct netlink_bytes payload)
{
    const struct inet_diag_msg *socket = (const void *)payload.bytes;

    if (payload.length >= sizeof(*socket))
        scan_add(scan, &(struct tickle_connection){
                           .vip = scan_address(socket->idiag_family == AF_INET, socket->id.idiag_src),
                           .client = scan_address(socket->idiag_family == AF_INET, socket->id.idiag_dst),
                           .vip_port = ntohs(socket->id.idiag_sport),
                           .client_port = ntohs(socket->id.idiag_dport)});
}

/* Unlike SOCK_DIAG_BY_FAMILY, this request lists IPv4 and IPv6 in one pass over the kernel's hash table.  The
 * states are those in which the client may still be waiting for data. */
static int scan_sockets(struct scan *scan)
{
    const struct inet_diag_req body = {.idiag_states = 1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT |
                                                       1 << TCP_FIN_WAIT1 | 1 << TCP_LAST_ACK};

    return netlink_call(&(struct netlink_request){NETLINK_SOCK_DIAG, TCPDIAG_GETSOCK, NLM_F_DUMP, &body,
                                                  sizeof(body), scan_take_socket, scan});
}

/* Reads the counters ActiveOpens, PassiveOpens and CurrEstab from the second line that starts with "Tcp:". */
static bool scan_read_counters(uint64_t counters[SCAN_COUNTERS])
{
    static const int columns[SCAN_COUNTERS] = {5, 6, 9};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    char *at;

    if (hf_read_file("/proc/net/snmp", SNMP_BYTES, &text) != 0 || text.length == 0 ||
        (at = strstr(text.data, "\nTcp: ")) == NULL || (at = strstr(at + 1, "\nTcp: ")) == NULL)
        return false;
    at += strlen("\nTcp:");
    for (int column = 1, i = 0; i < SCAN_COUNTERS; column++) {
        uint64_t value = strtoull(at, &at, 10);

        if (column == columns[i])
            counters[i++] = value;
    }
    return true;
}

/* A listing walks the kernel's whole hash table, which takes milliseconds even if it is empty.  It is skipped
 * while no connection has been opened since two listings found nothing.  One is not enough, because the
 * kernel counts a connection just before it enters the table. */
static int scan_sockets_if_changed(struct scan *scan, struct scan_memory *memory)
{
    uint64_t counters[SCAN_COUNTERS] = {0};
    int number;

    if (!scan_read_counters(counters) || memcmp(counters, memory->counters, sizeof(counters)) != 0)
        memory->empty_listings = 0;
    memcpy(memory->counters, counters, sizeof(counters));
    if (memory->empty_listings >= 2)
        return 0;
    number = scan_sockets(scan);
    memory->empty_listings = number == 0 && scan->found->count == 0 ? memory->empty_listings + 1 : 0;
    return number;
}

/* --- destination NAT --- */

/* Reads a big-endian number of any size; 0 if the attribute is missing. */
static uint32_t attribute_number(struct netlink_bytes parent, unsigned type)
{
    struct netlink_bytes found = netlink_find(parent, type);
    uint32_t number = 0;

    for (size_t i = 0; i < found.length; i++)
        number = number << 8 | (uint8_t)found.bytes[i];
    return number;
}

static bool tracked_is_open(struct netlink_bytes entry)
{
    struct netlink_bytes tcp = netlink_find(netlink_find(entry, CTA_PROTOINFO), CTA_PROTOINFO_TCP);
    uint32_t state = attribute_number(tcp, CTA_PROTOINFO_TCP_STATE);

    return state >= TCP_CONNTRACK_ESTABLISHED && state <= TCP_CONNTRACK_LAST_ACK;
}

static void scan_take_tracked(void *scan, struct netlink_bytes payload)
{
    struct netlink_bytes entry = netlink_skip(payload, sizeof(struct nfgenmsg));
    struct netlink_bytes tuple = netlink_find(entry, CTA_TUPLE_ORIG);
    struct netlink_bytes ip = netlink_find(tuple, CTA_TUPLE_IP), ports = netlink_find(tuple, CTA_TUPLE_PROTO);
    bool ipv4 = netlink_find(ip, CTA_IP_V4_SRC).length > 0;
    struct netlink_bytes client = netlink_find(ip, ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC);
    struct netlink_bytes vip = netlink_find(ip, ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST);

    if (client.length == (ipv4 ? 4 : 16) && vip.length == client.length && tracked_is_open(entry) &&
        (attribute_number(entry, CTA_STATUS) & IPS_DST_NAT) != 0)
        scan_add(scan, &(struct tickle_connection){
                           .vip = scan_address(ipv4, vip.bytes),
                           .client = scan_address(ipv4, client.bytes),
                           .vip_port = (uint16_t)attribute_number(ports, CTA_PROTO_DST_PORT),
                           .client_port = (uint16_t)attribute_number(ports, CTA_PROTO_SRC_PORT),
                           .flags = TICKLE_TRANSLATED});
}

bool scan_tracking_is_used(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf count = {0};

    hf_read_file("/proc/sys/net/netfilter/nf_conntrack_count", NUMBER_BYTES, &count);
    return count.length > 0 && count.data[0] != '0';
}

/* Kernels before 5.15 ignore the filter.  IPVS does not set IPS_DST_NAT. */
static int scan_translated(struct scan *scan)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0};

    if (!scan_tracking_is_used())
        return 0;
    hf_buf_add(&body, &(struct nfgenmsg){.nfgen_family = AF_UNSPEC}, sizeof(struct nfgenmsg));
    netlink_put(&body, CTA_STATUS, &(uint32_t){htonl(IPS_DST_NAT)}, sizeof(uint32_t));
    return netlink_call(&(struct netlink_request){NETLINK_NETFILTER,
                                                  NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET, NLM_F_DUMP,
                                                  body.data, body.length, scan_take_tracked, scan});
}

/* --- IPVS --- */

static bool balancer_synchronizes(void)
{
    struct ip_vs_daemon_user daemons[2] = {{0}};
    socklen_t length = sizeof(daemons);
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool known = fd >= 0 && getsockopt(fd, IPPROTO_IP, IP_VS_SO_GET_DAEMON, daemons, &length) == 0;

    if (fd >= 0)
        close(fd);
    return !known || daemons[0].state != 0 || daemons[1].state != 0;
}

/* The kernel prints an IPv4 address as one hexadecimal number. */
static bool balancer_parse_address(const char *text, struct gate_address *address)
{
    uint32_t ipv4 = htonl((uint32_t)strtoul(text, NULL, 16));

    *address = scan_address(true, &ipv4);
    return strchr(text, ':') == NULL || inet_pton(AF_INET6, text, address->bytes) == 1;
}

/* A line is "TCP CLIENT PORT VIP PORT SERVER PORT STATE ...". */
static void scan_take_balanced(struct scan *scan, const char *line)
{
    char client[INET6_ADDRSTRLEN], vip[INET6_ADDRSTRLEN], client_port[5], vip_port[5], state[16];
    struct tickle_connection connection = {.flags = TICKLE_BALANCED};

    if (sscanf(line, "TCP %45s %4s %45s %4s %*s %*s %15s", client, client_port, vip, vip_port, state) != 5 ||
        strcmp(state, "ESTABLISHED") != 0 || !balancer_parse_address(client, &connection.client) ||
        !balancer_parse_address(vip, &connection.vip))
        return;
    connection.client_port = (uint16_t)strtoul(client_port, NULL, 16);
    connection.vip_port = (uint16_t)strtoul(vip_port, NULL, 16);
    scan_add(scan, &connection);
}

/* Synchronized connections survive a takeover. */
static void scan_balanced(struct scan *scan)
{
    FILE *table = fopen("/proc/net/ip_vs_conn", "re");
    char line[512];

    if (table == NULL)
        return;
    if (!balancer_synchronizes())
        while (!scan->truncated && fgets(line, sizeof(line), table) != NULL)
            scan_take_balanced(scan, line);
    fclose(table);
}

struct hf_error *scan_connections(const struct lists *lists, struct scan_memory *memory,
                                  struct tickle_set *found, struct scan_gaps *gaps)
{
    struct scan scan = {.lists = lists, .found = found};
    int number = scan_sockets_if_changed(&scan, memory);

    gaps->nat_error = scan_translated(&scan);
    scan_balanced(&scan);
    gaps->truncated = scan.truncated;
    tickle_set_sort(found);
    return number == 0 ? NULL : hf_error_errno(number, "cannot list the TCP sockets");
}
