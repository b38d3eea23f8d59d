/* failover.c - see failover.h. */
#include "status/failover.h"

#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/sched/forecast.h"
#include "daemon/sched/history.h"
#include "status/timing.h"

enum { MISSED_ADVERTS = 4 }; /* VRRP waits for three intervals and a skew of up to one more */

struct node_settings {
    struct status_timing timing;
    const char *stands_by_for; /* resource ids, or NULL */
};

struct failover_context {
    const struct status_report *report;
    struct node_settings *nodes; /* in the order of the model's nodes */
};

struct failover_context *failover_context_new(const struct status_report *report)
{
    const struct status_model *model = report->model;
    struct failover_context *context = hf_calloc(1, sizeof(*context));

    context->report = report;
    context->nodes = hf_calloc((size_t)model->n_nodes + 1, sizeof(*context->nodes));
    for (int i = 0; i < model->n_nodes; i++) {
        const xmlNode *state = cib_node_state(report->root, model->nodes[i].name);

        context->nodes[i].timing = status_timing_read(state);
        context->nodes[i].stands_by_for =
            model->nodes[i].online ? cib_transient(state, HISTORY_STANDBY) : NULL;
    }
    return context;
}

void failover_context_free(struct failover_context *context)
{
    free(context->nodes);
    free(context);
}

static int64_t longer(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static bool has_word(const char *list, const char *word)
{
    while (list != NULL && *list != '\0') {
        size_t length = strcspn(list, " ");

        if (length == strlen(word) && strncmp(list, word, length) == 0)
            return true;
        list += length + (list[length] != '\0');
    }
    return false;
}

/* The node keeps its standby order for a while after it has become unable to carry it out. */
static bool can_take_over(const struct findings *findings, const struct status_resource *resource,
                          const char *node)
{
    static const char class[] = "systemd:";
    const char *unit =
        strncmp(resource->agent, class, strlen(class)) == 0 ? resource->agent + strlen(class) : NULL;

    return findings_find(findings, FINDING_AGENT_MISSING, resource->id, node) == NULL &&
           findings_find(findings, FINDING_PROGRAM_MISSING, resource->id, node) == NULL &&
           findings_find(findings, FINDING_GATE_UNAVAILABLE, NULL, node) == NULL &&
           findings_find(findings, FINDING_DISK_ERROR, NULL, node) == NULL &&
           findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-guard", node) == NULL &&
           findings_find(findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-runner", node) == NULL &&
           (unit == NULL || findings_find(findings, FINDING_UNIT_NOT_ENABLED, unit, node) == NULL);
}

static const char *find_standby(const struct failover_context *context,
                                const struct status_resource *resource, const struct status_node *owner)
{
    const struct status_model *model = context->report->model;

    for (int i = 0; resource->gate == STATUS_GATE_VERIFIED && i < model->n_nodes; i++)
        if (&model->nodes[i] != owner && has_word(context->nodes[i].stands_by_for, resource->id) &&
            can_take_over(&context->report->findings, resource, model->nodes[i].name))
            return model->nodes[i].name;
    return NULL;
}

/* A guard bids 5/4 of a lease later if the VIP's proxy or service would be down on its node (VIP_UNREADY). */
static int64_t with_late_bid(const struct status_report *report, const char *vip, const char *owner,
                             int64_t lease_ms)
{
    int count = 0;
    const struct sched_promotion *list = sched_promotions(report->plan, &count);
    int64_t ms = lease_ms;

    for (const struct sched_promotion *each = list; each < list + count; each++) {
        if (strcmp(each->resource, vip) != 0 || strcmp(each->node, owner) == 0 || !each->active)
            continue;
        if (each->is_ready || !each->is_portable)
            return lease_ms;
        ms = lease_ms + lease_ms * 5 / 4;
    }
    return ms;
}

/* A backup that must not be promoted yet, as with a colocation, waits for the coordinator's next plan. */
static bool has_only_barred_backups(const struct status_report *report, const char *vip, const char *owner)
{
    int count = 0, barred = 0;
    const struct sched_promotion *list = sched_promotions(report->plan, &count);

    for (const struct sched_promotion *each = list; each < list + count; each++) {
        if (strcmp(each->resource, vip) != 0 || strcmp(each->node, owner) == 0 || !each->active)
            continue;
        if (each->score >= 0)
            return false;
        barred++;
    }
    return barred > 0;
}

static struct failover of_vip(const struct status_report *report, const struct status_vip *vip,
                              const struct status_node *node, const struct status_timing *timing)
{
    const struct status_vip_node *state = status_vip_on(vip, node->name);

    if (has_only_barred_backups(report, vip->id, node->name) && timing->detection > timing->lease)
        return (struct failover){.wait = FAILOVER_DETECTION, .ms = timing->detection};
    if (state != NULL && strcmp(state->right, "lock") == 0)
        return (struct failover){.wait = FAILOVER_LEASE,
                                 .ms = with_late_bid(report, vip->id, node->name,
                                                     state->lease_ms > 0 ? state->lease_ms : timing->lease)};
    if (state != NULL && strcmp(state->right, "none") == 0)
        return (struct failover){.wait = FAILOVER_ADVERTS, .ms = MISSED_ADVERTS * vip->advert_ms};
    return (struct failover){.wait = FAILOVER_DETECTION, .ms = timing->detection};
}

static struct failover with_fencing(const struct status_report *report,
                                    const struct status_resource *resource, const struct status_node *node,
                                    const struct status_timing *timing)
{
    unsigned means = report->protection.of_node[node - report->model->nodes];
    const char *required = resource->required != NULL ? resource->required : "";

    if (strcasecmp(required, "quorum") == 0 || strcasecmp(required, "nothing") == 0)
        return (struct failover){.wait = FAILOVER_DETECTION, .ms = timing->detection};
    if ((means & PROTECTED_BY_DEVICE) != 0)
        return (struct failover){.wait = FAILOVER_FENCING, .ms = timing->detection};
    if ((means & PROTECTED_BY_WATCHDOG) != 0 &&
        !status_is_parked(report->root, report->model, resource, node))
        return (struct failover){.wait = FAILOVER_WATCHDOG,
                                 .ms = longer(timing->detection + report->protection.watchdog_timeout_ms,
                                              status_timing_reset(timing, report->model->n_nodes))};
    return (struct failover){.wait = FAILOVER_OPERATOR};
}

static struct failover without_fencing(const struct failover_context *context,
                                       const struct status_resource *resource, const struct status_node *node,
                                       const struct status_timing *timing)
{
    const struct status_report *report = context->report;
    const char *standby = find_standby(context, resource, node);
    int64_t stop, ms;

    if (standby != NULL)
        return (struct failover){.wait = FAILOVER_LEASE, .ms = timing->lease, .standby = standby};
    stop = sched_forecast_stop_ms(report->plan, resource);
    if (stop == SCHED_NO_END)
        return (struct failover){.wait = FAILOVER_OPERATOR};
    ms = status_timing_takeover(timing, report->model->n_nodes, stop != SCHED_NO_WAIT ? stop : 0);
    if (timing->hold > 0 && stop != SCHED_NO_WAIT)
        return (struct failover){.wait = timing->watchdog > 0 ? FAILOVER_WATCHDOG
                                         : timing->drains     ? FAILOVER_DRAIN
                                                              : FAILOVER_STOP_TIMEOUT,
                                 .ms = ms};
    if (timing->drains && (stop == SCHED_NO_WAIT || ms == status_timing_drain(timing)))
        return (struct failover){.wait = FAILOVER_DRAIN,
                                 .ms = timing->hold > 0 ? ms : status_timing_drain(timing)};
    /* After the loss of a node without a claim, the coordinator decides nothing for a lease. */
    if (stop == SCHED_NO_WAIT && timing->hold == 0 && timing->short_hold > 0)
        return (struct failover){.wait = FAILOVER_LEASE, .ms = timing->detection + timing->lease};
    if (stop == SCHED_NO_WAIT && resource->is_gated && timing->lease > timing->detection)
        return (struct failover){.wait = FAILOVER_LEASE, .ms = timing->lease};
    if (stop == SCHED_NO_WAIT)
        return (struct failover){.wait = FAILOVER_DETECTION, .ms = timing->detection};
    return (struct failover){.wait = FAILOVER_STOP_TIMEOUT, .ms = ms};
}

/* The guards move a VIP even in maintenance, but only to a node where it has been started and may be
 * promoted. A VIP that follows another resource may be promoted nowhere else until that resource has moved.
 */
static bool is_moved_by_guards(const struct status_report *report, const struct status_resource *resource,
                               const struct status_vip *vip)
{
    bool is_ranked = false;

    for (int i = 0; vip != NULL && i < vip->n_nodes; i++)
        is_ranked = is_ranked || (vip->nodes[i].online && vip->nodes[i].priority > 0 &&
                                  strcmp(vip->nodes[i].state, "BACKUP") == 0);
    if (is_ranked && status_vip_has_backup(vip))
        return true;
    return resource->managed && sched_forecast_stop_ms(report->plan, resource) == SCHED_NO_WAIT;
}

struct failover failover_estimate(const struct failover_context *context,
                                  const struct status_resource *resource, const struct status_node *node)
{
    const struct status_report *report = context->report;
    const struct status_timing *timing = &context->nodes[node - report->model->nodes].timing;
    const struct status_vip *vip = status_vips_find(&report->vips, resource->id);
    const struct status_database *database = status_databases_find(&report->databases, resource->id);

    if (database != NULL && database->obstacle != NULL)
        return (struct failover){.wait = FAILOVER_OPERATOR};
    if (strcmp(resource->agent, "ocf:holdfast:VIP") == 0 && is_moved_by_guards(report, resource, vip))
        return of_vip(report, vip, node, timing);
    if (report->model->fencing_enabled && !resource->outlasts_fencing)
        return with_fencing(report, resource, node, timing);
    if (!resource->managed || resource->blocked || node->maintenance)
        return (struct failover){.wait = FAILOVER_OPERATOR};
    return without_fencing(context, resource, node, timing);
}
