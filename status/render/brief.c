/* brief.c - see brief.h. */
#include "status/render/brief.h"

#include <string.h>

#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "status/find/evidence.h"
#include "status/render/findings.h"
#include "status/until.h"

enum { NAME_WIDTH = 28 }; /* a longer name shifts its description to the right */

static struct brief_item *add(struct brief *brief, enum brief_kind kind, enum brief_level level,
                              const char *name, char *says)
{
    struct brief_item *item;

    hf_grow(&brief->item, &brief->capacity, brief->count + 1, sizeof(*brief->item));
    item = &brief->item[brief->count++];
    *item = (struct brief_item){.kind = kind, .level = level, .name = hf_strdup(name)};
    item->says =
        hf_utf8_clean(hf_secret_masked(says), HF_CHARS_LINE); /* --watch also prints it without a writer */
    free(says);
    return item;
}

/* --- findings --- */

static bool is_node_state(enum finding_code code)
{
    return code == FINDING_NODE_UNCLEAN || code == FINDING_NODE_OFFLINE || code == FINDING_NODE_JOINING ||
           code == FINDING_NODE_STANDBY || code == FINDING_NODE_MAINTENANCE;
}

/* Describes the state in crm_mon's words, with the end time, user and reason of a standby or maintenance. */
static char *describe_node(const struct status_report *report, const struct status_node *node)
{
    HF_CLEANUP(hf_freep)
    char *words = until_words(report->input.cib, cib_node(report->root, node->name),
                              node->maintenance ? "maintenance" : "standby", report->input.now);

    return hf_asprintf("%s%s%s", node->online && node->shutdown ? "shutting down" : node->state,
                       words != NULL ? " " : "", words != NULL ? words : "");
}

static void add_finding(struct brief *brief, const struct status_report *report,
                        const struct finding *finding)
{
    enum brief_level level = finding->severity == SEVERITY_INFO ? BRIEF_NOTE : BRIEF_BAD;
    struct brief_item *item;

    /* A permanent property of the design would drown out the news. The full status and `check' show it. */
    if (finding->fails_check && finding->severity == SEVERITY_INFO)
        return;
    if (is_node_state(finding->code)) {
        add(brief, BRIEF_NODE, level, finding->node,
            describe_node(report, status_report_node(report, finding->node)));
        return;
    }
    item = add(brief, BRIEF_TROUBLE, level, finding->subject, hf_strdup(finding->message));
    item->remedy = finding->remedy != NULL ? hf_strdup(finding->remedy) : NULL;
}

/* --- resources --- */

struct places {
    const char *caveat;
    struct hf_buf promoted, promoting, other, ineligible, unseen, stale;
    const char *pending, *pending_on;
    const char *absent_owner; /* a node that has the VIP, but no holdfastd that could record it */
    bool is_promotable, failed, blocked, waiting, unmonitored, is_coming, is_unprobed;
};

static void add_place(struct hf_buf *list, const char *node)
{
    size_t length = strlen(node);

    for (const char *at = hf_buf_text(list); *at != '\0'; at += strspn(at, " ")) {
        if (strncmp(at, node, length) == 0 && (at[length] == ' ' || at[length] == '\0'))
            return;
        at += strcspn(at, " ");
    }
    hf_buf_printf(list, "%s%s", list->length > 0 ? " " : "", node);
}

static bool cannot_serve(const struct status_report *report, const char *vip, const char *node)
{
    int count = 0;
    const struct sched_promotion *list = sched_promotions(report->plan, &count);

    for (int i = 0; i < count; i++)
        if (strcmp(list[i].resource, vip) == 0 && strcmp(list[i].node, node) == 0)
            return list[i].cannot_serve || list[i].has_fault;
    return false;
}

/* The scheduler learns of a missing unit or program only from a start. */
static bool lacks_program(const struct status_report *report, const char *vip, const char *node)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    for (size_t i = 0; i < report->findings.count; i++) {
        const struct finding *finding = &report->findings.item[i];

        if ((finding->code != FINDING_AGENT_MISSING && finding->code != FINDING_PROGRAM_MISSING) ||
            findings_find(&report->findings, finding->code, finding->subject, node) != finding)
            continue;
        sets = sets != NULL ? sets : colocated_new(report->root);
        if (colocated_with(sets, finding->subject, vip))
            return true;
    }
    return false;
}

/* A node with a fault does not get the lock from an owner that has only lost its holdfastd. */
static bool is_futile_promotion(const struct status_report *report, const struct status_resource *resource,
                                const struct places *places)
{
    const struct status_vip_node *vip = NULL;

    if (resource->promotion_unconfirmed && resource->node != NULL && places->absent_owner != NULL)
        vip = status_vip_on(status_vips_find(&report->vips, resource->id), resource->node);
    return vip != NULL && vip->unfit;
}

static struct hf_buf *list_for(const struct status_report *report, const struct status_resource *resource,
                               const char *node, struct places *places)
{
    const struct status_node *host = status_report_node(report, node);
    const struct status_vip_node *vip = status_vip_on(status_vips_find(&report->vips, resource->id), node);
    const struct status_database *database = status_databases_find(&report->databases, resource->id);

    if (resource->unseen || (resource->waiting && status_is_promoted(resource)))
        return &places->unseen;
    if (status_is_promoted(resource))
        return &places->promoted;
    if (places->absent_owner != NULL && strcmp(node, places->absent_owner) == 0)
        return &places->promoted;
    if (resource->promotion_unconfirmed && !is_futile_promotion(report, resource, places))
        return &places->promoting;
    if (database != NULL &&
        (database->successor == NULL || database->successor->node != host ||
         status_database_problem(database, database->successor, DATABASE_NOT_PROMOTABLE) != NULL))
        return &places->ineligible;
    if (places->is_promotable && (resource->blocked || (host != NULL && !host->online)))
        return &places->ineligible;
    if (status_vips_find(&report->vips, resource->id) != NULL &&
        findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfast-guard", node) != NULL)
        return &places->ineligible;
    if (vip != NULL &&
        (vip->unfit || vip->guard_down || vip->is_deposed || cannot_serve(report, resource->id, node) ||
         lacks_program(report, resource->id, node)))
        return &places->ineligible;
    if (vip != NULL && host != NULL && host->maintenance && !host->unmonitored &&
        !report->model->maintenance_mode && !evidence_is_stale(report, host))
        return &places->ineligible;
    if (vip != NULL && resource->pending != NULL && strcmp(resource->pending, "start") == 0)
        return &places->ineligible;
    if (status_vips_find(&report->vips, resource->id) != NULL &&
        sched_lacks_lock_servers(cib_node_state(report->root, node)))
        return &places->ineligible;
    return places->is_promotable && host != NULL && evidence_is_stale(report, host) ? &places->stale
                                                                                    : &places->other;
}

static void find_places(const struct status_report *report, const struct status_resource *resource,
                        struct places *places)
{
    const struct status_vip *vip = status_vips_find(&report->vips, resource->id);
    const struct status_node *absent =
        vip != NULL && !vip->is_anycast ? evidence_unreported_owner(report, vip) : NULL;

    if (absent != NULL)
        places->absent_owner = absent->name;
    if (places->pending == NULL && !is_futile_promotion(report, resource, places)) {
        places->pending = resource->pending;
        places->pending_on = resource->node;
    }
    places->failed = places->failed || resource->failed || resource->blocked;
    places->unmonitored = places->unmonitored || (resource->n_children == 0 && resource->unmonitored);
    places->waiting = places->waiting || resource->waiting || resource->node_unclean;
    places->blocked |= resource->blocked;
    if (resource->caveat != NULL)
        places->caveat = resource->caveat;
    places->is_coming = places->is_coming ||
                        (resource->n_nodes == 0 && findings_find(&report->findings, FINDING_RESOURCE_STARTING,
                                                                 resource->id, NULL) != NULL);
    for (int i = 0; i < resource->n_nodes && resource->n_children == 0; i++)
        add_place(list_for(report, resource, resource->nodes[i], places), resource->nodes[i]);
    for (int i = 0; i < resource->n_children; i++)
        find_places(report, &resource->children[i], places);
}

static void describe_places(const struct status_resource *resource, const struct places *places,
                            bool has_quorum, struct hf_buf *says)
{
    if (places->promoted.length > 0)
        hf_buf_printf(says, "promoted on %s", hf_buf_text(&places->promoted));
    else if (places->absent_owner != NULL)
        hf_buf_printf(says, "promoted on %s", places->absent_owner);
    else if (resource->promotable && places->unseen.length == 0 && places->promoting.length == 0)
        hf_buf_puts(says, !has_quorum           ? "not promoted in this partition"
                          : places->is_unprobed ? "not known to be promoted yet"
                                                : "promoted nowhere");
    if (places->promoting.length > 0)
        hf_buf_printf(says, "%snot yet promoted on %s", says->length > 0 ? ", " : "",
                      hf_buf_text(&places->promoting));
    if (resource->promotable && places->unseen.length > 0)
        hf_buf_printf(says, "%smay be promoted on %s", says->length > 0 ? ", " : "",
                      hf_buf_text(&places->unseen));
    if (places->other.length > 0)
        hf_buf_printf(says, "%s%s", says->length > 0 ? ", ready on " : "", hf_buf_text(&places->other));
    if (places->ineligible.length > 0)
        hf_buf_printf(says, "%snot ready on %s", says->length > 0 ? ", " : "",
                      hf_buf_text(&places->ineligible));
    if (places->stale.length > 0)
        hf_buf_printf(says, "%sunknown on %s", says->length > 0 ? ", " : "", hf_buf_text(&places->stale));
    if (!resource->promotable && places->unseen.length > 0)
        hf_buf_printf(says, "%smay run on %s", says->length > 0 ? ", " : "", hf_buf_text(&places->unseen));
}

/* A node that left during a maintenance keeps its resources, even after that maintenance has ended. */
static bool lacks_daemon(const struct status_report *report, const char *name)
{
    const struct status_model *model = report->model;

    for (int i = 0; i < model->n_nodes && !model->maintenance_mode; i++)
        if (strcmp(model->nodes[i].name, name) == 0 && !model->nodes[i].online)
            return true;
    return findings_find(&report->findings, FINDING_DAEMON_NOT_RUNNING, "holdfastd", name) != NULL;
}

static bool has_stopped_member(const struct status_resource *resource)
{
    for (int i = 0; resource->kind == STATUS_GROUP && i < resource->n_children; i++)
        if (resource->children[i].n_nodes == 0 && resource->children[i].caveat == NULL)
            return true;
    return false;
}

static void add_resource(struct brief *brief, const struct status_report *report,
                         const struct status_resource *resource)
{
    const struct sched_service *service =
        resource->promotable ? status_report_service(report, resource->id) : NULL;
    struct places places = {.is_promotable = resource->promotable,
                            .is_unprobed = service != NULL && service->is_unprobed};
    struct hf_buf says = {0};
    bool runs, settled;

    find_places(report, resource, &places);
    runs = places.promoted.length + places.promoting.length + places.other.length + places.ineligible.length +
               places.unseen.length + places.stale.length >
           0;
    if (runs)
        describe_places(resource, &places, report->model->have_quorum, &says);
    else if (resource->removed && places.pending == NULL) /* it may be parked on a lost node */
        hf_buf_puts(&says, "no longer configured");
    else if (places.caveat != NULL)
        hf_buf_puts(&says, places.caveat);
    else if (places.is_coming && places.pending == NULL)
        hf_buf_puts(&says, "not known to run yet");
    else if (!report->model->have_quorum && places.pending == NULL) /* the other nodes may be running it */
        hf_buf_puts(&says, "stopped in this partition");
    else
        hf_buf_puts(&says,
                    places.pending != NULL && strcmp(places.pending, "stop") == 0 ? "stopping" : "stopped");
    if (runs && !places.is_coming && places.pending == NULL && has_stopped_member(resource))
        hf_buf_puts(&says, ", partly stopped");
    if (runs && places.caveat != NULL && resource->kind == STATUS_PRIMITIVE)
        hf_buf_printf(&says, ", %s", places.caveat);
    if (runs && resource->removed)
        hf_buf_puts(&says, ", no longer configured");
    if (places.failed)
        hf_buf_puts(&says, ", FAILED");
    if (places.waiting)
        hf_buf_puts(&says, ", waiting");
    else if ((places.unmonitored && resource->kind != STATUS_CLONE) ||
             (resource->maintenance && resource->node != NULL && lacks_daemon(report, resource->node)))
        hf_buf_puts(&says, ", not monitored");
    else if (resource->maintenance)
        hf_buf_puts(&says, ", in maintenance");
    else if (!resource->managed)
        hf_buf_puts(&says, places.blocked ? ", blocked" : ", unmanaged");
    if (places.pending != NULL && places.pending_on != NULL && resource->kind == STATUS_CLONE)
        hf_buf_printf(&says, " (%s on %s)", places.pending, places.pending_on);
    else if (places.pending != NULL)
        hf_buf_printf(&says, " (%s)", places.pending);
    settled = runs && resource->managed && !resource->maintenance && places.pending == NULL &&
              !places.waiting && (!resource->promotable || places.promoted.length > 0) && !places.failed;
    add(brief, BRIEF_RESOURCE,
        settled                         ? BRIEF_GOOD
        : places.failed && !brief->well ? BRIEF_BAD
                                        : BRIEF_NOTE,
        resource->id, hf_buf_take(&says))
        ->idle = !runs || (places.waiting && resource->kind != STATUS_CLONE);
    hf_buf_free(&places.promoted);
    hf_buf_free(&places.promoting);
    hf_buf_free(&places.other);
    hf_buf_free(&places.ineligible);
    hf_buf_free(&places.unseen);
    hf_buf_free(&places.stale);
}

/* --- the list --- */

/* A node without holdfastd counts as online while its corosync is reachable. */
static int count_unmonitored(const struct status_report *report)
{
    int count = 0;

    for (int i = 0; i < report->model->n_nodes; i++)
        count += report->model->nodes[i].online && report->model->nodes[i].has_left;
    return count;
}

struct brief brief_of(const struct status_report *report)
{
    const struct status_model *model = report->model;
    struct brief brief = {.well = report->verdict == VERDICT_HEALTHY, .findings = &report->findings};
    struct hf_buf summary = {0};

    for (size_t i = 0; i < report->findings.count; i++)
        add_finding(&brief, report, &report->findings.item[i]);
    for (int i = 0; i < model->n_resources; i++)
        if (!model->resources[i].implicit)
            add_resource(&brief, report, &model->resources[i]);
    hf_buf_printf(&summary, "%s: %s, coordinator %s, %d of %d nodes online", brief.well ? "Well" : "TROUBLE",
                  report->has_quorum ? "quorum" : "NO quorum", model->dc != NULL ? model->dc : "none",
                  report->n_online, model->n_nodes);
    if (count_unmonitored(report) > 0)
        hf_buf_printf(&summary, ", %d not monitored", count_unmonitored(report));
    if (!brief.well)
        hf_buf_printf(&summary, " (%s)", verdict_name(report->verdict));
    brief.summary = hf_buf_take(&summary);
    return brief;
}

void brief_free(struct brief *brief)
{
    for (size_t i = 0; i < brief->count; i++) {
        free(brief->item[i].name);
        free(brief->item[i].says);
        free(brief->item[i].remedy);
    }
    free(brief->item);
    free(brief->summary);
    *brief = (struct brief){0};
}

/* --- writing --- */

static const char *colour_of(enum brief_level level)
{
    static const char *const colours[] = {"\033[32m", "\033[33m", "\033[1;31m"};

    return colours[level];
}

static int name_width(const struct brief *brief)
{
    size_t width = 0;

    for (size_t i = 0; i < brief->count; i++) {
        size_t length = strlen(brief->item[i].name);

        if (brief->item[i].kind != BRIEF_TROUBLE && length > width && length <= NAME_WIDTH)
            width = length;
    }
    return (int)width;
}

/* Whether a problem item already explains why this resource is idle. */
static bool is_told(const struct brief *brief, const struct brief_item *item)
{
    if (!item->idle)
        return false;
    for (size_t i = 0; i < brief->count; i++)
        if (brief->item[i].kind == BRIEF_TROUBLE && strcmp(brief->item[i].name, item->name) == 0)
            return true;
    return false;
}

static void write_item_text(struct hf_writer *writer, const struct brief_item *item, int width, bool colour)
{
    static const char *const marks[] = {" ", "-", "!"};
    HF_CLEANUP(hf_freep)
    char *head = item->kind == BRIEF_TROUBLE ? hf_strdup(marks[item->level])
                                             : hf_asprintf("%s %-*s", marks[item->level], width, item->name);

    hf_write_coloured(writer, colour ? colour_of(item->level) : NULL, head);
    hf_write_line(writer, " %s", item->says);
    if (item->remedy != NULL)
        hf_write_line(writer, "    hint: %s", item->remedy);
}

void brief_write(struct hf_writer *writer, const struct brief *brief, bool colour)
{
    static const char *const levels[] = {"good", "note", "bad"}, *const kinds[] = {"trouble", "node",
                                                                                   "resource"};
    int width = name_width(brief);

    hf_write_bool(writer, "well", NULL, brief->well);
    hf_write_string(writer, "summary", NULL, brief->summary);
    hf_write_coloured(writer, colour ? colour_of(brief->well ? BRIEF_GOOD : BRIEF_BAD) : NULL,
                      brief->summary);
    hf_write_lines(writer, "");
    hf_write_list(writer, "items");
    for (size_t i = 0; i < brief->count; i++) {
        const struct brief_item *item = &brief->item[i];

        hf_write_object(writer, NULL);
        hf_write_string(writer, "kind", NULL, kinds[item->kind]);
        hf_write_string(writer, "level", NULL, levels[item->level]);
        hf_write_string(writer, "name", NULL, item->name);
        hf_write_string(writer, "says", NULL, item->says);
        hf_write_end(writer);
        if (!is_told(brief, item))
            write_item_text(writer, item, width, colour);
    }
    hf_write_end(writer);
    if (brief->findings != NULL && hf_writer_is_json(writer))
        findings_write_json(writer, brief->findings);
}

/* --- comparing two states --- */

static const char *said_of(const struct brief *brief, const struct brief_item *wanted, const char *otherwise)
{
    for (size_t i = 0; i < brief->count; i++)
        if (brief->item[i].kind == wanted->kind && strcmp(brief->item[i].name, wanted->name) == 0)
            return brief->item[i].says;
    return otherwise;
}

void brief_changes(const struct brief *before, const struct brief *after, struct hf_buf *lines)
{
    for (size_t i = 0; i < after->count; i++) {
        const struct brief_item *item = &after->item[i];
        const char *old = said_of(before, item, item->kind == BRIEF_NODE ? "online" : "not configured");

        if (item->kind != BRIEF_TROUBLE && strcmp(old, item->says) != 0)
            hf_buf_printf(lines, "%s: %s -> %s\n", item->name, old, item->says);
    }
    for (size_t i = 0; i < before->count; i++) {
        const struct brief_item *item = &before->item[i];

        if (item->kind != BRIEF_TROUBLE && said_of(after, item, NULL) == NULL)
            hf_buf_printf(lines, "%s: %s -> %s\n", item->name, item->says,
                          item->kind == BRIEF_NODE ? "online" : "deleted");
    }
}
