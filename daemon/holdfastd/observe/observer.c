/* observer.c - see observer.h. */
#include "daemon/holdfastd/observe/observer.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/cib/databases.h"
#include "daemon/cib/query.h"
#include "daemon/cib/replica.h"
#include "daemon/holdfastd/observe/backends.h"
#include "daemon/holdfastd/observe/collector.h"
#include "daemon/holdfastd/observe/daemons.h"
#include "daemon/holdfastd/observe/links.h"
#include "daemon/holdfastd/observe/mounts.h"
#include "daemon/holdfastd/observe/path_watch.h"
#include "daemon/holdfastd/observe/proxy_watch.h"
#include "daemon/holdfastd/observe/vip_probe.h"
#include "daemon/holdfastd/observe/watchers.h"
#include "daemon/holdfastd/timer.h"
#include "lib/clock.h"
#include "lib/worker.h"
#include "proto/checkd/client.h"
#include "proto/database.h"
#include "proto/facts/facts.h"
#include "proto/facts/guard.h"
#include "proto/facts/watch.h"
#include "proto/guard/client.h"

enum { TICK_MS = 1000, WATCHES_PER_TICK = 200, PATH_TICKS = 2, NO_PATH_TICKS = 60, STUCK_TICKS = 10 };

static const struct collector_task machine_task = {HF_LIBEXECDIR "/holdfast-facts", "observe-machine", 300},
                                   proxies_task = {HF_LIBEXECDIR "/holdfast-facts", "observe-proxies", 300},
                                   databases_task = {DATABASE_HELPER, "observe-databases", 2};

/* One query of holdfast-facts. The thread owns the last three members while a poll is under way. */
struct collection {
    struct observer *observer;
    enum fact_source source;
    struct collector *collector;
    struct cib_digest configuration;
    char *new_watches;
    struct facts watches;
    size_t cursor;
    bool changed;
};

/* The thread's input and output for one tick. */
struct poll_job {
    struct hf_job head;
    struct corosync_node *peers;
    size_t peer_count;
    char *vips; /* to probe, or NULL */
    struct hf_buf links, daemons;
};

struct observer {
    qb_loop_t *loop;
    const struct node *node;
    const struct corosync *corosync;
    const struct tickle_process *tickle;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct timer *timer;
    char *sent[FACTS_SOURCE_COUNT];

    struct cib_digest configuration;
    struct collection machine, proxies;
    struct collector *databases; /* NULL if there are none */
    struct proxy_watch *proxy_watch;
    struct path_watch *path_watch;
    struct daemon_probes probes;
    struct corosync_node *peers; /* the other nodes that have several links */
    size_t peer_count;
    struct guard_client *path_query;
    int path_ticks; /* until the next query */
    char *vips;     /* to probe, or NULL */

    struct hf_worker *worker;
    unsigned poll_age;             /* in ticks; 0 if the thread is idle */
    _Atomic(const char *) awaited; /* the daemon that the thread is calling, or NULL */
    char *polled_daemons;

    /* The thread owns these while a poll is under way. */
    struct backend_poll backends;
    uint64_t link_statistics;
    int netlink;
};

static void observer_send(struct observer *observer, enum fact_source source, const char *text)
{
    struct node_event event = {.type = NODE_FACTS, .facts = {source, text}};

    if (observer->sent[source] != NULL && strcmp(observer->sent[source], text) == 0)
        return;
    free(observer->sent[source]);
    observer->sent[source] = hf_strdup(text);
    observer->step(observer->context, &event);
}

/* --- holdfast-facts --- */

static void collection_done(void *context, const char *facts, const char *watches)
{
    struct collection *collection = context;

    free(collection->new_watches);
    collection->new_watches = hf_strdup(watches);
    collection->observer->path_ticks = PATH_TICKS; /* The change may have added a path. */
    observer_send(collection->observer, collection->source, facts);
}

static void collection_before_poll(struct collection *collection)
{
    if (collection->new_watches == NULL)
        return;
    facts_clear(&collection->watches);
    facts_parse(&collection->watches, collection->new_watches);
    free(HF_STEAL(collection->new_watches));
}

static void collection_poll(struct collection *collection, int *netlink)
{
    collection->changed = false;
    for (size_t i = 0; i < collection->watches.count && i < WATCHES_PER_TICK && !collection->changed; i++) {
        const struct fact *watch =
            &collection->watches.item[collection->cursor++ % collection->watches.count];

        collection->changed = watch_signature(watch->field[0], netlink) != fact_number(watch, 1);
    }
}

static void collection_after_poll(struct collection *collection)
{
    if (collection->changed && collection->new_watches == NULL && collection->collector != NULL)
        collector_invalidate(collection->collector);
}

static void collection_clear(struct collection *collection)
{
    free(collection->new_watches);
    facts_clear(&collection->watches);
}

static void digest_add(struct cib_digest *sum, const xmlNode *element)
{
    struct cib_digest digest = cib_document_element_digest(element);

    for (size_t i = 0; i < sizeof(digest); i++)
        ((unsigned char *)sum)[i] ^= ((const unsigned char *)&digest)[i];
}

static bool has_proxy(const xmlNode *element)
{
    const xmlNode *template = hf_xml_is(element, "primitive") ? cib_template(element) : NULL;
    const char *type = hf_xml_get_or(template != NULL ? template : element, "type", "");

    if (*type != '\0')
        return facts_proxy_agent(type) != NULL;
    HF_XML_EACH_ANY (child, element)
        if (has_proxy(child))
            return true;
    return false;
}

/* The survey of the proxies compares their bind lines with the VIPs. */
static bool has_address(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (hf_xml_is(child, "primitive") ? cib_parameter(child, "ip") != NULL
                                          : cib_is_resource(child) && has_address(child))
            return true;
    return false;
}

/* Constraints and node attributes are left out, so that a move or a standby starts no process. */
static void observer_read_configuration(struct observer *observer, const xmlNode *cib)
{
    struct collection *machine = &observer->machine, *proxies = &observer->proxies;
    bool any = false;

    machine->configuration = cib_document_element_digest(cib_section(cib, "resources"));
    digest_add(&machine->configuration, cib_section(cib, "alerts"));
    proxies->configuration = cib_document_element_digest(cib_section(cib, "rsc_defaults"));
    HF_XML_EACH_ANY (resource, cib_section(cib, "resources")) {
        bool is_proxy = has_proxy(resource);

        if (is_proxy || has_address(resource))
            digest_add(&proxies->configuration, resource);
        any = any || is_proxy;
    }
    proxy_watch_configure(observer->proxy_watch, any);
    if (!any) {
        collector_free(HF_STEAL(proxies->collector));
        collection_done(proxies, "", "");
    } else if (proxies->collector == NULL) {
        proxies->collector = collector_new(observer->loop, proxies_task, collection_done, proxies);
    }
}

static void observer_send_databases(void *context, const char *facts, const char *watches)
{
    observer_send(context, FACTS_DATABASES, facts);
}

static void observer_find_databases(struct observer *observer, const xmlNode *cib)
{
    if (cib_next_database(cib, NULL) == NULL) {
        collector_free(HF_STEAL(observer->databases));
        observer_send(observer, FACTS_DATABASES, "");
    } else if (observer->databases == NULL) {
        observer->databases =
            collector_new(observer->loop, databases_task, observer_send_databases, observer);
    }
}

static void observer_collect(struct observer *observer)
{
    const struct cib_replica *replica = node_replica(observer->node);
    const struct cib_document *document = cib_replica_document(replica);

    if (!cib_replica_in_sync(replica))
        return;
    if (!cib_digest_equal(observer->configuration, cib_document_configuration_digest(document))) {
        observer->configuration = cib_document_configuration_digest(document);
        observer_read_configuration(observer, cib_document_root(document));
        observer_find_databases(observer, cib_document_root(cib_replica_document(replica)));
    }
    if (observer->databases != NULL)
        collector_tick(observer->databases, observer->machine.configuration);
    collector_tick(observer->machine.collector, observer->machine.configuration);
    if (observer->proxies.collector != NULL)
        collector_tick(observer->proxies.collector, observer->proxies.configuration);
}

/* --- calls that may block --- */

static void poll_run(void *context, struct hf_job *head)
{
    struct observer *observer = context;
    struct poll_job *job = (struct poll_job *)head;

    observer->awaited = "corosync";
    link_states_read(&observer->link_statistics, job->peers, job->peer_count, &job->links);
    observer->awaited = IPVS_CONTROL_NAME;
    backend_poll_ipvs(&observer->backends, &job->daemons);
    observer->awaited = NULL;
    if (job->vips != NULL)
        vip_probe_run(job->vips, &job->daemons);
    collection_poll(&observer->machine, &observer->netlink);
    collection_poll(&observer->proxies, &observer->netlink);
}

static void observer_send_both(struct observer *observer, enum fact_source source, const struct hf_buf *first,
                               const struct hf_buf *second)
{
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("%s%s", hf_buf_text(first), hf_buf_text(second));

    observer_send(observer, source, text);
}

static void poll_done(void *context, struct hf_job *head)
{
    struct observer *observer = context;
    struct poll_job *job = (struct poll_job *)head;
    const struct backend_facts *haproxy = proxy_watch_facts(observer->proxy_watch),
                               *ipvs = &observer->backends.ipvs;

    observer->poll_age = 0;
    free(observer->polled_daemons);
    observer->polled_daemons = hf_buf_take(&job->daemons);
    observer_send(observer, FACTS_LINKS, hf_buf_text(&job->links));
    observer_send_both(observer, FACTS_SERVERS, &haproxy->servers, &ipvs->servers);
    observer_send_both(observer, FACTS_BACKENDS, &haproxy->counts, &ipvs->counts);
    collection_after_poll(&observer->machine);
    collection_after_poll(&observer->proxies);
}

static void poll_free(struct hf_job *head)
{
    struct poll_job *job = (struct poll_job *)head;

    hf_buf_free(&job->links);
    hf_buf_free(&job->daemons);
    free(job->peers);
    free(job->vips);
    free(job);
}

/* A former coordinator builds no more reports, so its list of VIPs to probe would never be updated. */
static bool observer_coordinates(const struct observer *observer)
{
    return cib_member_node(cib_replica_dc(node_replica(observer->node))) == corosync_self(observer->corosync);
}

static void observer_start_poll(struct observer *observer)
{
    struct poll_job *job;

    if (observer->poll_age++ > 0)
        return;
    collection_before_poll(&observer->machine);
    collection_before_poll(&observer->proxies);
    job = hf_calloc(1, sizeof(*job));
    job->peer_count = observer->peer_count;
    if (job->peer_count > 0)
        job->peers = hf_memdup(observer->peers, job->peer_count * sizeof(*job->peers));
    if (!observer_coordinates(observer))
        free(HF_STEAL(observer->vips));
    job->vips = hf_strdup(observer->vips);
    hf_worker_add(observer->worker, &job->head);
}

/* --- calls that never block --- */

static void observer_probe_daemons(struct observer *observer)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *awaited = observer->awaited;

    daemon_probes_run(&observer->probes, &text);
    mounts_probe(&text);
    if (corosync_is_silent(observer->corosync))
        FACT_WRITE(&text, FACT_DAEMON, "corosync", "silent");
    else if (corosync_is_hung(observer->corosync))
        FACT_WRITE(&text, FACT_DAEMON, "corosync", "hung");
    else if (corosync_is_stopped(observer->corosync))
        FACT_WRITE(&text, FACT_DAEMON, "corosync", "stopped");
    if (tickle_process_is_failing(observer->tickle))
        FACT_WRITE(&text, FACT_DAEMON, "holdfast-tickle", "failing");
    if (awaited != NULL)
        FACT_WRITE(&text, FACT_DAEMON, awaited, "hung");
    else if (observer->poll_age > STUCK_TICKS)
        FACT_WRITE(&text, FACT_UNOBSERVED, "files", "a file system does not respond");
    else if (observer->polled_daemons != NULL)
        hf_buf_puts(&text, observer->polled_daemons);
    observer_send(observer, FACTS_DAEMONS, hf_buf_text(&text));
}

/* The guard describes its paths only to a client that has just connected. The answer is read a tick later. */
static void observer_query_paths(struct observer *observer)
{
    static const struct guard_client_hooks no_hooks;

    if (observer->path_query != NULL) {
        const struct guard_status *status = guard_client_status(observer->path_query);
        HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

        if (status->attached) {
            facts_of_lock_paths(status, &text);
            observer_send(observer, FACTS_PATHS, hf_buf_text(&text));
        }
        if (observer->path_ticks == 0)
            observer->path_ticks = status->attached && status->path_count == 0 && observer->peer_count == 0
                                       ? NO_PATH_TICKS
                                       : PATH_TICKS;
        guard_client_free(HF_STEAL(observer->path_query));
    }
    if (--observer->path_ticks == 0)
        observer->path_query = guard_client_new(
            observer->loop, &(struct guard_client_settings){.observer = true}, &no_hooks, NULL);
}

static void observer_tick(void *data)
{
    struct observer *observer = data;

    timer_set(observer->timer, hf_boottime_ms() + TICK_MS);
    observer_probe_daemons(observer);
    watchers_probe(observer->step, observer->context);
    observer_query_paths(observer);
    path_watch_tick(observer->path_watch, node_misses_others(observer->node));
    observer_collect(observer);
    observer_start_poll(observer);
}

/* --- creation and cleanup --- */

void observer_set_nodes(struct observer *observer, const struct corosync_node *nodes, int count)
{
    path_watch_set_nodes(observer->path_watch, nodes, count, corosync_self(observer->corosync));
    observer->peer_count = 0;
    for (int i = 0; i < count; i++) {
        if (nodes[i].id == corosync_self(observer->corosync) || strchr(nodes[i].links, ' ') == NULL)
            continue;
        observer->peers = hf_realloc(observer->peers, observer->peer_count + 1, sizeof(*nodes));
        observer->peers[observer->peer_count++] = nodes[i];
    }
    observer->path_ticks = PATH_TICKS;
}

void observer_set_vips(struct observer *observer, const char *targets)
{
    free(observer->vips);
    observer->vips = hf_strdup(targets);
}

void observer_refresh(struct observer *observer)
{
    collector_invalidate(observer->machine.collector);
    if (observer->proxies.collector != NULL)
        collector_invalidate(observer->proxies.collector);
}

struct observer *observer_start(qb_loop_t *loop, const struct node *node, const struct corosync *corosync,
                                const struct tickle_process *tickle,
                                void (*step)(void *context, struct node_event *event), void *context)
{
    static const struct hf_worker_hooks hooks = {.run = poll_run, .done = poll_done, .free = poll_free};
    struct observer *observer = hf_calloc(1, sizeof(*observer));

    *observer = (struct observer){.loop = loop,
                                  .node = node,
                                  .corosync = corosync,
                                  .tickle = tickle,
                                  .step = step,
                                  .context = context,
                                  .machine = {.observer = observer, .source = FACTS_MACHINE},
                                  .proxies = {.observer = observer, .source = FACTS_PROXIES},
                                  .path_ticks = PATH_TICKS,
                                  .netlink = -1};
    daemon_probes_init(&observer->probes);
    observer->proxy_watch = proxy_watch_new(loop, step, context);
    observer->path_watch = path_watch_new(loop, step, context);
    observer->machine.collector = collector_new(loop, machine_task, collection_done, &observer->machine);
    observer->worker = hf_worker_start(loop, QB_LOOP_MED, &hooks, observer);
    observer->timer = timer_new(loop, QB_LOOP_MED, observer_tick, observer);
    timer_set(observer->timer, hf_boottime_ms() + TICK_MS);
    return observer;
}

void observer_stop(struct observer *observer)
{
    if (observer == NULL)
        return;
    timer_free(observer->timer);
    collector_free(observer->machine.collector);
    collector_free(observer->proxies.collector);
    collector_free(observer->databases);
    proxy_watch_free(observer->proxy_watch);
    path_watch_free(observer->path_watch);
    guard_client_free(observer->path_query);
    daemon_probes_close(&observer->probes);
    /* A thread that is stuck in a call must not keep the daemon from exiting. It keeps its memory. */
    if (observer->awaited != NULL || observer->poll_age > 1)
        return;
    hf_worker_stop(observer->worker, false);
    collection_clear(&observer->machine);
    collection_clear(&observer->proxies);
    backend_poll_clear(&observer->backends);
    link_states_close(&observer->link_statistics);
    if (observer->netlink >= 0)
        close(observer->netlink);
    for (size_t i = 0; i < FACTS_SOURCE_COUNT; i++)
        free(observer->sent[i]);
    free(observer->polled_daemons);
    free(observer->peers);
    free(observer->vips);
    free(observer);
}
