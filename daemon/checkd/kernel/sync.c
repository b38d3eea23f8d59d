/* sync.c - see sync.h. */
#include "daemon/checkd/kernel/sync.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/ip_vs.h>
#include <net/if.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/kernel/addresses.h"
#include "daemon/checkd/kernel/connections.h"
#include "daemon/checkd/kernel/sync_bootstrap.h"
#include "daemon/checkd/kernel/netlink_blocking.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/fnv.h"
#include "lib/log.h"

#define GROUP 0xe0000051U /* 224.0.0.81, the multicast group of the kernel's sync daemons */

enum {
    NOTES_PORT = CONNECTIONS_PORT - 1,
    ROLES = IP_VS_STATE_MASTER | IP_VS_STATE_BACKUP,
    LINE_MOST = 256,
    READ_MS = 5, /* time slice for reading the connection list */
    REST_MS = 5,
    AGAIN_MS = 1000,
    TELL_REFUSALS = 3,
};

/* What the list of connections is read for. */
enum reading { READ_NOTHING, READ_TO_TELL, READ_TO_COUNT };

struct sync {
    qb_loop_t *loop;
    struct sysctls *settings;
    const struct table *table;
    struct addresses *addresses;
    qb_loop_timer_handle timer;
    void (*ready)(void *context);
    void *context;

    /* Configuration from the statements. */
    struct address_group reached;
    struct address_group servers; /* to detect that this machine is also a real server */
    const char *why_not;          /* why synchronization is off, or NULL */
    char wanted[INTERFACE_TEXT];  /* an interface or SYNC_AUTO */

    struct sync_daemon now; /* state is a bit mask of the running daemons */
    unsigned refusals;      /* consecutive refusals by the kernel */
    int64_t again_at;       /* when to retry after a refusal, ms; INT64_MAX: never */

    int64_t here_at;
    uint64_t self;
    struct sync_bootstrap bootstrap;
    int notes; /* a socket; -1: none */

    int list;
    enum reading reading;
    uint32_t connections;
    size_t have;
    char bytes[LINE_MOST * 16];
    struct connection_message message;

    bool marks;   /* a service has only a mark, so its addresses are unknown */
    bool ends;    /* there is no service any more */
    bool nowhere; /* no interface has the network of a service */
    bool addresses_known, was_ready;
};

static void arm(struct sync *sync);

/* --- where the addresses are --- */

static bool is_between(const struct endpoint *at, const struct address_range *range)
{
    return at->family == range->first.family &&
           memcmp(at->address, range->first.address, sizeof(at->address)) >= 0 &&
           memcmp(at->address, range->last.address, sizeof(at->address)) <= 0;
}

/* Ignores the loopback interface, where real servers keep the service's address. */
static bool is_here(const struct sync *sync, const struct address_range *range)
{
    size_t count;
    const struct address *list = addresses_list(sync->addresses, &count);

    for (size_t i = 0; i < count; i++)
        if (list[i].interface != LOOPBACK_INTERFACE && is_between(&list[i].at, range))
            return true;
    return false;
}

static bool has_here(const struct sync *sync, const struct endpoint *address)
{
    struct address_range range = {.first = *address, .last = *address};

    return is_here(sync, &range);
}

static bool in_network(const struct address *network, const struct endpoint *at)
{
    unsigned whole = network->prefix / 8, rest = network->prefix % 8;
    unsigned mask = 0xff00U >> rest & 0xffU;

    return network->at.family == at->family && memcmp(network->at.address, at->address, whole) == 0 &&
           (rest == 0 || ((network->at.address[whole] ^ at->address[whole]) & mask) == 0);
}

/* The interface that has the network of the first service's address. */
static bool find_interface(const struct sync *sync, char name[INTERFACE_TEXT])
{
    size_t count;
    const struct address *list = addresses_list(sync->addresses, &count);

    if (strcmp(sync->wanted, SYNC_AUTO) != 0) {
        memcpy(name, sync->wanted, INTERFACE_TEXT);
        return true;
    }
    for (size_t i = 0; i < sync->reached.count; i++)
        for (size_t k = 0; k < count; k++)
            if (list[k].interface != LOOPBACK_INTERFACE && in_network(&list[k], &sync->reached.at[i].first) &&
                !is_between(&list[k].at, &sync->reached.at[i]))
                return if_indextoname((unsigned)list[k].interface, name) != NULL;
    return false;
}

static uint32_t wanted_roles(const struct sync *sync)
{
    uint32_t roles = sync->marks ? ROLES : 0;

    if (sync->why_not != NULL || sync->ends)
        return 0;
    for (size_t i = 0; i < sync->reached.count; i++)
        roles |= is_here(sync, &sync->reached.at[i]) ? IP_VS_STATE_MASTER : IP_VS_STATE_BACKUP;
    return roles;
}

/* --- the kernel's daemons --- */

static void take_daemon(void *context, const struct nlmsghdr *answer)
{
    struct sync_daemon *now = context, found;

    if (!message_take_daemon(answer, &found))
        return;
    found.state |= now->state;
    *now = found;
}

/* Starts or stops a daemon.  It is not an error if the daemon is already in that state. */
static void set_daemon(struct sync *sync, struct netlink_blocking *netlink, uint32_t role, bool runs,
                       const struct sync_daemon *as)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct sync_daemon daemon = *as;
    int error;

    daemon.state = role;
    message_daemon(&request, netlink->family, netlink->sequence, runs, &daemon);
    error = netlink_blocking_say(netlink, &request, NULL, NULL);
    /* The first refusals are not logged.  They are expected while a service that is about to be removed has
     * servers of another address family. */
    if (error != 0 && error != (runs ? EEXIST : ESRCH) && ++sync->refusals == TELL_REFUSALS)
        hf_warn("the kernel cannot %s connections over %s: %s; retrying",
                role == IP_VS_STATE_MASTER ? "send" : "receive", daemon.interface, strerror(error));
    if (error != 0 && error != (runs ? EEXIST : ESRCH))
        return;
    if (runs)
        sync->now.state |= role;
    else
        sync->now.state &= ~role;
}

static void want_setting(struct sync *sync, const char *name, const char *value)
{
    struct hf_error *error = sysctls_want(sync->settings, name, value);

    if (error != NULL)
        hf_warn("%s", hf_error_text(error));
    hf_error_free(error);
}

/* A director that is also a real server must not forward the packets that another director sent to it. */
static bool is_server(const struct sync *sync)
{
    for (size_t i = 0; i < sync->servers.count; i++)
        if (has_here(sync, &sync->servers.at[i].first))
            return true;
    return false;
}

/* Each connection is synchronized at once, and every 30 seconds while it has traffic.  With the kernel's
 * default of once in 50 packets, quiet connections would expire on the other directors. */
static void set_kernel(struct sync *sync, uint32_t roles)
{
    want_setting(sync, "net/ipv4/vs/backup_only",
                 roles == IP_VS_STATE_BACKUP && is_server(sync) ? "1" : NULL);
    want_setting(sync, "net/ipv4/vs/sync_threshold", roles == 0 ? NULL : "0 0");
    want_setting(sync, "net/ipv4/vs/sync_refresh_period", roles == 0 ? NULL : "30");
}

static void open_notes(struct sync *sync, const char *interface);

static void follow(struct sync *sync)
{
    struct sync_daemon wanted = {.state = wanted_roles(sync), .id = sync->now.id};
    struct netlink_blocking netlink;
    struct hf_error *error;
    bool other;

    sync->nowhere = wanted.state != 0 && !find_interface(sync, wanted.interface);
    if (sync->nowhere)
        wanted.state = 0;
    other = strcmp(wanted.interface, sync->now.interface) != 0 && wanted.state != 0;
    sync->again_at = INT64_MAX;
    if (wanted.state == sync->now.state && !other)
        return;
    error = netlink_blocking_open(&netlink);
    if (error != NULL) {
        hf_error_free(error);
        return;
    }
    if (sync->now.state == 0)
        sync_bootstrap_begin(&sync->bootstrap, false, hf_monotonic_ms());
    set_kernel(sync, wanted.state);
    /* Start the new role before stopping the old one.  If the interface changed, restart both daemons. */
    for (uint32_t role = IP_VS_STATE_MASTER; role <= IP_VS_STATE_BACKUP; role <<= 1) {
        if (other && (sync->now.state & role) != 0)
            set_daemon(sync, &netlink, role, false, &sync->now);
        if ((wanted.state & role) != 0 && (sync->now.state & role) == 0)
            set_daemon(sync, &netlink, role, true, &wanted);
    }
    for (uint32_t role = IP_VS_STATE_MASTER; role <= IP_VS_STATE_BACKUP; role <<= 1)
        if ((wanted.state & role) == 0 && (sync->now.state & role) != 0)
            set_daemon(sync, &netlink, role, false, &sync->now);
    netlink_blocking_close(&netlink);
    if (other)
        open_notes(sync, wanted.interface);
    if (wanted.state != 0)
        memcpy(sync->now.interface, wanted.interface, INTERFACE_TEXT);
    if (sync->now.state != wanted.state) {
        sync->again_at = hf_monotonic_ms() + AGAIN_MS;
        return;
    }
    sync->refusals = 0;
    hf_notice("connection sync: this director %s", sync->now.state == ROLES ? "sends and receives"
                                                   : sync->now.state == IP_VS_STATE_MASTER ? "only sends"
                                                   : sync->now.state == 0 ? "neither sends nor receives"
                                                                          : "only receives");
}

/* --- notes --- */

static void send_to(struct sync *sync, uint16_t port, const void *bytes, size_t length)
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(GROUP)};

    if (sync->notes >= 0)
        (void)!sendto(sync->notes, bytes, length, MSG_DONTWAIT | MSG_NOSIGNAL, (struct sockaddr *)&to,
                      sizeof(to));
}

static void say(struct sync *sync, enum note_kind kind, uint32_t connections)
{
    struct note note = {kind, (uint8_t)sync->now.id, connections, sync->self};
    uint8_t bytes[NOTE_BYTES];

    note_write(&note, bytes);
    send_to(sync, NOTES_PORT, bytes, sizeof(bytes));
}

static void begin_reading(struct sync *sync, enum reading reading);

static int32_t on_note(int32_t fd, int32_t events, void *context)
{
    struct sync *sync = context;
    uint8_t bytes[NOTE_BYTES];
    struct note note;
    ssize_t got = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT);

    if (got < 0 || !note_read(bytes, (size_t)got, &note) || note.id != sync->now.id ||
        note.from == sync->self)
        return 0;
    if (note.kind == NOTE_ASK && (sync->now.state & IP_VS_STATE_MASTER) != 0)
        begin_reading(sync, READ_TO_TELL);
    sync_bootstrap_hear(&sync->bootstrap, &note, hf_monotonic_ms());
    arm(sync);
    return 0;
}

static void close_notes(struct sync *sync)
{
    if (sync->notes < 0)
        return;
    qb_loop_poll_del(sync->loop, sync->notes);
    close(sync->notes);
    sync->notes = -1;
}

static void open_notes(struct sync *sync, const char *interface)
{
    struct sockaddr_in at = {
        .sin_family = AF_INET, .sin_port = htons(NOTES_PORT), .sin_addr.s_addr = htonl(GROUP)};
    struct ip_mreqn group = {.imr_multiaddr.s_addr = htonl(GROUP),
                             .imr_ifindex = (int)if_nametoindex(interface)};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), yes = 1, no = 0;

    close_notes(sync);
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) != 0 ||
        bind(fd, (struct sockaddr *)&at, sizeof(at)) != 0 ||
        setsockopt(fd, IPPROTO_IP, IP_ADD_MEMBERSHIP, &group, sizeof(group)) != 0 ||
        setsockopt(fd, IPPROTO_IP, IP_MULTICAST_IF, &group, sizeof(group)) != 0 ||
        setsockopt(fd, IPPROTO_IP, IP_MULTICAST_LOOP, &no, sizeof(no)) != 0) {
        hf_warn("cannot communicate with other directors over %s: %s", interface, strerror(errno));
        if (fd >= 0)
            close(fd);
        return;
    }
    sync->notes = fd;
    qb_loop_poll_add(sync->loop, QB_LOOP_MED, fd, POLLIN, sync, on_note);
}

/* --- the list of connections --- */

static void send_message(struct sync *sync)
{
    if (sync->message.count > 0)
        send_to(sync, CONNECTIONS_PORT, sync->message.bytes, sync->message.length);
    sync->message.length = sync->message.count = 0;
}

/* A director sends the connections to its own addresses.  A learning director counts all the others. */
static void take_line(struct sync *sync, char *line)
{
    struct connection connection;
    bool tells = sync->reading == READ_TO_TELL;

    if (!connection_parse(line, &connection) ||
        (connection.protocol != IPPROTO_IP && has_here(sync, &connection.service) != tells))
        return;
    sync->connections += !connection.persistent;
    if (!tells)
        return;
    if (!connection_add(&sync->message, (uint8_t)sync->now.id, &connection, sync->table)) {
        send_message(sync);
        connection_add(&sync->message, (uint8_t)sync->now.id, &connection, sync->table);
    }
}

static void end_reading(struct sync *sync)
{
    enum reading reading = sync->reading;

    close(sync->list);
    sync->reading = READ_NOTHING;
    if (reading == READ_TO_TELL) {
        send_message(sync);
        say(sync, NOTE_TOLD, sync->connections);
        hf_notice("sent %u connections to another director", sync->connections);
        return;
    }
    sync_bootstrap_counted(&sync->bootstrap, sync->connections, hf_monotonic_ms());
    if (sync->bootstrap.knows)
        hf_notice("this director has all %u connections of the other directors", sync->connections);
}

/* The list may have a million lines: it is read in pieces. */
static void read_on(struct sync *sync)
{
    int64_t end = hf_monotonic_ms() + READ_MS;

    while (hf_monotonic_ms() < end) {
        ssize_t got = read(sync->list, sync->bytes + sync->have, sizeof(sync->bytes) - 1 - sync->have);
        char *line = sync->bytes, *next;

        if (got <= 0) {
            end_reading(sync);
            return;
        }
        sync->have += (size_t)got;
        sync->bytes[sync->have] = '\0';
        while ((next = strchr(line, '\n')) != NULL) {
            *next = '\0';
            take_line(sync, line);
            line = next + 1;
        }
        sync->have = strlen(line);
        memmove(sync->bytes, line, sync->have);
        if (sync->have > LINE_MOST)
            sync->have = 0; /* the kernel never writes such a long line */
    }
}

static void begin_reading(struct sync *sync, enum reading reading)
{
    if (sync->reading != READ_NOTHING)
        return;
    sync->list = open("/proc/net/ip_vs_conn", O_RDONLY | O_CLOEXEC);
    if (sync->list < 0)
        return;
    sync->reading = reading;
    sync->have = sync->connections = 0;
}

/* --- time --- */

static void on_time(void *context)
{
    struct sync *sync = context;
    int64_t now = hf_monotonic_ms();
    bool knew = sync->bootstrap.knows;
    struct sync_bootstrap_update update = {0};

    sync->timer = 0;
    if (sync->again_at <= now)
        follow(sync);
    if (sync->now.state != 0)
        update = sync_bootstrap_step(&sync->bootstrap, now);
    if (update.ask)
        say(sync, NOTE_ASK, 0);
    if (update.count)
        begin_reading(sync, READ_TO_COUNT);
    if (!knew && sync->bootstrap.late)
        hf_warn("this director lacks %u connections of the other directors",
                sync_bootstrap_lacks(&sync->bootstrap));
    if ((sync->now.state & IP_VS_STATE_MASTER) != 0 && sync->here_at <= now) {
        say(sync, NOTE_HERE, 0);
        sync->here_at = now + HERE_MS;
        if (sync->now.state == IP_VS_STATE_MASTER)
            sync->bootstrap.heard = now; /* no other director is expected to send */
    }
    if (sync->reading != READ_NOTHING)
        read_on(sync);
    arm(sync);
}

/* The owner of the address already has the connections. */
bool sync_is_ready(const struct sync *sync)
{
    return sync->now.state == 0 || (sync->now.state & IP_VS_STATE_MASTER) != 0 || sync->bootstrap.knows;
}

static void arm(struct sync *sync)
{
    bool is_ready = sync_is_ready(sync);
    int64_t now = hf_monotonic_ms(),
            due = sync->now.state == 0 ? INT64_MAX : sync_bootstrap_deadline(&sync->bootstrap);

    if ((sync->now.state & IP_VS_STATE_MASTER) != 0 && sync->here_at < due)
        due = sync->here_at;
    if (sync->reading != READ_NOTHING && now + REST_MS < due)
        due = now + REST_MS;
    if (sync->again_at < due)
        due = sync->again_at;
    qb_loop_timer_del(sync->loop, sync->timer);
    sync->timer = 0;
    if (due < INT64_MAX)
        qb_loop_timer_add(sync->loop, QB_LOOP_MED, (uint64_t)(due > now ? due - now : 1) * 1000000, sync,
                          on_time, &sync->timer);
    if (is_ready == sync->was_ready)
        return;
    sync->was_ready = is_ready;
    sync->ready(sync->context);
}

/* --- services --- */

static void on_addresses(void *context)
{
    struct sync *sync = context;

    sync->addresses_known = true;
    follow(sync);
    arm(sync);
}

struct hf_error *sync_check(const struct service *const *services, size_t count)
{
    const struct service *first = NULL;

    for (size_t i = 0; i < count; i++) {
        if (strcmp(services[i]->sync, SYNC_AUTO) == 0 || strcmp(services[i]->sync, SYNC_NONE) == 0)
            continue;
        if (first != NULL && strcmp(first->sync, services[i]->sync) != 0)
            return hf_error_new(
                HF_REFUSED,
                "one service has 'sync %s' and another 'sync %s'; all services must use one interface",
                first->sync, services[i]->sync);
        first = services[i];
    }
    return NULL;
}

static void add_ranges(struct address_group *to, const struct address_range *ranges, size_t count)
{
    hf_grow(&to->at, &to->capacity, to->count + count, sizeof(*to->at));
    if (count > 0)
        memcpy(to->at + to->count, ranges, count * sizeof(*ranges));
    to->count += count;
}

static bool is_mixed(const struct service *service)
{
    for (size_t i = 0; i < service->count; i++)
        if (service->servers[i].at.family != service->key.at.family)
            return true;
    return false;
}

static void take_service(struct sync *sync, const struct service *service)
{
    add_ranges(&sync->reached, service->ranges.at, service->ranges.count);
    sync->marks = sync->marks || service->ranges.count == 0;
    if (strcmp(service->sync, SYNC_AUTO) != 0)
        memcpy(sync->wanted, service->sync, sizeof(sync->wanted));
    for (size_t i = 0; i < service->count; i++) {
        const struct real_server *server = &service->servers[i];

        if (server->forward != FORWARD_NAT)
            add_ranges(&sync->servers, &(struct address_range){.first = server->at, .last = server->at}, 1);
    }
}

/* Derives a sync id that is equal on all directors of these services and unlikely to match another
 * cluster's. */
static uint32_t id_of(const struct address_group *reached)
{
    const struct endpoint *least = NULL;
    uint32_t hash = HF_FNV32_START;

    for (size_t i = 0; i < reached->count; i++)
        if (least == NULL || memcmp(&reached->at[i].first, least, sizeof(*least)) < 0)
            least = &reached->at[i].first;
    if (least != NULL)
        hash = hf_fnv32(hash, least->address, sizeof(least->address));
    return hash % 255 + 1;
}

/* Adopts sync daemons that are already running, in which case this director has missed no connections. */
static void find_daemons(struct sync *sync)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct sync_daemon found = {0};
    struct netlink_blocking netlink;
    struct hf_error *error = netlink_blocking_open(&netlink);

    if (error == NULL) {
        message_ask_daemons(&request, netlink.family, netlink.sequence);
        netlink_blocking_say(&netlink, &request, take_daemon, &found);
        netlink_blocking_close(&netlink);
    }
    hf_error_free(error);
    if (found.state != 0 && found.id != sync->now.id) { /* they are not for these services */
        sync->now.state = found.state;
        memcpy(sync->now.interface, "", 1);
        return;
    }
    if (found.state != 0) {
        sync->now = found;
        open_notes(sync, found.interface);
    }
    sync_bootstrap_begin(&sync->bootstrap, found.state != 0, hf_monotonic_ms());
}

void sync_serve(struct sync *sync, const struct service *const *services, size_t count)
{
    uint32_t before = sync->now.id;

    sync->reached.count = sync->servers.count = 0;
    sync->marks = false;
    sync->why_not = NULL;
    sync->ends = count == 0;
    memcpy(sync->wanted, SYNC_AUTO, sizeof(SYNC_AUTO));
    for (size_t i = 0; i < count; i++) {
        if (strcmp(services[i]->sync, SYNC_NONE) != 0)
            take_service(sync, services[i]);
        if (is_mixed(services[i]))
            sync->why_not =
                "not supported by the kernel while a service has servers of another address family";
    }
    if (sync->why_not == NULL && sync->reached.count == 0 && !sync->marks)
        sync->why_not = "no service uses sync";
    if (count > 0)
        sync->now.id = id_of(&sync->reached);
    if (before == 0 && count > 0)
        find_daemons(sync);
    else if (before != sync->now.id)
        memcpy(sync->now.interface, "", 1); /* forces a restart with the new id */
    if (sync->addresses_known || sync->why_not != NULL || sync->ends)
        follow(sync);
    arm(sync);
}

/* --- status --- */

void sync_status(const struct sync *sync, struct hf_buf *out)
{
    const char *state = sync->now.state == 0   ? "off"
                        : !sync_is_ready(sync) ? "learning"
                        : sync->bootstrap.late ? "incomplete"
                                               : "complete";

    hf_buf_printf(out, "<sync state='%s' tells='%s' hears='%s' interface='%s' lacks='%u' reason='", state,
                  (sync->now.state & IP_VS_STATE_MASTER) != 0 ? "true" : "false",
                  (sync->now.state & IP_VS_STATE_BACKUP) != 0 ? "true" : "false", sync->now.interface,
                  sync_bootstrap_lacks(&sync->bootstrap));
    hf_buf_xml(out, sync->why_not != NULL ? sync->why_not
                    : sync->nowhere       ? "no interface is on the network of a service; "
                                            "hint: add 'sync INTERFACE'"
                                          : "");
    hf_buf_puts(out, "'/>");
}

/* --- creation and cleanup --- */

struct hf_error *sync_new(qb_loop_t *loop, struct sysctls *settings, const struct table *table,
                          void (*ready)(void *context), void *context, struct sync **result)
{
    struct sync *sync = hf_calloc(1, sizeof(*sync));
    struct hf_error *error;

    *sync = (struct sync){.loop = loop,
                          .settings = settings,
                          .table = table,
                          .ready = ready,
                          .context = context,
                          .was_ready = true,
                          .again_at = INT64_MAX,
                          .notes = -1};
    if (getrandom(&sync->self, sizeof(sync->self), 0) != sizeof(sync->self))
        sync->self = (uint64_t)hf_monotonic_ms();
    sync_bootstrap_begin(&sync->bootstrap, false, hf_monotonic_ms());
    error = addresses_new(loop, on_addresses, sync, &sync->addresses);
    if (error != NULL)
        free(HF_STEAL(sync));
    *result = sync;
    return error;
}

void sync_free(struct sync *sync)
{
    if (sync == NULL)
        return;
    qb_loop_timer_del(sync->loop, sync->timer);
    if (sync->reading != READ_NOTHING)
        close(sync->list);
    close_notes(sync);
    addresses_free(sync->addresses);
    address_group_free(&sync->reached);
    address_group_free(&sync->servers);
    free(sync);
}
