/* notifications.c - see notifications.h. */
#include "daemon/checkd/notifications.h"

#include <ifaddrs.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/cluster.h"
#include "daemon/checkd/tasks.h"
#include "lib/balancer.h"
#include "lib/buf.h"
#include "lib/log.h"

struct notifications {
    struct tasks *tasks;
    struct cluster *cluster;
};

/* The context of the pool listener. */
struct telling {
    struct notifications *news;
    const char *resource;
    const char *service; /* its name */
    enum { UNKNOWN, OTHERS, OURS } clients;
};

/* --- which director reports --- */

static bool is_in(const struct sockaddr *address, const struct address_range *range)
{
    bool six = range->first.family == AF_INET6;
    size_t length = six ? 16 : 4;
    const void *bytes;

    if (address == NULL || address->sa_family != range->first.family)
        return false;
    bytes = six ? (const void *)&((const struct sockaddr_in6 *)address)->sin6_addr
                : (const void *)&((const struct sockaddr_in *)address)->sin_addr;
    return memcmp(bytes, range->first.address, length) >= 0 &&
           memcmp(bytes, range->last.address, length) <= 0;
}

/* Every director checks the servers, but only the owner of the address reports changes.  A firewall mark
 * service has no address, so all directors report and the cluster ignores duplicates. */
static bool is_ours(const struct service *service)
{
    struct ifaddrs *addresses;
    bool found = false;

    if (service->ranges.count == 0 || getifaddrs(&addresses) != 0)
        return true;
    for (const struct ifaddrs *at = addresses; at != NULL; at = at->ifa_next)
        for (size_t i = 0; i < service->ranges.count && !found; i++)
            found = is_in(at->ifa_addr, &service->ranges.at[i]);
    freeifaddrs(addresses);
    return found;
}

static bool has_clients(struct telling *telling, const struct service *service)
{
    if (telling->clients == UNKNOWN)
        telling->clients = is_ours(service) ? OURS : OTHERS;
    return telling->clients == OURS;
}

/* --- commands --- */

static void run_command(const struct telling *telling, const struct notify *notify, const char *server,
                        const char *state, const char *reason)
{
    HF_CLEANUP(hf_freep) char *all = hf_asprintf("exec >/dev/null\n%s", notify->command);
    char *argv[] = {(char *)"sh", (char *)"-c", all, NULL};
    const char *path = getenv("PATH");
    char *environment[] = {
        hf_asprintf("PATH=%s", path == NULL ? "/usr/sbin:/usr/bin:/sbin:/bin" : path),
        hf_asprintf("IPVS_RESOURCE=%s", telling->resource),
        hf_asprintf("IPVS_SERVICE=%s", telling->service),
        hf_asprintf("IPVS_SERVER=%s", server),
        hf_asprintf("IPVS_STATE=%s", state),
        hf_asprintf("IPVS_REASON=%s", reason),
        NULL,
    };

    tasks_add(telling->news->tasks, &(struct task_spec){.name = telling->resource,
                                                        .path = "/bin/sh",
                                                        .argv = argv,
                                                        .environment = environment,
                                                        .unprivileged = true,
                                                        .user = notify->user});
    for (size_t i = 0; environment[i] != NULL; i++)
        free(environment[i]);
}

/* --- servers and services --- */

/* A server that comes up for the first time is only logged. */
static void tell_server(struct telling *telling, const struct pool *pool, const struct member *member,
                        bool first)
{
    bool up = member->state == SERVER_UP, down = member->state == SERVER_DOWN;
    const char *reason = up ? "" : member_reason(member);
    const char *state = server_state_name(member->state);
    const struct notify *notify =
        member->server->notify[up].command != NULL ? &member->server->notify[up] : &pool->service->notify[up];
    char address[ENDPOINT_TEXT];
    HF_CLEANUP(hf_freep) char *what = NULL;

    endpoint_text(&member->server->at, address);
    what = hf_asprintf("server %s", address);
    hf_log(down ? LOG_WARNING : LOG_NOTICE, "%s: %s is %s%s%s", telling->resource, what, state,
           *reason == '\0' ? "" : ": ", reason);
    if (first && up)
        return;
    if (notify->command != NULL && (up || down))
        run_command(telling, notify, address, state, reason);
    if (has_clients(telling, pool->service))
        cluster_tell(telling->news->cluster, telling->resource, what, state, up, reason);
}

static void tell_service(struct telling *telling, const struct pool *pool, bool first)
{
    bool good = pool->mode == POOL_QUORATE;
    const char *text = pool_mode_text(pool->mode), *state = pool_mode_name(pool->mode);
    const struct notify *notify = &pool->service->quorum[good];
    HF_CLEANUP(hf_freep) char *what = hf_asprintf("service %s", telling->service);

    hf_log(good ? LOG_NOTICE : LOG_WARNING, "%s: %s", telling->resource, text);
    if (notify->command != NULL)
        run_command(telling, notify, "", state, text);
    if (!(first && good) && has_clients(telling, pool->service))
        cluster_tell(telling->news->cluster, telling->resource, what, state, good, text);
}

static void on_change(void *context, const struct pool *pool, const struct member *member, bool first)
{
    if (member != NULL)
        tell_server(context, pool, member, first);
    else
        tell_service(context, pool, first);
}

/* --- attributes --- */

/* The kernel keeps closed connections for a while, so only active ones count.  UDP has no close, so all its
 * entries count. */
static bool is_idle(const struct service *service, const struct table_server *server)
{
    bool closes = service->ranges.count > 0 && service->ranges.at[0].protocol != IPPROTO_UDP;

    return server == NULL || (closes ? server->load.active : server->connections) == 0;
}

/* Reports the servers that are draining or in maintenance and have no connections left. */
static void tell_idle(struct telling *telling, const struct pool *pool, const struct table_service *is)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", HF_BALANCER_IDLE, telling->resource);
    struct hf_buf idle = {0};
    bool ordered = false;

    for (size_t i = 0; i < pool->service->count; i++) {
        const struct member *member = &pool->members[i];
        char address[ENDPOINT_TEXT];

        if (member->state != SERVER_DRAINING && member->state != SERVER_MAINTENANCE)
            continue;
        ordered = true;
        if (is == NULL || is->read <= member->idle || /* the count may miss the last client */
            !is_idle(pool->service, table_find_server(is, &member->server->at)))
            continue;
        endpoint_text(&member->server->at, address);
        hf_buf_printf(&idle, "%s%s", idle.length > 0 ? " " : "", address);
    }
    cluster_set(telling->news->cluster, name,
                ordered && has_clients(telling, pool->service) ? hf_buf_text(&idle) : NULL, true);
    hf_buf_free(&idle);
}

void notifications_tell(struct notifications *news, const char *resource, const char *service,
                        struct pool *pool, const struct table_service *is, bool ready)
{
    struct telling telling = {news, resource, service, UNKNOWN};

    pool_news(pool, on_change, &telling);
    tell_idle(&telling, pool, is);
    if (pool->service->attribute != NULL && pool->mode != POOL_BEGINS)
        cluster_set(news->cluster, pool->service->attribute, pool_is_quorate(pool) && ready ? "1" : "0",
                    false);
}

void notifications_change(struct notifications *news, const struct service *before,
                          const struct service *after)
{
    if (before->attribute != NULL &&
        (after->attribute == NULL || strcmp(before->attribute, after->attribute) != 0))
        cluster_set(news->cluster, before->attribute, NULL, false);
}

void notifications_end(struct notifications *news, const char *resource, const struct pool *pool)
{
    HF_CLEANUP(hf_freep) char *idle = hf_asprintf("%s%s", HF_BALANCER_IDLE, resource);

    cluster_set(news->cluster, idle, NULL, true);
    if (pool->service->attribute != NULL)
        cluster_set(news->cluster, pool->service->attribute, NULL, false);
}

void notifications_repeat(struct notifications *news)
{
    cluster_repeat(news->cluster);
}

bool notifications_are_under_way(const struct notifications *news)
{
    return tasks_are_running(news->tasks);
}

struct notifications *notifications_new(qb_loop_t *loop)
{
    struct notifications *news = hf_calloc(1, sizeof(*news));

    news->tasks = tasks_new(loop);
    news->cluster = cluster_new(loop, news->tasks);
    return news;
}

void notifications_free(struct notifications *news)
{
    if (news == NULL)
        return;
    cluster_free(news->cluster);
    tasks_free(news->tasks);
    free(news);
}
