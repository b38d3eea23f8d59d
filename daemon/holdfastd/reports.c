/* reports.c - see reports.h. */
#include "daemon/holdfastd/reports.h"

#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/clock.h"
#include "lib/log.h"
#include "lib/worker.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"
#include "lib/zone.h"
#include "proto/guard/client.h"
#include "status/observed/observed.h"
#include "status/report.h"

enum {
    LARGE = 32 * 1024 /* bytes of a configuration whose report's memory is worth returning to the system */
};

struct order {
    struct hf_job head;
    xmlDoc *cib;
    bool is_large;
    char *node;
    struct guard_status guard;
    struct status_input input;
    struct findings findings;
    char *vips_to_probe;
    struct hf_error *error;
};

struct reports {
    struct hf_worker *worker;
    void (*step)(void *context, struct node_event *event);
    void (*probe)(void *context, const char *vips);
    void *context;
};

static struct hf_error *build(struct order *order)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = HF_STEAL(order->cib), *node = NULL;
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    struct hf_error *error = hf_xml_parse(order->node, strlen(order->node), "members", &node);

    order->input.node = xmlDocGetRootElement(node);
    order->input.cib = cib;
    if (error == NULL)
        error = status_report_build(&order->input, &report);
    if (error != NULL)
        return error;
    order->vips_to_probe = observed_vips_to_probe(report);
    order->findings = report->findings;
    report->findings = (struct findings){0};
    return NULL;
}

static void run(void *context, struct hf_job *job)
{
    struct order *order = (struct order *)job;

    order->error = build(order);
    if (order->is_large)
        malloc_trim(0);
}

static void done(void *context, struct hf_job *job)
{
    const struct reports *reports = context;
    const struct order *order = (const struct order *)job;
    struct node_event event = {.type = NODE_REPORTED,
                               .findings = order->error == NULL ? &order->findings : NULL};

    if (order->error != NULL)
        hf_error_log("cannot assess the cluster's health: %s", hf_error_text(order->error));
    reports->probe(reports->context, order->vips_to_probe);
    reports->step(reports->context, &event);
}

static void order_free(struct hf_job *job)
{
    struct order *order = (struct order *)job;

    findings_clear(&order->findings);
    hf_error_free(order->error);
    free(order->guard.locks);
    free(order->guard.addresses);
    free(order->guard.vips);
    free(order->guard.paths);
    free(order->vips_to_probe);
    xmlFreeDoc(order->cib);
    free(order->node);
    free(order);
}

static void copy_guard(struct guard_status *copy, const struct guard_status *guard)
{
    *copy = *guard;
    copy->locks = hf_memdup(guard->locks, guard->lock_count * sizeof(*guard->locks));
    copy->addresses = hf_memdup(guard->addresses, guard->address_count * sizeof(*guard->addresses));
    copy->vips = hf_memdup(guard->vips, guard->vip_count * sizeof(*guard->vips));
    copy->paths = hf_memdup(guard->paths, guard->path_count * sizeof(*guard->paths));
}

void reports_order(struct reports *reports, const struct node_effect *effect, const struct cib_document *cib,
                   const struct guard_status *guard)
{
    struct order *order = hf_calloc(1, sizeof(*order));
    int64_t now = time(NULL);

    order->cib = hf_xml_copy_as_packed_document(cib_document_root(cib));
    order->is_large = cib_document_size(cib) >= LARGE;
    order->node = hf_strdup(effect->bytes);
    order->input = (struct status_input){.now = now,
                                         .utc_offset = hf_utc_offset(now),

                                         .boottime = hf_boottime_ns()};
    if (guard != NULL && guard->attached) {
        copy_guard(&order->guard, guard);
        order->input.guard = &order->guard;
    }
    hf_worker_add(reports->worker, &order->head);
}

struct reports *reports_start(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                              void (*probe)(void *context, const char *vips), void *context)
{
    static const struct hf_worker_hooks hooks = {.run = run, .done = done, .free = order_free};
    struct reports *reports = hf_calloc(1, sizeof(*reports));

    *reports = (struct reports){.step = step, .probe = probe, .context = context};
    reports->worker = hf_worker_start(loop, QB_LOOP_LOW, &hooks, reports);
    return reports;
}

void reports_stop(struct reports *reports)
{
    if (reports == NULL)
        return;
    hf_worker_stop(reports->worker, false);
    free(reports);
}
