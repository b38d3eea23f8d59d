/* standin.c - a stand-in for the kernel's IPVS table, for lab machines whose kernel has none.
 *
 * It is linked with preload.c and runs inside the program that it is preloaded into.  It stores the netlink
 * attributes of services and real servers as they were sent, and returns them in dumps.  It shares no code
 * with the program under test.  It forwards no traffic, so all counters are zero. */
#include "tests/ipvs/preload.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { FAMILY = 0x77, ATTRIBUTES_MAX = 512, PACKET_MAX = 256 * 1024 };

struct attributes {
    size_t length;
    char bytes[ATTRIBUTES_MAX];
};

/* What identifies a service or a real server.  Fields that a request leaves out are zero. */
struct key {
    char family[2], protocol[2], address[16], port[2], mark[4];
};

/* A service or a real server. */
struct entry {
    struct entry *next;
    struct entry *servers; /* of a service */
    struct key key;
    struct attributes attributes;
};

struct request {
    int fd; /* where the replies go */
    struct nlmsghdr header;
    uint8_t command;
    const char *body;
    size_t length;
};

enum change { CHANGE_ADD, CHANGE_SET, CHANGE_DELETE };

static struct entry *services;
static int kernel_end[PRELOAD_DESCRIPTORS]; /* the other end of each of the program's sockets */

/* --- netlink attributes --- */

/* Copies the value of an attribute, padded with zeros, and returns how many bytes it copied. */
static size_t get(const char *from, size_t length, int type, void *value, size_t size)
{
    struct nlattr header;

    memset(value, 0, size);
    for (size_t at = 0; at + NLA_HDRLEN <= length; at += NLA_ALIGN(header.nla_len)) {
        memcpy(&header, from + at, sizeof(header));
        if (header.nla_len < NLA_HDRLEN || at + header.nla_len > length)
            break;
        if ((header.nla_type & NLA_TYPE_MASK) == type) {
            size_t found = header.nla_len - NLA_HDRLEN;

            found = found < size ? found : size;
            memcpy(value, from + at + NLA_HDRLEN, found);
            return found;
        }
    }
    return 0;
}

static bool get_nested(const struct request *request, int type, struct attributes *nested)
{
    nested->length = NLA_ALIGN(get(request->body, request->length, type, nested->bytes, ATTRIBUTES_MAX));
    return nested->length > 0;
}

static void put(struct attributes *to, uint16_t type, const void *value, size_t length)
{
    const struct nlattr header = {.nla_len = (uint16_t)(NLA_HDRLEN + length), .nla_type = type};
    size_t size = NLA_ALIGN(header.nla_len);

    if (to->length + size > sizeof(to->bytes))
        abort();
    memset(to->bytes + to->length, 0, size);
    memcpy(to->bytes + to->length, &header, sizeof(header));
    memcpy(to->bytes + to->length + NLA_HDRLEN, value, length);
    to->length += size;
}

static void put_u32(struct attributes *to, uint16_t type, uint32_t value)
{
    put(to, type, &value, sizeof(value));
}

/* --- replies --- */

static void reply(const struct request *request, uint16_t type, uint16_t flags, const void *body, size_t size)
{
    const struct nlmsghdr header = {.nlmsg_len = (uint32_t)NLMSG_LENGTH(size),
                                    .nlmsg_type = type,
                                    .nlmsg_flags = flags,
                                    .nlmsg_seq = request->header.nlmsg_seq,
                                    .nlmsg_pid = request->header.nlmsg_pid};
    char packet[NLMSG_HDRLEN + GENL_HDRLEN + ATTRIBUTES_MAX];

    memcpy(packet, &header, sizeof(header));
    memcpy(packet + NLMSG_HDRLEN, body, size);
    if (write(request->fd, packet, header.nlmsg_len) < 0)
        perror("IPVS stand-in: cannot reply");
}

static void reply_attributes(const struct request *request, uint16_t flags, uint8_t command,
                             const struct attributes *attributes)
{
    const struct genlmsghdr header = {.cmd = command, .version = 1};
    char body[GENL_HDRLEN + ATTRIBUTES_MAX];

    memcpy(body, &header, sizeof(header));
    memcpy(body + GENL_HDRLEN, attributes->bytes, attributes->length);
    reply(request, request->header.nlmsg_type, flags, body, GENL_HDRLEN + attributes->length);
}

static int reply_family(const struct request *request)
{
    const uint16_t family = FAMILY;
    struct attributes answer = {0};
    char name[GENL_NAMSIZ + 1] = "";

    get(request->body, request->length, CTRL_ATTR_FAMILY_NAME, name, GENL_NAMSIZ);
    if (strcmp(name, IPVS_GENL_NAME) != 0)
        return ENOENT;
    put(&answer, CTRL_ATTR_FAMILY_NAME, IPVS_GENL_NAME, sizeof(IPVS_GENL_NAME));
    put(&answer, CTRL_ATTR_FAMILY_ID, &family, sizeof(family));
    put_u32(&answer, CTRL_ATTR_VERSION, 1);
    put_u32(&answer, CTRL_ATTR_HDRSIZE, 0);
    put_u32(&answer, CTRL_ATTR_MAXATTR, IPVS_CMD_ATTR_MAX);
    reply_attributes(request, 0, CTRL_CMD_NEWFAMILY, &answer);
    return 0;
}

static void reply_info(const struct request *request)
{
    struct attributes answer = {0};

    put_u32(&answer, IPVS_INFO_ATTR_VERSION, IP_VS_VERSION_CODE);
    put_u32(&answer, IPVS_INFO_ATTR_CONN_TAB_SIZE, 4096);
    reply_attributes(request, 0, IPVS_CMD_SET_INFO, &answer);
}

static void reply_timeouts(const struct request *request)
{
    struct attributes answer = {0};

    put_u32(&answer, IPVS_CMD_ATTR_TIMEOUT_TCP, 300);
    put_u32(&answer, IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, 300);
    put_u32(&answer, IPVS_CMD_ATTR_TIMEOUT_UDP, 300);
    reply_attributes(request, 0, IPVS_CMD_SET_CONFIG, &answer);
}

static void reply_service(const struct request *request, const struct entry *service)
{
    struct attributes nested = service->attributes, answer = {0};

    put(&nested, IPVS_SVC_ATTR_STATS, "", 0);
    put(&answer, IPVS_CMD_ATTR_SERVICE, nested.bytes, nested.length);
    reply_attributes(request, NLM_F_MULTI, IPVS_CMD_NEW_SERVICE, &answer);
}

static void reply_server(const struct request *request, const struct entry *server)
{
    struct attributes nested = server->attributes, answer = {0};

    put_u32(&nested, IPVS_DEST_ATTR_ACTIVE_CONNS, 0);
    put_u32(&nested, IPVS_DEST_ATTR_INACT_CONNS, 0);
    put_u32(&nested, IPVS_DEST_ATTR_PERSIST_CONNS, 0);
    put(&answer, IPVS_CMD_ATTR_DEST, nested.bytes, nested.length);
    reply_attributes(request, NLM_F_MULTI, IPVS_CMD_NEW_DEST, &answer);
}

/* --- the table --- */

static bool parse_service(const struct request *request, struct entry *service)
{
    const struct attributes *given = &service->attributes;
    struct key *key = &service->key;

    if (!get_nested(request, IPVS_CMD_ATTR_SERVICE, &service->attributes))
        return false;
    get(given->bytes, given->length, IPVS_SVC_ATTR_AF, key->family, sizeof(key->family));
    get(given->bytes, given->length, IPVS_SVC_ATTR_PROTOCOL, key->protocol, sizeof(key->protocol));
    get(given->bytes, given->length, IPVS_SVC_ATTR_ADDR, key->address, sizeof(key->address));
    get(given->bytes, given->length, IPVS_SVC_ATTR_PORT, key->port, sizeof(key->port));
    get(given->bytes, given->length, IPVS_SVC_ATTR_FWMARK, key->mark, sizeof(key->mark));
    return true;
}

static bool parse_server(const struct request *request, struct entry *server)
{
    const struct attributes *given = &server->attributes;
    struct key *key = &server->key;

    if (!get_nested(request, IPVS_CMD_ATTR_DEST, &server->attributes))
        return false;
    get(given->bytes, given->length, IPVS_DEST_ATTR_ADDR, key->address, sizeof(key->address));
    get(given->bytes, given->length, IPVS_DEST_ATTR_PORT, key->port, sizeof(key->port));
    return true;
}

/* Returns the link that points to the entry with this key, or else the link at the end of the list. */
static struct entry **find(struct entry **list, const struct key *key)
{
    while (*list != NULL && memcmp(&(*list)->key, key, sizeof(*key)) != 0)
        list = &(*list)->next;
    return list;
}

static struct entry *requested_service(const struct request *request)
{
    struct entry wanted = {0};

    return parse_service(request, &wanted) ? *find(&services, &wanted.key) : NULL;
}

static void delete_entry(struct entry **link)
{
    struct entry *entry = *link;

    while (entry->servers != NULL)
        delete_entry(&entry->servers);
    *link = entry->next;
    free(entry);
}

/* Returns 0 or an errno value, which is `missing' if there is no entry to set or delete. */
static int change_entry(struct entry **list, enum change change, const struct entry *wanted, int missing)
{
    struct entry **link = find(list, &wanted->key);

    if (change == CHANGE_ADD) {
        if (*link != NULL)
            return EEXIST;
        *link = malloc(sizeof(**link));
        if (*link == NULL)
            return ENOMEM;
        **link = *wanted;
    } else if (*link == NULL) {
        return missing;
    } else if (change == CHANGE_SET) {
        (*link)->attributes = wanted->attributes;
    } else {
        delete_entry(link);
    }
    return 0;
}

static int change_service(const struct request *request, enum change change)
{
    struct entry wanted = {0};

    return parse_service(request, &wanted) ? change_entry(&services, change, &wanted, ESRCH) : EINVAL;
}

static int change_server(const struct request *request, enum change change)
{
    struct entry *service = requested_service(request), wanted = {0};

    if (service == NULL)
        return ESRCH;
    return parse_server(request, &wanted) ? change_entry(&service->servers, change, &wanted, ENOENT) : EINVAL;
}

/* --- requests --- */

static void dump_services(const struct request *request)
{
    const struct entry *only = requested_service(request);

    for (const struct entry *service = services; service != NULL; service = service->next)
        if (only == NULL || only == service)
            reply_service(request, service);
}

static void dump_servers(const struct request *request)
{
    const struct entry *service = requested_service(request);

    if (service == NULL)
        return;
    for (const struct entry *server = service->servers; server != NULL; server = server->next)
        reply_server(request, server);
}

/* Returns 0 or an errno value. */
static int execute(const struct request *request)
{
    switch (request->command) {
    case IPVS_CMD_NEW_SERVICE:
        return change_service(request, CHANGE_ADD);
    case IPVS_CMD_SET_SERVICE:
        return change_service(request, CHANGE_SET);
    case IPVS_CMD_DEL_SERVICE:
        return change_service(request, CHANGE_DELETE);
    case IPVS_CMD_NEW_DEST:
        return change_server(request, CHANGE_ADD);
    case IPVS_CMD_SET_DEST:
        return change_server(request, CHANGE_SET);
    case IPVS_CMD_DEL_DEST:
        return change_server(request, CHANGE_DELETE);
    case IPVS_CMD_GET_SERVICE:
        dump_services(request);
        return 0;
    case IPVS_CMD_GET_DEST:
        dump_servers(request);
        return 0;
    case IPVS_CMD_GET_INFO:
        reply_info(request);
        return 0;
    case IPVS_CMD_GET_CONFIG:
        reply_timeouts(request);
        return 0;
    case IPVS_CMD_FLUSH:
        while (services != NULL)
            delete_entry(&services);
        return 0;
    default:
        /* Requests about timeouts, counters and the synchronization daemon succeed without effect. */
        return 0;
    }
}

static void serve(const struct request *request)
{
    int error = request->header.nlmsg_type == GENL_ID_CTRL ? reply_family(request) : execute(request);
    const struct nlmsgerr result = {.error = -error, .msg = request->header};

    if (error == 0 && (request->header.nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP)
        reply(request, NLMSG_DONE, NLM_F_MULTI, &error, sizeof(error));
    else if (error != 0 || (request->header.nlmsg_flags & NLM_F_ACK) != 0)
        reply(request, NLMSG_ERROR, 0, &result, sizeof(result));
}

/* --- preload.h --- */

int preload_connect(int flags)
{
    const int size = PRELOAD_BUFFER;
    int pair[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | flags, 0, pair) != 0)
        return -1;
    if (pair[0] >= PRELOAD_DESCRIPTORS)
        abort();
    setsockopt(pair[1], SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
    kernel_end[pair[0]] = pair[1];
    return pair[0];
}

void preload_sent(int fd)
{
    static char packet[PACKET_MAX];
    const size_t headers = NLMSG_HDRLEN + GENL_HDRLEN;
    struct request request = {.fd = kernel_end[fd]};
    ssize_t got = recv(request.fd, packet, sizeof(packet), MSG_DONTWAIT);
    size_t length = got > 0 ? (size_t)got : 0;

    for (size_t at = 0; at + headers <= length; at += NLMSG_ALIGN(request.header.nlmsg_len)) {
        struct genlmsghdr generic;

        memcpy(&request.header, packet + at, sizeof(request.header));
        if (request.header.nlmsg_len < headers || at + request.header.nlmsg_len > length)
            break;
        memcpy(&generic, packet + at + NLMSG_HDRLEN, sizeof(generic));
        request.command = generic.cmd;
        request.body = packet + at + headers;
        request.length = request.header.nlmsg_len - headers;
        serve(&request);
    }
}

void preload_closing(int fd)
{
    close(kernel_end[fd]);
}
