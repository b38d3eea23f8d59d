/* path_watch.c - see path_watch.h.  It tries one node at a time, and stays with a path that it has found. */
#include "daemon/holdfastd/observe/path_watch.h"

#include "daemon/holdfastd/observe/packet_sizes.h"
#include "lib/worker.h"
#include "proto/attributes.h"

enum { TICKS_PER_PROBE = 3 };

struct path_job {
    struct hf_job head;
    struct corosync_node peer;
    int lost; /* the size */
};

struct path_watch {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct hf_worker *worker; /* NULL until the first probe */
    struct corosync_node *peers;
    size_t count, cursor;
    int ticks;
    bool is_probing, is_reported;
};

static void path_job_run(void *context, struct hf_job *head)
{
    struct path_job *job = (struct path_job *)head;

    job->lost = packet_sizes_find_lost(job->peer.address);
}

static void path_job_done(void *context, struct hf_job *head)
{
    struct path_watch *watch = context;
    const struct path_job *job = (struct path_job *)head;
    HF_CLEANUP(hf_freep) char *text = NULL;

    watch->is_probing = false;
    watch->cursor += job->lost == 0;
    if (watch->is_reported == (job->lost != 0))
        return;
    watch->is_reported = job->lost != 0;
    if (watch->is_reported)
        text = hf_asprintf(
            "the network drops large packets to or from %s: pings of %d bytes are lost, and small "
            "ones are not\nhint: raise the MTU of the switches or tunnels on the path to %s, or "
            "lower the MTU on all nodes",
            job->peer.name, job->lost, job->peer.address);
    watch->step(watch->context,
                &(struct node_event){.type = NODE_TROUBLE, .trouble = {NODE_LARGE_PACKETS_TROUBLE, text}});
}

static void path_job_free(struct hf_job *head)
{
    free(head);
}

void path_watch_tick(struct path_watch *watch, bool is_troubled)
{
    static const struct hf_worker_hooks hooks = {
        .run = path_job_run, .done = path_job_done, .free = path_job_free};
    struct path_job *job;

    if (!is_troubled && !watch->is_reported) {
        watch->ticks = 0;
        return;
    }
    if (watch->is_probing || watch->count == 0 || ++watch->ticks % TICKS_PER_PROBE != 0)
        return;
    if (watch->worker == NULL)
        watch->worker = hf_worker_start(watch->loop, QB_LOOP_LOW, &hooks, watch);
    job = hf_calloc(1, sizeof(*job));
    job->peer = watch->peers[watch->cursor % watch->count];
    watch->is_probing = true;
    hf_worker_add(watch->worker, &job->head);
}

void path_watch_set_nodes(struct path_watch *watch, const struct corosync_node *nodes, int count,
                          uint32_t self)
{
    watch->peers = hf_realloc(watch->peers, (size_t)count + 1, sizeof(*nodes));
    watch->count = 0;
    for (int i = 0; i < count; i++)
        if (nodes[i].id != self)
            watch->peers[watch->count++] = nodes[i];
}

struct path_watch *path_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                  void *context)
{
    return hf_memdup(&(struct path_watch){.loop = loop, .step = step, .context = context},
                     sizeof(struct path_watch));
}

void path_watch_free(struct path_watch *watch)
{
    if (watch->worker != NULL)
        hf_worker_stop(watch->worker, false);
    free(watch->peers);
    free(watch);
}
