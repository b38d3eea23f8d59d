/* links.c - see links.h. */
#include "daemon/guardd/links.h"

#include <string.h>

#include "daemon/guardd/link.h"
#include "lib/log.h"

/* Further frames of one turn of the loop share packets, and leave at its end. */
enum { SENDS_AT_ONCE = 4 };

struct server {
    struct links *links;
    unsigned index;
    struct link *link;
    int fd;          /* what the loop watches; -1: nothing */
    uint32_t steady; /* the events that it is watched for, while the link is up; else 0 */
    bool reconnect;
    unsigned sends; /* in this turn */
};

struct links {
    struct loop *loop;
    const struct guard_config *config;
    links_handler *handler;
    void *context;
    struct tls_client *tls, *tls_before; /* handshakes may still use the one before */
    struct server servers[GUARD_SERVERS_MAX];
};

static void links_tell(const struct server *server, struct guard_event event)
{
    event.server = server->index;
    server->links->handler(server->links->context, event);
}

/* Without the server's name, which a report has already. */
static void links_tell_why(const struct server *server, enum guard_input type, const char *why)
{
    char *name HF_CLEANUP(hf_freep) =
        hf_asprintf("lock server %s ", server->links->config->servers[server->index].address);

    if (strncmp(why, name, strlen(name)) == 0)
        why += strlen(name);
    links_tell(server, (struct guard_event){.type = type, .text = why});
}

static void links_on_up(void *context)
{
    links_tell(context, (struct guard_event){.type = GUARD_ON_LINK_UP});
}

static void links_on_down(void *context, const char *why)
{
    links_tell_why(context, GUARD_ON_LINK_DOWN, why);
}

static void links_on_frame(void *context, const uint8_t *bytes, size_t length)
{
    links_tell(context, (struct guard_event){.type = GUARD_ON_LINK_FRAME, .bytes = bytes, .length = length});
}

static void links_step(void *context, uint32_t ready);

/* A new socket may have got the old one's number: until the link is up it is watched anew in any case. */
static void links_watch(struct server *server)
{
    int fd = link_fd(server->link);
    uint32_t steady = link_is_up(server->link) ? link_events(server->link) : 0;

    if (steady != 0 && steady == server->steady)
        return;
    server->steady = steady;
    if (server->fd >= 0 && server->fd != fd)
        loop_unwatch(server->links->loop, server->fd);
    server->fd = fd;
    if (fd >= 0)
        loop_watch(server->links->loop, fd, link_events(server->link), links_step, server);
}

static void links_step(void *context, uint32_t ready)
{
    struct server *server = context;

    link_step(server->link, loop_now(), ready);
    if (server->reconnect)
        link_reconnect(server->link, loop_now());
    server->reconnect = false;
    links_watch(server);
    if (!link_is_up(server->link))
        links_tell_why(server, GUARD_ON_LINK_WHY, link_why(server->link));
}

static void links_flush(struct server *server)
{
    link_flush(server->link, loop_now());
    links_watch(server);
}

void links_send(struct links *links, unsigned server, const uint8_t *bytes, size_t length)
{
    struct server *to = &links->servers[server];

    link_queue(to->link, loop_now(), bytes, length);
    if (++to->sends <= SENDS_AT_ONCE || !link_is_up(to->link))
        links_flush(to);
}

void links_reconnect(struct links *links, unsigned server)
{
    links->servers[server].reconnect = true;
}

static int64_t links_due(const struct server *server)
{
    return server->reconnect || server->sends > SENDS_AT_ONCE ? 0 : link_deadline(server->link);
}

int64_t links_deadline(const struct links *links)
{
    int64_t deadline = INT64_MAX;

    for (unsigned i = 0; i < links->config->server_count; i++)
        if (links_due(&links->servers[i]) < deadline)
            deadline = links_due(&links->servers[i]);
    return deadline;
}

void links_tick(struct links *links, int64_t now)
{
    for (unsigned i = 0; i < links->config->server_count; i++) {
        struct server *server = &links->servers[i];
        bool queued = server->sends > SENDS_AT_ONCE;

        server->sends = 0;
        if (queued)
            links_flush(server);
        if (now >= links_due(server))
            links_step(server, 0);
    }
}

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
        link_set_tls(links->servers[i].link, tls);
    tls_client_free(links->tls_before);
    links->tls_before = links->tls;
    links->tls = tls;
    hf_notice("keys read anew, for the connections to come");
}

struct hf_error *links_new(struct loop *loop, const struct guard_config *config, uint64_t seed,
                           links_handler *handler, void *context, struct links **result)
{
    static const struct link_handler of_link = {
        .up = links_on_up, .down = links_on_down, .frame = links_on_frame};
    struct links *links = *result = hf_calloc(1, sizeof(*links));
    struct hf_error *error = NULL;

    *links = (struct links){.loop = loop, .config = config, .handler = handler, .context = context};
    if (config->server_count > 0)
        error = links_read_keys(config, &links->tls);
    for (unsigned i = 0; i < config->server_count && error == NULL; i++) {
        struct server *server = &links->servers[i];
        const struct link_config link = {.server = config->servers[i].address,
                                         .server_name = config->servers[i].name,
                                         .seed = seed + i,
                                         .handler = &of_link,
                                         .context = server};

        *server = (struct server){.links = links, .index = i, .fd = -1};
        error = link_new(links->tls, &link, &server->link);
    }
    return error;
}

void links_free(struct links *links)
{
    if (links == NULL)
        return;
    for (unsigned i = 0; i < GUARD_SERVERS_MAX; i++)
        link_free(links->servers[i].link);
    tls_client_free(links->tls);
    tls_client_free(links->tls_before);
    free(links);
}
