/* protection.c - see protection.h. */
#include "status/render/protection.h"

#include <libxml/hash.h>
#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "daemon/sched/forecast.h"
#include "lib/alloc.h"
#include "status/find/evidence.h"
#include "status/render/failover.h"

/* In the order of the PROTECTED_BY bits. */
static const char *const means[] = {"lease and gate", "lease",        "fence device",
                                    "watchdog",       "service gate", "parked"};

struct survey {
    struct hf_writer *writer;
    const struct status_model *model;
    const struct status_report *report;
    xmlHashTable *waived;   /* the ids of the primitives that ignore a failed stop */
    xmlHashTable *stranded; /* the instances that have no failover time for a reason of their own */
    void (*visit)(struct survey *, const struct status_resource *, const struct status_node *);
    int names;
    struct {
        struct hf_buf text;
        const struct status_resource *last; /* the one that was counted last */
        int count;
    } lines[N_PROTECTIONS];
    struct failover_context *failovers;
    struct failover_table times;
};

/* --- resources --- */

static bool requires_is(const struct status_resource *resource, const char *word)
{
    return resource->required != NULL && strcasecmp(resource->required, word) == 0;
}

/* A node that has left the cluster reports nothing, but its guard competes for the same lock as the others.
 */
static bool vip_has_lock(const struct status_vip *vip, const char *node)
{
    const struct status_vip_node *state = status_vip_on(vip, node);

    if (state == NULL && vip != NULL && vip->n_nodes > 0)
        state = &vip->nodes[0];
    return state != NULL && strcmp(state->right, "lock") == 0;
}

static void index_waived(xmlHashTable *waived, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!hf_xml_is(child, "primitive"))
            index_waived(waived, child);
        else if (status_ignores_failed_stop(child))
            xmlHashAddEntry(waived, BAD_CAST hf_xml_get_or(child, "id", ""), waived);
    }
}

static bool is_waived(const struct survey *survey, const struct status_resource *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource->id, strcspn(resource->id, ":"));

    return xmlHashLookup(survey->waived, BAD_CAST id) != NULL;
}

static unsigned protection_of(const struct survey *survey, const struct status_resource *resource,
                              const struct status_node *node)
{
    const struct status_report *report = survey->report;
    unsigned protection;

    if (strcmp(resource->agent, "ocf:holdfast:VIP") == 0) /* a VIP moves without waiting for fencing */
        return vip_has_lock(status_vips_find(&report->vips, resource->id), node->name) ? PROTECTED_BY_GATE
                                                                                       : 0;
    if (requires_is(resource, "quorum") || requires_is(resource, "nothing"))
        return 0;
    protection = report->protection.of_node[node - report->model->nodes] |
                 (resource->has_own_lock ? PROTECTED_BY_LEASE : 0) |
                 (resource->gate == STATUS_GATE_VERIFIED ? PROTECTED_BY_SERVICE_GATE : 0);
    /* Only the gate silences an instance that the cluster regards as stopped. */
    if (is_waived(survey, resource))
        protection &=
            resource->gate == STATUS_GATE_VERIFIED ? PROTECTED_BY_LEASE | PROTECTED_BY_SERVICE_GATE : 0;
    if (!status_is_parked(report->root, report->model, resource, node))
        return protection;
    /* A fence device and the service gate work even if the node does not stop the resource. */
    if ((protection & (PROTECTED_BY_DEVICE | PROTECTED_BY_SERVICE_GATE)) != 0)
        return protection & ~(unsigned)PROTECTED_BY_WATCHDOG;
    return PROTECTED_BY_PARKING;
}

static char *words_of(unsigned protection)
{
    struct hf_buf words = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(means); i++)
        if ((protection >> i & 1) != 0)
            hf_buf_printf(&words, "%s%s", words.length > 0 ? ", " : "", means[i]);
    if (protection == 0)
        hf_buf_puts(&words, "none");
    if (protection == PROTECTED_BY_PARKING)
        hf_buf_puts(&words, " (a failover waits for an operator)");
    return hf_buf_take(&words);
}

/* The scheduler learns of these faults only when a start fails. */
static bool would_fail_on(const struct status_report *report, const struct status_resource *resource,
                          const struct status_node *peer)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource->id, strcspn(resource->id, ":"));
    const char *colon = strrchr(resource->agent, ':');
    const struct {
        enum finding_code code;
        bool applies;
        const char *subject;
    } obstacles[] = {
        {FINDING_AGENT_MISSING, true, id},
        {FINDING_PROGRAM_MISSING, true, id},
        {FINDING_PROXY_CONFIG_REFUSED, true, id},
        {FINDING_UNIT_NOT_ENABLED, true, colon != NULL ? colon + 1 : resource->agent},
        {FINDING_GATE_UNAVAILABLE, resource->gate == STATUS_GATE_VERIFIED, NULL},
        {FINDING_DAEMON_NOT_RUNNING, status_vips_find(&report->vips, resource->id) == NULL,
         "holdfast-runner"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(obstacles); i++)
        if (obstacles[i].applies &&
            findings_find(&report->findings, obstacles[i].code, obstacles[i].subject, peer->name) != NULL)
            return true;
    return false;
}

static bool has_usable_peer(const struct status_report *report, const struct status_resource *resource,
                            const struct status_node *node)
{
    const struct status_model *model = report->model;

    for (const struct status_node *peer = model->nodes; peer < model->nodes + model->n_nodes; peer++)
        if (peer != node && peer->online && !peer->standby && (!peer->maintenance || node->maintenance) &&
            !would_fail_on(report, resource, peer))
            return true;
    return false;
}

/* An estimate does not apply to a node that has already failed.  Nor does it apply to a node that is alone,
 * because an absent node cannot know its claim.  A VIP does not depend on its owner's holdfastd.  A deleted
 * resource does not fail over, and neither does one that already runs twice. */
static bool has_estimate(const struct status_report *report, const struct status_resource *resource,
                         const struct status_node *node)
{
    const struct status_vip *vip = status_vips_find(&report->vips, resource->id);
    const char *subject = vip != NULL ? vip->id : sched_service_of(report->plan, resource->id);

    if (!node->online || resource->removed || resource->n_nodes > 1 ||
        !has_usable_peer(report, resource, node) ||
        (subject != NULL && findings_find(&report->findings, FINDING_NO_FAILOVER, subject, NULL) != NULL))
        return false;
    return vip != NULL ||
           (!evidence_daemon_is_gone(report, node) && !evidence_daemon_is_silent(report, node));
}

static void note_if_stranded(struct survey *survey, const struct status_resource *resource,
                             const struct status_node *node)
{
    if (!has_estimate(survey->report, resource, node) ||
        failover_estimate(survey->failovers, resource, node).wait == FAILOVER_OPERATOR)
        sched_forecast_strand(survey->stranded, resource);
}

/* The guards move a VIP regardless of other resources. */
static bool is_held_back(const struct survey *survey, const struct status_resource *resource)
{
    return status_vips_find(&survey->report->vips, resource->id) == NULL &&
           sched_forecast_is_stranded(survey->report->plan, resource, survey->stranded);
}

static void write_failover(struct survey *survey, const struct status_resource *resource,
                           const struct status_node *node)
{
    const struct failover failover = failover_estimate(survey->failovers, resource, node);

    if (!has_estimate(survey->report, resource, node) ||
        (failover.wait != FAILOVER_OPERATOR && is_held_back(survey, resource))) {
        failover_write_json(survey->writer, NULL);
        return;
    }
    failover_write_json(survey->writer, &failover);
    failover_table_add(&survey->times, resource->id, &failover);
}

static void write_instance(struct survey *survey, const struct status_resource *resource,
                           const struct status_node *node)
{
    unsigned protection = protection_of(survey, resource, node);

    hf_write_object(survey->writer, NULL);
    hf_write_string(survey->writer, "resource", NULL, resource->id);
    hf_write_string(survey->writer, "node", NULL, node->name);
    hf_write_list(survey->writer, "by");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(means); i++)
        if ((protection >> i & 1) != 0)
            hf_write_string(survey->writer, NULL, NULL, means[i]);
    hf_write_end(survey->writer);
    write_failover(survey, resource, node);
    hf_write_end(survey->writer);
    if (protection == 0 && status_is_unreported(survey->report->root, node))
        return; /* it may have a watchdog */
    if (survey->lines[protection].last == resource)
        return; /* it is active on several nodes */
    survey->lines[protection].last = resource;
    if (survey->lines[protection].count++ < survey->names)
        hf_buf_printf(&survey->lines[protection].text, " %s", resource->id);
}

/* The instances of a clone with a clone-max below the number of nodes are exclusive
 * (daemon/sched/takeover.c). */
static bool may_run_everywhere(const struct status_model *model, const struct status_resource *resource)
{
    return resource->kind == STATUS_CLONE && !resource->unique &&
           (resource->promotable || resource->instances_max >= model->n_nodes);
}

/* everywhere is set inside such a clone, where only a promoted instance is exclusive. */
static void survey_resource(struct survey *survey, const struct status_resource *resource, bool everywhere)
{
    const struct status_vip *vip = status_vips_find(&survey->report->vips, resource->id);

    if (vip != NULL && vip->is_anycast)
        return; /* it is not exclusive, and does not fail over */
    for (int i = 0; i < resource->n_children; i++)
        survey_resource(survey, &resource->children[i],
                        everywhere || may_run_everywhere(survey->model, resource));
    if (resource->agent == NULL || strncmp(resource->agent, "stonith:", strlen("stonith:")) == 0 ||
        (everywhere && resource->role != STATUS_PROMOTED))
        return;
    for (int i = 0; i < resource->n_nodes; i++) {
        const struct status_node *node = status_report_node(survey->report, resource->nodes[i]);

        if (node != NULL)
            survey->visit(survey, resource, node);
    }
}

static void survey_all(struct survey *survey)
{
    for (int i = 0; i < survey->model->n_resources; i++)
        survey_resource(survey, &survey->model->resources[i], false);
}

/* --- the text --- */

static void put_unfenceable(const struct survey *survey, struct hf_buf *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf nodes = {0};

    for (int i = 0; i < survey->model->n_nodes; i++)
        if (survey->model->nodes[i].type == STATUS_NODE_CLUSTER && survey->report->protection.of_node[i] == 0)
            hf_buf_printf(&nodes, " %s", survey->model->nodes[i].name);
    if (nodes.length > 0)
        hf_buf_printf(text, "\n  * Cannot be fenced: [%s ]", hf_buf_text(&nodes));
}

static void write_text(const struct survey *survey)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (unsigned i = 0; i < N_PROTECTIONS; i++) {
        HF_CLEANUP(hf_freep) char *words = words_of(i);
        int count = survey->lines[i].count;

        if (count > 0)
            hf_buf_printf(&text, "\n  * %s: [%s ]", words, hf_buf_text(&survey->lines[i].text));
        if (count > survey->names)
            hf_buf_printf(&text, " and %d more (holdfast status protection)", count - survey->names);
    }
    if (survey->model->fencing_enabled && survey->model->n_resources > 0)
        put_unfenceable(survey, &text);
    if (text.length == 0)
        return;
    hf_write_line(survey->writer, "\nProtection:");
    hf_write_lines(survey->writer, text.data + strlen("\n"));
    failover_table_write(survey->writer, &survey->times);
    if (survey->times.count > 0 &&
        findings_find(&survey->report->findings, FINDING_LOCK_SERVER_UNREACHABLE, NULL, NULL) != NULL)
        hf_write_line(survey->writer,
                      "  * A lock server is unavailable. Nothing fails over unless a majority remains.");
}

void protection_write(struct hf_writer *writer, const struct status_report *report,
                      enum protection_names names)
{
    const struct status_model *model = report->model;
    struct survey survey = {.writer = writer, .model = model, .report = report, .names = (int)names};

    survey.waived = xmlHashCreate(0);
    index_waived(survey.waived, cib_section(report->root, "resources"));
    survey.failovers = failover_context_new(report);
    survey.times.limit = survey.names;
    survey.stranded = xmlHashCreate(0);
    survey.visit = note_if_stranded;
    survey_all(&survey);
    hf_write_list(writer, "protection");
    survey.visit = write_instance;
    survey_all(&survey);
    hf_write_end(writer);
    if (names != PROTECTION_NO_TEXT)
        write_text(&survey);
    for (size_t i = 0; i < N_PROTECTIONS; i++)
        hf_buf_free(&survey.lines[i].text);
    failover_table_clear(&survey.times);
    failover_context_free(survey.failovers);
    xmlHashFree(survey.stranded, NULL);
    xmlHashFree(survey.waived, NULL);
}
