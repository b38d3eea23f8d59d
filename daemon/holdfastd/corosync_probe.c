/* corosync_probe.c - see corosync_probe.h. */
#include "daemon/holdfastd/corosync_probe.h"

#include <corosync/cmap.h>
#include <corosync/votequorum.h>

#include "daemon/holdfastd/corosync_calls.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/worker.h"

enum { STUCK_MS = 1000 };

struct corosync_prober {
    qb_loop_t *loop;
    void *context;
    struct hf_worker *worker; /* NULL until the first probe */
    unsigned n_waiting;
    int64_t waiting_since; /* ms */

    /* Only the thread uses these while it runs. */
    votequorum_handle_t handle;
    bool is_connected;
};

struct probe {
    struct hf_job head;
    corosync_probe_handler *done;
    bool keeps_connection, accepted;
};

static void prober_disconnect(struct corosync_prober *prober)
{
    if (prober->is_connected)
        votequorum_finalize(prober->handle);
    prober->is_connected = false;
}

/* While corosync synchronizes a new ring, which packet loss can prolong, it reads requests for no service
 * other than votequorum. */
static bool prober_gets_answer(struct corosync_prober *prober)
{
    struct votequorum_info info;

    if (prober->is_connected && votequorum_getinfo(prober->handle, 0, &info) == CS_OK)
        return true;
    prober_disconnect(prober);
    prober->is_connected = votequorum_initialize(&prober->handle, NULL) == CS_OK;
    return prober->is_connected;
}

static bool prober_is_accepted(void)
{
    cmap_handle_t handle;

    if (cmap_initialize(&handle) != CS_OK)
        return false;
    cmap_finalize(handle);
    return true;
}

static void probe_run(void *context, struct hf_job *job)
{
    struct probe *probe = (struct probe *)job;

    if (!probe->keeps_connection)
        prober_disconnect(context);
    probe->accepted = probe->keeps_connection ? prober_gets_answer(context) : prober_is_accepted();
}

static void probe_done(void *context, struct hf_job *job)
{
    struct corosync_prober *prober = context;
    const struct probe *probe = (const struct probe *)job;

    prober->n_waiting--;
    probe->done(prober->context, probe->accepted);
}

static void probe_free(struct hf_job *job)
{
    free(job);
}

static void probe_add(struct corosync_prober *prober, corosync_probe_handler *done, bool keeps_connection)
{
    static const struct hf_worker_hooks hooks = {.run = probe_run, .done = probe_done, .free = probe_free};
    struct probe *probe = hf_calloc(1, sizeof(*probe));

    if (prober->n_waiting++ == 0)
        prober->waiting_since = hf_boottime_ms();
    if (prober->worker == NULL)
        prober->worker = hf_worker_start(prober->loop, QB_LOOP_HIGH, &hooks, prober);
    probe->done = done;
    probe->keeps_connection = keeps_connection;
    hf_worker_add(prober->worker, &probe->head);
}

void corosync_probe(struct corosync_prober *prober, corosync_probe_handler *done)
{
    probe_add(prober, done, false);
}

void corosync_probe_again(struct corosync_prober *prober, corosync_probe_handler *done)
{
    probe_add(prober, done, true);
}

bool corosync_prober_is_stuck(const struct corosync_prober *prober)
{
    return prober->n_waiting > 0 && hf_boottime_ms() - prober->waiting_since >= STUCK_MS;
}

struct corosync_prober *corosync_prober_new(qb_loop_t *loop, void *context)
{
    struct corosync_prober *prober = hf_calloc(1, sizeof(*prober));

    *prober = (struct corosync_prober){.loop = loop, .context = context};
    return prober;
}

void corosync_prober_free(struct corosync_prober *prober)
{
    COROSYNC_LIMIT_CALLS(); /* the thread may connect just after the shutdown */

    if (prober->n_waiting > 0)
        corosync_calls_disconnect();
    hf_worker_stop(prober->worker, false);
    prober_disconnect(prober);
    free(prober);
}
