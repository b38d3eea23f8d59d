/* checks_world.c - simulates thousands of real servers and the kernel's IPVS for tests/bench/checks.
 *
 *     checks_world SOCKET COUNT PORT
 *
 * Each server listens on its own address, starting at 127.1.0.1.  SOCKET answers the netlink requests that
 * checks_preload.c redirects, using daemon/checkd/kernel/table.h.  Each command on stdin gets one line in
 * reply:
 *
 *     watch MS   resets the measurements; each server should be checked once every MS
 *     kill I     closes the listener of server I
 *     have       prints the number of servers in the table that get clients
 *     report     prints a JSON object:
 *                  checks     the number of checks
 *                  late_ms    the longest time between two checks of a server, minus MS
 *                  quiet_ms   the longest time without any check
 *                  out_ms     for each killed server, the time until it got no more clients */
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/kernel/message.h"
#include "lib/alloc.h"

enum {
    FAMILY = 30,
    PART = 16 * 1024, /* bytes of a dump per packet */
    PACKET_MOST = 1024 * 1024,
    ROOM = 64 * 1024 * 1024,
    PER_NETWORK = 250,
    IPVS_VERSION = 0x010201,
};

/* The tag of an epoll event.  The lower half identifies the server or connection. */
#define TAG(kind, number) ((uint64_t)(kind) << 32 | (uint32_t)(number))
enum { TAG_ORDERS, TAG_KERNEL, TAG_CHECKER, TAG_SERVER, TAG_CONNECTION };

struct server {
    int listener;
    int64_t checked, killed, out; /* ms; 0: not yet */
};

static struct {
    int epoll, kernel, port;
    int count;
    struct server *servers;
    struct table table;
    int64_t interval, late, quiet, last;
    uint64_t checks;
} world;

static int64_t now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static void need(bool good, const char *what)
{
    if (good)
        return;
    perror(what);
    exit(1);
}

static void watch(int fd, uint64_t tag)
{
    struct epoll_event event = {.events = EPOLLIN, .data.u64 = tag};

    need(epoll_ctl(world.epoll, EPOLL_CTL_ADD, fd, &event) == 0, "epoll");
}

/* --- servers --- */

static void open_server(int number)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons((uint16_t)world.port)};
    int one = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    at.sin_addr.s_addr =
        htonl(0x7f010000U + (uint32_t)(number / PER_NETWORK * 256 + number % PER_NETWORK + 1));
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    need(fd >= 0 && bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0 && listen(fd, 16) == 0, "a server");
    world.servers[number].listener = fd;
    watch(fd, TAG(TAG_SERVER, number));
}

static void on_client(int number)
{
    struct server *server = &world.servers[number];
    int fd = accept4(server->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    int64_t now = now_ms();

    if (fd < 0)
        return;
    watch(fd, TAG(TAG_CONNECTION, fd));
    world.checks++;
    if (world.last != 0 && now - world.last > world.quiet)
        world.quiet = now - world.last;
    world.last = now;
    if (server->checked != 0 && now - server->checked - world.interval > world.late)
        world.late = now - server->checked - world.interval;
    server->checked = now;
}

/* --- the kernel --- */

static void put(struct hf_buf *out, uint16_t type, const void *value, uint16_t length)
{
    const struct nlattr header = {.nla_len = (uint16_t)(NLA_HDRLEN + length), .nla_type = type};

    hf_buf_add(out, &header, sizeof(header));
    hf_buf_add(out, value, length);
    hf_buf_add(out, "\0\0\0", (size_t)NLA_ALIGN(length) - length);
}

static void say(int fd, const struct nlmsghdr *asked, uint16_t type, uint8_t command,
                const struct hf_buf *body)
{
    const struct nlmsghdr header = {.nlmsg_len = (uint32_t)(NLMSG_HDRLEN + GENL_HDRLEN + body->length),
                                    .nlmsg_type = type,
                                    .nlmsg_seq = asked->nlmsg_seq,
                                    .nlmsg_pid = asked->nlmsg_pid};
    const struct genlmsghdr generic = {.cmd = command, .version = 1};
    struct hf_buf out = {0};

    hf_buf_add(&out, &header, sizeof(header));
    hf_buf_add(&out, &generic, sizeof(generic));
    hf_buf_add(&out, body->data, body->length);
    need(send(fd, out.data, out.length, MSG_NOSIGNAL) >= 0, "an answer");
    hf_buf_free(&out);
}

static void say_end(int fd, const struct nlmsghdr *asked, uint16_t type, int error)
{
    struct {
        struct nlmsghdr header;
        struct nlmsgerr error;
    } end = {{sizeof(end), type, type == NLMSG_DONE ? NLM_F_MULTI : 0, asked->nlmsg_seq, asked->nlmsg_pid},
             {-error, *asked}};

    send(fd, &end, sizeof(end), MSG_NOSIGNAL);
}

/* Answers the request for the family id and version of IPVS. */
static void tell_family(int fd, const struct nlmsghdr *asked)
{
    const uint16_t family = FAMILY;
    const uint32_t version = 1, none = 0, attributes = IPVS_CMD_ATTR_MAX;
    struct hf_buf body = {0};

    put(&body, CTRL_ATTR_FAMILY_NAME, IPVS_GENL_NAME, sizeof(IPVS_GENL_NAME));
    put(&body, CTRL_ATTR_FAMILY_ID, &family, sizeof(family));
    put(&body, CTRL_ATTR_VERSION, &version, sizeof(version));
    put(&body, CTRL_ATTR_HDRSIZE, &none, sizeof(none));
    put(&body, CTRL_ATTR_MAXATTR, &attributes, sizeof(attributes));
    say(fd, asked, GENL_ID_CTRL, CTRL_CMD_NEWFAMILY, &body);
    hf_buf_free(&body);
}

static void tell_info(int fd, const struct nlmsghdr *asked)
{
    const uint32_t version = IPVS_VERSION, size = 4096;
    struct hf_buf body = {0};

    put(&body, IPVS_INFO_ATTR_VERSION, &version, sizeof(version));
    put(&body, IPVS_INFO_ATTR_CONN_TAB_SIZE, &size, sizeof(size));
    say(fd, asked, FAMILY, IPVS_CMD_SET_INFO, &body);
    hf_buf_free(&body);
}

/* A dump entry has the same format as the request that creates the entry. */
static void dump_one(int fd, struct hf_buf *part, const struct nlmsghdr *asked,
                     const struct table_service *service, const struct table_server *server)
{
    size_t at = part->length;
    struct nlmsghdr *header;

    message_change(part, FAMILY, asked->nlmsg_seq, server == NULL ? TABLE_ADD_SERVICE : TABLE_ADD_SERVER,
                   service, server);
    header = (struct nlmsghdr *)(part->data + at);
    header->nlmsg_flags = NLM_F_MULTI;
    header->nlmsg_pid = asked->nlmsg_pid;
    if (part->length < PART)
        return;
    need(send(fd, part->data, part->length, MSG_NOSIGNAL) >= 0, "a dump");
    hf_buf_reset(part);
}

static void dump(int fd, const struct nlmsghdr *asked, uint8_t command)
{
    struct table wanted = {0};
    struct hf_buf part = {0};
    const struct table_service *of = message_take_service(asked, &wanted);

    if (command == IPVS_CMD_GET_SERVICE)
        for (size_t i = 0; i < world.table.count; i++)
            dump_one(fd, &part, asked, &world.table.services[i], NULL);
    of = command == IPVS_CMD_GET_DEST && of != NULL ? table_find(&world.table, &of->key) : NULL;
    for (size_t i = 0; of != NULL && i < of->count; i++)
        dump_one(fd, &part, asked, of, &of->servers[i]);
    if (part.length > 0)
        need(send(fd, part.data, part.length, MSG_NOSIGNAL) >= 0, "a dump");
    hf_buf_free(&part);
    table_clear(&wanted);
    say_end(fd, asked, NLMSG_DONE, 0);
}

/* Records when a killed server stops getting clients. */
static void note(const struct endpoint *at, uint32_t weight)
{
    int number = ((at->address[2] * PER_NETWORK) + at->address[3]) - 1;

    if (at->address[0] != 127 || number < 0 || number >= world.count || weight > 0)
        return;
    if (world.servers[number].killed != 0 && world.servers[number].out == 0)
        world.servers[number].out = now_ms();
}

static int change(const struct nlmsghdr *asked, uint8_t command)
{
    struct table wanted = {0};
    struct table_service *service = message_take_service(asked, &wanted);
    struct table_service *is = service == NULL ? NULL : table_find(&world.table, &service->key);
    struct table_server *server = NULL;
    int error = 0;

    if (service != NULL && command >= IPVS_CMD_NEW_DEST) {
        server = message_take_server(asked, service);
        if (server == NULL || is == NULL)
            error = server == NULL ? EINVAL : ESRCH;
        else if ((table_find_server(is, &server->at) != NULL) == (command == IPVS_CMD_NEW_DEST))
            error = command == IPVS_CMD_NEW_DEST ? EEXIST : ENOENT;
    } else if (service == NULL || (is != NULL) == (command == IPVS_CMD_NEW_SERVICE)) {
        error = service == NULL ? EINVAL : is != NULL ? EEXIST : ESRCH;
    }
    if (error == 0 && server != NULL) {
        note(&server->at, command == IPVS_CMD_DEL_DEST ? 0 : server->weight);
        table_apply(&world.table, TABLE_ADD_SERVER + command - IPVS_CMD_NEW_DEST, service, server);
    } else if (error == 0) {
        table_apply(&world.table, TABLE_ADD_SERVICE + command - IPVS_CMD_NEW_SERVICE, service, NULL);
    }
    table_clear(&wanted);
    return error;
}

static void serve(int fd, const struct nlmsghdr *asked)
{
    uint8_t command = ((const struct genlmsghdr *)nlmsg_data(asked))->cmd;
    int error = 0;

    if (asked->nlmsg_type == GENL_ID_CTRL)
        tell_family(fd, asked);
    else if (command >= IPVS_CMD_NEW_SERVICE && command <= IPVS_CMD_DEL_DEST &&
             command != IPVS_CMD_GET_SERVICE)
        error = change(asked, command);
    else if (command == IPVS_CMD_GET_INFO)
        tell_info(fd, asked);
    if ((asked->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP)
        dump(fd, asked, command);
    else if (error != 0 || (asked->nlmsg_flags & NLM_F_ACK) != 0)
        say_end(fd, asked, NLMSG_ERROR, error);
}

static void on_checker(int fd)
{
    static char packet[PACKET_MOST] __attribute__((aligned(NLMSG_ALIGNTO)));
    ssize_t got = recv(fd, packet, sizeof(packet), 0);
    int left = (int)got;

    if (got <= 0)
        close(fd);
    for (struct nlmsghdr *at = (struct nlmsghdr *)packet; got > 0 && nlmsg_ok(at, left);
         at = nlmsg_next(at, &left))
        serve(fd, at);
}

static void admit_checker(void)
{
    int fd = accept4(world.kernel, NULL, NULL, SOCK_CLOEXEC), room = ROOM;

    need(fd >= 0, "a checker");
    setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof(room));
    watch(fd, TAG(TAG_CHECKER, fd));
}

static void open_kernel(const char *path)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};

    snprintf(at.sun_path, sizeof(at.sun_path), "%s", path);
    world.kernel = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    need(bind(world.kernel, (struct sockaddr *)&at, sizeof(at)) == 0 && listen(world.kernel, 16) == 0, path);
    watch(world.kernel, TAG(TAG_KERNEL, 0));
}

/* --- commands --- */

static void forget(int64_t interval)
{
    world.interval = interval;
    world.late = world.quiet = world.last = 0;
    world.checks = 0;
    for (int i = 0; i < world.count; i++)
        world.servers[i].checked = world.servers[i].killed = world.servers[i].out = 0;
}

static void report(void)
{
    const char *separator = "";

    printf("{\"checks\": %llu, \"late_ms\": %lld, \"quiet_ms\": %lld, \"out_ms\": [",
           (unsigned long long)world.checks, (long long)world.late, (long long)world.quiet);
    for (int i = 0; i < world.count; i++) {
        if (world.servers[i].out == 0)
            continue;
        printf("%s%lld", separator, (long long)(world.servers[i].out - world.servers[i].killed));
        separator = ", ";
    }
    printf("]}\n");
}

static void count_servers(void)
{
    size_t count = 0;

    for (size_t i = 0; i < world.table.count; i++)
        for (size_t k = 0; k < world.table.services[i].count; k++)
            count += world.table.services[i].servers[k].weight > 0;
    printf("%zu\n", count);
}

static void obey(void)
{
    char line[128] = "";
    ssize_t got = read(STDIN_FILENO, line, sizeof(line) - 1);
    long number;

    if (got <= 0)
        exit(0);
    number = strtol(line + strcspn(line, " \n"), NULL, 10);
    if (strncmp(line, "watch", 5) == 0) {
        forget(number);
        puts("ok");
    } else if (strncmp(line, "kill", 4) == 0 && number >= 0 && number < world.count) {
        close(world.servers[number].listener);
        world.servers[number].killed = now_ms();
        puts("ok");
    } else if (strncmp(line, "have", 4) == 0) {
        count_servers();
    } else {
        report();
    }
    fflush(stdout);
}

/* Closes a connection once the checker has closed its end. */
static void on_connection(int fd)
{
    char bytes[256];

    if (recv(fd, bytes, sizeof(bytes), 0) <= 0)
        close(fd);
}

int main(int argc, char **argv)
{
    struct epoll_event events[256];

    if (argc != 4) {
        fprintf(stderr, "usage: checks_world SOCKET COUNT PORT\n");
        return 2;
    }
    world.epoll = epoll_create1(EPOLL_CLOEXEC);
    world.count = (int)strtol(argv[2], NULL, 10);
    world.port = (int)strtol(argv[3], NULL, 10);
    world.servers = hf_calloc((size_t)world.count, sizeof(*world.servers));
    for (int i = 0; i < world.count; i++)
        open_server(i);
    open_kernel(argv[1]);
    watch(STDIN_FILENO, TAG(TAG_ORDERS, 0));
    puts("ready");
    fflush(stdout);
    for (;;) {
        int count = epoll_wait(world.epoll, events, HF_ARRAY_LENGTH(events), -1);

        for (int i = 0; i < count; i++) {
            int number = (int)(uint32_t)events[i].data.u64;

            switch (events[i].data.u64 >> 32) {
            case TAG_SERVER:
                on_client(number);
                break;
            case TAG_CONNECTION:
                on_connection(number);
                break;
            case TAG_CHECKER:
                on_checker(number);
                break;
            case TAG_KERNEL:
                admit_checker();
                break;
            default:
                obey();
            }
        }
    }
}
