/* links.c - see links.h. */
#include "daemon/guardd/links.h"

#include <string.h>

#include "lib/clock.h"
#include "proto/lock/link.h"
#include "proto/conf/known_hosts.h"
#include "proto/conf/server_paths.h"
#include "proto/lock/config.h"
#include "lib/log.h"

/* Further frames in one loop iteration are batched and sent at its end. */
enum { SENDS_AT_ONCE = 4 };

#define NETWORKS_INTERVAL INT64_C(1000000000) /* between two readings of GUARD_NETWORKS */

enum { KEY_GRACE_MS = 30 * 1000 };

struct path {
    struct server *server;
    int index;
    char *address;                /* NULL: this slot is unused */
    struct link *link;            /* NULL: the address is a name that could not be resolved */
    int fd;                       /* what the loop watches; -1: nothing */
    uint32_t steady;              /* the events that it is watched for, while the link is up; else 0 */
    char why[GUARD_TEXT_MAX + 1]; /* why it is down */
};

struct server {
    struct links *links;
    unsigned index;
    struct paths choice;
    struct path paths[PATHS_MAX];
    bool reconnect;
    enum lock_fault notice; /* as the clients were told */
    unsigned sends;         /* in this turn */
};

struct links {
    struct loop *loop;
    const struct guard_config *config;
    links_handler *handler;
    void *context;
    struct tls_client *tls, *tls_before; /* handshakes may still use the one before */
    uint64_t seed;
    char *networks; /* the text of GUARD_NETWORKS that the paths follow */
    char *hosts;    /* the known hosts, for names that had no address at the start */
    int64_t networks_at;
    int64_t keys_by; /* CLOCK_BOOTTIME, ms: until then, arranged servers may still lack the key */
    struct server servers[GUARD_SERVERS_MAX];
};

static const char *links_name(const struct server *server)
{
    return server->links->config->servers[server->index].address;
}

static struct path *links_active(struct server *server)
{
    return server->choice.active == PATHS_NONE ? NULL : &server->paths[server->choice.active];
}

static void links_tell(const struct server *server, struct guard_event event)
{
    event.server = server->index;
    server->links->handler(server->links->context, event);
}

/* Strips the server's name, which the report already contains. */
static const char *links_shorten(const struct path *path, const char *why)
{
    char *name HF_CLEANUP(hf_freep) = hf_asprintf("lock server %s ", path->address);

    return strncmp(why, name, strlen(name)) == 0 ? why + strlen(name) : why;
}

static void links_step(void *context, uint32_t ready);

/* A new socket may reuse the old descriptor number, so always register it again until the link is up. */
static void links_watch(struct path *path)
{
    int fd = link_fd(path->link);
    uint32_t steady = link_is_up(path->link) ? link_events(path->link) : 0;

    if (steady != 0 && steady == path->steady)
        return;
    path->steady = steady;
    if (path->fd >= 0 && path->fd != fd)
        loop_unwatch(path->server->links->loop, path->fd);
    path->fd = fd;
    if (fd >= 0)
        loop_watch(path->server->links->loop, fd, link_events(path->link), links_step, path);
}

/* Steps the choice of a path, and carries out its actions. */
static void links_choose(struct server *server, enum paths_input input, int index)
{
    bool was_connected = server->choice.active != PATHS_NONE;
    struct paths_actions actions = paths_step(&server->choice, input, index, hf_boottime_ns());

    for (int i = 0; i < PATHS_MAX; i++) {
        if (actions.connect_at[i] == 0 || server->paths[i].link == NULL)
            continue;
        link_connect_at(server->paths[i].link, actions.connect_at[i]);
        links_watch(&server->paths[i]);
    }
    if (actions.down)
        links_tell(server,
                   (struct guard_event){.type = GUARD_ON_LINK_DOWN, .text = server->paths[index].why});
    if (actions.up && was_connected) {
        char *why HF_CLEANUP(hf_freep) =
            hf_asprintf("an answer is overdue; switching to %s", server->paths[index].address);

        links_tell(server, (struct guard_event){.type = GUARD_ON_LINK_WHY, .text = why});
    }
    if (actions.up) {
        server->reconnect = false;
        links_tell(server, (struct guard_event){.type = GUARD_ON_LINK_UP});
    }
    if (actions.ping)
        links_tell(server, (struct guard_event){.type = GUARD_ON_LINK_QUIET});
}

/* --- what happens on a path --- */

static void links_on_up(void *context)
{
    struct path *path = context;
    struct server *server = path->server;

    if (server->choice.health[path->index] == PATH_DOWN && server->choice.active != PATHS_NONE)
        hf_notice("lock server %s: path %s is up", links_name(server), path->address);
    path->why[0] = '\0';
    links_choose(server, PATHS_CONNECTED, path->index);
}

/* The nodes' own lock servers get the key only after all guards have begun to use them. */
static bool links_awaits_key(const struct path *path)
{
    const struct links *links = path->server->links;

    return links->config->is_arranged && link_fault(path->link) == LOCK_FAULT_KEY_REFUSED &&
           hf_boottime_ms() < links->keys_by;
}

static void links_on_failure(void *context, const char *why)
{
    struct path *path = context;
    struct server *server = path->server;

    guard_copy(path->why, sizeof(path->why), links_shorten(path, why));
    if (server->choice.health[path->index] != PATH_DOWN && paths_count(&server->choice) > 1 &&
        !links_awaits_key(path))
        hf_warn("lock server %s: path %s is down: %s", links_name(server), path->address, path->why);
    links_choose(server, PATHS_FAILED, path->index);
}

static void links_on_frame(void *context, const uint8_t *bytes, size_t length)
{
    const struct path *path = context;

    links_choose(path->server, PATHS_HEARD, path->index);
    links_tell(path->server,
               (struct guard_event){.type = GUARD_ON_LINK_FRAME, .bytes = bytes, .length = length});
}

/* A server that no path reaches is described by its first path, so that the reason does not alternate. */
static void links_explain(struct path *path)
{
    for (int i = 0; i < path->index; i++)
        if (path->server->paths[i].link != NULL)
            return;
    if (links_active(path->server) == NULL && path->server->choice.health[path->index] != PATH_UNTRIED &&
        !links_awaits_key(path))
        links_tell(path->server, (struct guard_event){.type = GUARD_ON_LINK_WHY,
                                                      .text = links_shorten(path, link_why(path->link))});
}

static void links_step(void *context, uint32_t ready)
{
    struct path *path = context;

    link_step(path->link, hf_boottime_ns(), ready);
    links_watch(path);
    links_explain(path);
}

/* --- frames --- */

static void links_flush(struct path *path)
{
    link_flush(path->link, hf_boottime_ns());
    links_watch(path);
}

void links_send(struct links *links, unsigned server, const uint8_t *bytes, size_t length)
{
    struct server *to = &links->servers[server];
    struct path *path = links_active(to);

    if (path == NULL)
        return;
    links_choose(to, PATHS_SENT, path->index);
    link_queue(path->link, hf_boottime_ns(), bytes, length);
    if (++to->sends <= SENDS_AT_ONCE || !link_is_up(path->link))
        links_flush(path);
}

void links_reconnect(struct links *links, unsigned server)
{
    links->servers[server].reconnect = true;
}

void links_suspect(struct links *links)
{
    for (unsigned i = 0; i < links->config->server_count; i++)
        links_choose(&links->servers[i], PATHS_SUSPECT, PATHS_NONE);
}

void links_set_lease(struct links *links, uint32_t lease_ms)
{
    for (unsigned i = 0; i < links->config->server_count; i++)
        links->servers[i].choice.lease = paths_new(lease_ms).lease;
}

static void links_reset(struct server *server)
{
    struct path *path = links_active(server);

    server->reconnect = false;
    if (path == NULL)
        return;
    link_reconnect(path->link, hf_boottime_ns());
    links_watch(path);
    links_choose(server, PATHS_RESET, path->index);
    links_explain(path);
}

/* --- which paths there are --- */

static struct hf_error *links_add(struct server *server, const char *address)
{
    static const struct link_handler handler = {
        .up = links_on_up, .down = links_on_failure, .failed = links_on_failure, .frame = links_on_frame};
    struct links *links = server->links;
    struct path *path = server->paths;
    struct link_config config = {.server = address,
                                 .server_name = links->config->servers[server->index].name,
                                 .seed = links->seed++,
                                 .handler = &handler};
    struct hf_error *error;
    char host[256], port[8];

    while (path->address != NULL)
        path++;
    *path = (struct path){
        .server = server, .index = (int)(path - server->paths), .address = hf_strdup(address), .fd = -1};
    config.context = path;
    links_choose(server, PATHS_ADDED, path->index);
    error = link_new(links->tls, &config, &path->link);
    if (error == NULL)
        return NULL;
    links_on_failure(path, "its name does not resolve");
    if (arbiter_address_parse(address, host, port) && host[0] != '\0')
        hf_error_free(HF_STEAL(error));
    return error;
}

static void links_remove(struct path *path)
{
    if (path->fd >= 0)
        loop_unwatch(path->server->links->loop, path->fd);
    link_free(HF_STEAL(path->link));
    hf_freep(&path->address);
    guard_copy(path->why, sizeof(path->why), "its address was removed from corosync.conf");
    links_choose(path->server, PATHS_REMOVED, path->index);
}

static bool links_has(const struct server *server, const char *address)
{
    for (int i = 0; i < PATHS_MAX; i++)
        if (server->paths[i].address != NULL && strcmp(server->paths[i].address, address) == 0)
            return true;
    return false;
}

/* Paths that stay keep their connections.  It is an error if none of the new paths is usable. */
static struct hf_error *links_set_paths(struct server *server)
{
    struct server_paths wanted HF_CLEANUP(server_paths_free) =
        server_paths_find(server->links->config, server->index, server->links->networks);
    struct hf_error *error = NULL;
    bool usable = false;

    for (unsigned i = 0; i < wanted.count; i++) {
        char *address HF_CLEANUP(hf_freep) = known_hosts_apply(server->links->hosts, wanted.addresses[i]);

        if (address != NULL && !server_paths_have(&wanted, address)) {
            free(wanted.addresses[i]);
            wanted.addresses[i] = HF_STEAL(address);
        }
    }
    for (int i = 0; i < PATHS_MAX; i++)
        if (server->paths[i].address != NULL && !server_paths_have(&wanted, server->paths[i].address))
            links_remove(&server->paths[i]);
    for (unsigned i = 0; i < wanted.count; i++) {
        if (links_has(server, wanted.addresses[i]))
            continue;
        hf_error_free(error);
        error = links_add(server, wanted.addresses[i]);
        usable = usable || error == NULL;
    }
    if (usable)
        hf_error_free(HF_STEAL(error));
    return error;
}

static bool links_lack_address(const struct links *links)
{
    for (unsigned i = 0; i < links->config->server_count; i++)
        for (int k = 0; k < PATHS_MAX; k++)
            if (links->servers[i].paths[k].address != NULL && links->servers[i].paths[k].link == NULL)
                return true;
    return false;
}

static void links_follow_networks(struct links *links, int64_t now)
{
    char *text HF_CLEANUP(hf_freep) = NULL, *hosts HF_CLEANUP(hf_freep) = NULL;

    if (now < links->networks_at || links->config->server_count == 0)
        return;
    links->networks_at = now + NETWORKS_INTERVAL;
    text = server_paths_read_networks();
    hosts = links_lack_address(links) ? known_hosts_read() : hf_strdup(links->hosts);
    if (strcmp(text, links->networks) == 0 && strcmp(hosts, links->hosts) == 0)
        return;
    free(links->hosts);
    links->hosts = HF_STEAL(hosts);
    free(links->networks);
    links->networks = HF_STEAL(text);
    for (unsigned i = 0; i < links->config->server_count; i++)
        hf_error_free(links_set_paths(&links->servers[i]));
}

/* Without a connection this uses the first path, like links_explain(). */
static struct guard_frame links_fault(const struct server *server)
{
    struct guard_frame frame = {.type = GUARD_LINK_FAULT, .link_fault.server = (uint8_t)server->index};
    int index = server->choice.active;

    for (int i = 0; i < PATHS_MAX && index == PATHS_NONE; i++)
        if (server->paths[i].link != NULL)
            index = i;
    if (index != PATHS_NONE)
        frame.link_fault.fault = (uint8_t)link_fault(server->paths[index].link);
    return frame;
}

static void links_describe_fault(const struct server *server, struct control *control, uint64_t client)
{
    struct guard_frame frame = links_fault(server);

    if (server->choice.active == PATHS_NONE || server->notice != LOCK_FAULT_UNREPORTED)
        control_reply(control, client, &frame);
}

/* Leaves out the faults of the connection, which the server's state covers. */
static enum lock_fault links_notice(enum lock_fault fault)
{
    return fault == LOCK_FAULT_OVERLOADED || fault == LOCK_FAULT_DISK ? fault : LOCK_FAULT_UNREPORTED;
}

static void links_log_notice(const struct server *server, enum lock_fault notice)
{
    bool is_over = notice == LOCK_FAULT_UNREPORTED;

    if ((is_over ? server->notice : notice) == LOCK_FAULT_DISK)
        hf_notice("lock server %s %s", links_name(server),
                  is_over ? "can write to its disk again" : "cannot write to its disk");
    else
        hf_notice("lock server %s is %soverloaded", links_name(server), is_over ? "no longer " : "");
}

void links_tell_notices(struct links *links, struct control *control)
{
    for (unsigned i = 0; i < links->config->server_count; i++) {
        struct server *server = &links->servers[i];
        const struct path *path = links_active(server);
        struct guard_frame frame;

        if (path != NULL && server->notice == links_notice(link_fault(path->link)))
            continue;
        frame = links_fault(server);
        if (server->notice == links_notice(frame.link_fault.fault))
            continue;
        if (path != NULL)
            links_log_notice(server, links_notice(frame.link_fault.fault));
        server->notice = links_notice(frame.link_fault.fault);
        control_tell(control, &frame);
    }
}

void links_describe(const struct links *links, struct control *control, uint64_t client)
{
    for (unsigned i = 0; i < links->config->server_count; i++) {
        const struct server *server = &links->servers[i];

        links_describe_fault(server, control, client);
        for (int k = 0; k < PATHS_MAX && paths_count(&server->choice) > 1; k++) {
            struct guard_frame frame = {.type = GUARD_PATH,
                                        .path = {.server = (uint8_t)i,
                                                 .up = server->choice.health[k] == PATH_UP,
                                                 .active = server->choice.active == k}};

            if (server->paths[k].address == NULL)
                continue;
            guard_copy(frame.path.address, sizeof(frame.path.address), server->paths[k].address);
            guard_copy(frame.path.reason, sizeof(frame.path.reason),
                       server->choice.health[k] == PATH_UNTRIED ? "not yet connected" : server->paths[k].why);
            control_reply(control, client, &frame);
        }
    }
}

/* --- time --- */

static int64_t links_due(const struct server *server)
{
    int64_t due = server->reconnect || server->sends > SENDS_AT_ONCE ? 0 : paths_deadline(&server->choice);

    for (int i = 0; i < PATHS_MAX; i++)
        if (server->paths[i].link != NULL && link_deadline(server->paths[i].link) < due)
            due = link_deadline(server->paths[i].link);
    return due;
}

/* The guard ticks at least once a second, so reading the networks needs no deadline. */
int64_t links_deadline(const struct links *links)
{
    int64_t deadline = INT64_MAX;

    for (unsigned i = 0; i < links->config->server_count; i++) {
        int64_t due = links_due(&links->servers[i]);

        deadline = due < deadline ? due : deadline;
    }
    return deadline;
}

void links_tick(struct links *links, int64_t now)
{
    links_follow_networks(links, now);
    for (unsigned i = 0; i < links->config->server_count; i++) {
        struct server *server = &links->servers[i];
        bool queued = server->sends > SENDS_AT_ONCE;

        server->sends = 0;
        if (queued && links_active(server) != NULL)
            links_flush(links_active(server));
        if (server->reconnect)
            links_reset(server);
        if (now >= paths_deadline(&server->choice))
            links_choose(server, PATHS_TICK, PATHS_NONE);
        for (int k = 0; k < PATHS_MAX; k++)
            if (server->paths[k].link != NULL && now >= link_deadline(server->paths[k].link))
                links_step(&server->paths[k], 0);
    }
}

/* --- keys, start and end --- */

static struct hf_error *links_read_keys(const struct guard_config *config, struct tls_client **tls)
{
    const struct tls_client_config keys = {.cluster = config->cluster,
                                           .node = config->node,
                                           .key_file = config->key,
                                           .certificate = config->certificate,
                                           .private_key = config->private_key,
                                           .ca = config->ca};

    return tls_client_new(&keys, tls);
}

struct hf_error *links_check_keys(const struct guard_config *config)
{
    struct tls_client *tls = NULL;
    struct hf_error *error = config->server_count > 0 ? links_read_keys(config, &tls) : NULL;

    tls_client_free(tls);
    return error;
}

void links_reload_keys(struct links *links)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;
    struct tls_client *tls;

    if (links->config->server_count == 0)
        return;
    error = links_read_keys(links->config, &tls);
    if (error != NULL) {
        hf_error_log("the old keys stay in use: %s", hf_error_text(error));
        return;
    }
    for (unsigned i = 0; i < links->config->server_count; i++)
        for (int k = 0; k < PATHS_MAX; k++)
            if (links->servers[i].paths[k].link != NULL)
                link_set_tls(links->servers[i].paths[k].link, tls);
    tls_client_free(links->tls_before);
    links->tls_before = links->tls;
    links->tls = tls;
    hf_notice("reloaded the keys; new connections will use them");
}

struct hf_error *links_new(struct loop *loop, const struct guard_config *config, uint64_t seed,
                           links_handler *handler, void *context, struct links **result)
{
    struct links *links = *result = hf_calloc(1, sizeof(*links));
    struct hf_error *error = NULL;

    *links = (struct links){.loop = loop,
                            .config = config,
                            .handler = handler,
                            .context = context,
                            .seed = seed,
                            .hosts = hf_strdup(""),
                            .networks = server_paths_read_networks()};
    if (config->server_count > 0)
        error = links_read_keys(config, &links->tls);
    links->keys_by = hf_boottime_ms() + KEY_GRACE_MS;
    for (unsigned i = 0; i < config->server_count && error == NULL; i++) {
        links->servers[i] =
            (struct server){.links = links, .index = i, .choice = paths_new(config->lease_ms)};
        error = links_set_paths(&links->servers[i]);
    }
    return error;
}

void links_free(struct links *links)
{
    if (links == NULL)
        return;
    for (unsigned i = 0; i < GUARD_SERVERS_MAX; i++) {
        for (int k = 0; k < PATHS_MAX; k++) {
            link_free(links->servers[i].paths[k].link);
            free(links->servers[i].paths[k].address);
        }
    }
    tls_client_free(links->tls);
    tls_client_free(links->tls_before);
    free(links->networks);
    free(links->hosts);
    free(links);
}
