/* unmanaged.c - see unmanaged.h.  If the status cannot be read, the command itself reports why. */
#include "cli/commands/unmanaged.h"

#include <string.h>
#include <time.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "daemon/sched/services.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/zone.h"
#include "proto/attributes.h"
#include "proto/node_lease.h"
#include "setup/machine.h"
#include "status/problems.h"
#include "status/report.h"

enum { GUARD_MS = 3000, LOOK_MS = 100 };

struct search {
    const char *id, *node; /* NULL matches any */
    const xmlNode *within; /* a resource or its container; NULL matches any */
    bool is_monitored;     /* leaves out the resources of a node that has left */
    struct hf_buf found;
};

static bool unmanaged_matches(const struct search *search, const struct status_resource *resource)
{
    if (resource->agent == NULL || resource->managed || (search->is_monitored && resource->unmonitored) ||
        (search->id != NULL && strcmp(search->id, resource->id) != 0) ||
        (search->within != NULL && !resource_covers(search->within, resource->id)))
        return false;
    for (int i = 0; i < resource->n_nodes; i++)
        if (search->node == NULL || strcmp(search->node, resource->nodes[i]) == 0)
            return true;
    return false;
}

static void unmanaged_walk(struct search *search, const struct status_resource *resources, int count)
{
    for (int i = 0; i < count; i++) {
        if (unmanaged_matches(search, &resources[i]))
            hf_buf_printf(&search->found, "%s%s", search->found.length > 0 ? ", " : "", resources[i].id);
        unmanaged_walk(search, resources[i].children, resources[i].n_children);
    }
}

/* Returns the ids, or "".  The caller frees the result. */
static char *unmanaged_find(xmlDoc *cib, struct search search)
{
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error =
        status_report_build(&(struct status_input){.cib = cib, .now = time(NULL)}, &report);

    if (error == NULL)
        unmanaged_walk(&search, report->model->resources, report->model->n_resources);
    return hf_buf_take(&search.found);
}

/* Maintenance mode applies to the old id too, whereas a meta attribute moves to the new one. */
struct hf_error *unmanaged_check_rename(struct session *session, const char *id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);
    HF_CLEANUP(hf_freep) char *found = NULL;
    const xmlNode *resource = error == NULL ? resource_in(cib, id) : NULL;
    bool maintenance_mode = false, maintenance = false, managed = true;

    if (resource == NULL)
        return NULL;
    hf_parse_bool(cib_property(resource, "maintenance-mode"), &maintenance_mode);
    hf_parse_bool(cib_meta(resource, "maintenance"), &maintenance);
    hf_parse_bool(cib_meta(resource, "is-managed"), &managed);
    if (maintenance_mode || (managed && !maintenance))
        return NULL;
    found = unmanaged_find(cib, (struct search){.id = id});
    if (*found == '\0')
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "renaming %s would stop it, and it would stay stopped because it is not managed\n"
                        "hint: let the cluster manage it first, or use --force",
                        id);
}

/* --- requests that have no effect yet --- */

/* Reading the status and running the scheduler is slow in a large cluster, and most have nothing unmanaged.
 */
static bool unmanaged_is_configured(const xmlNode *element)
{
    const char *name = hf_xml_get_or(element, "name", "");
    bool value = false;

    if (cib_is_pair(element) && hf_parse_bool(hf_xml_get(element, "value"), &value))
        return value ? strcmp(name, "maintenance") == 0 || strcmp(name, "maintenance-mode") == 0
                     : strcmp(name, "is-managed") == 0;
    HF_XML_EACH_ANY (child, element)
        if (unmanaged_is_configured(child))
            return true;
    return false;
}

/* Returns the first unmanaged primitive that is, or is not, running and belongs to `within'. */
static const struct status_resource *unmanaged_first(const struct status_resource *list, int count,
                                                     const xmlNode *within, bool running)
{
    for (const struct status_resource *one = list; one < list + count; one++) {
        const struct status_resource *found =
            unmanaged_first(one->children, one->n_children, within, running);

        if (found != NULL)
            return found;
        if (one->agent != NULL && !one->managed && (one->n_nodes > 0) == running &&
            resource_covers(within, one->id))
            return one;
    }
    return NULL;
}

static bool unmanaged_is_explained_by(const struct sched_reason *reason)
{
    return reason->rank == SCHED_RANK_LEFT && reason->remedy != NULL &&
           (reason->kind == SCHED_CAUSE_UNMANAGED || reason->kind == SCHED_CAUSE_NODE_MAINTENANCE ||
            reason->kind == SCHED_CAUSE_NODE_ABSENT);
}

/* Returns what happens to the resource instead, why, and a hint; or NULL.  The caller frees the result. */
static char *unmanaged_describe(struct sched_output *plan, const xmlNode *resource, bool running)
{
    const struct status_model *model = sched_status(plan);
    const struct status_resource *found =
        unmanaged_first(model->resources, model->n_resources, resource, running);
    int count = 0;
    HF_CLEANUP(hf_freep)
    struct sched_reason *reasons = found == NULL ? NULL : sched_explain(plan, found->id, NULL, &count);

    for (const struct sched_reason *reason = reasons; reason < reasons + count; reason++) {
        if (!unmanaged_is_explained_by(reason))
            continue;
        if (reason->kind == SCHED_CAUSE_NODE_ABSENT)
            return hf_asprintf("%s is out of reach on %s: %s\nhint: %s", found->id, reason->node,
                               reason->cause, reason->remedy);
        return hf_asprintf("%s %s%s: %s\nhint: to let the cluster act on it, run '%s'", found->id,
                           !running             ? "stays stopped"
                           : found->unmonitored ? "may keep running on "
                                                : "keeps running on ",
                           running ? found->nodes[0] : "", reason->cause, reason->remedy);
    }
    return NULL;
}

/* Returns NULL if the scheduler cannot read the CIB. */
static struct sched_output *unmanaged_schedule(const xmlDoc *cib)
{
    int64_t now = time(NULL);
    const struct sched_input input = {
        .now = now, .utc_offset = hf_utc_offset(now), .show_scores = true, .probes_first = true};
    struct sched_output *plan = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = sched_run(cib, &input, &plan);

    return error == NULL ? plan : NULL;
}

/* Returns NULL if the cluster's state cannot be read.  A node may be in maintenance without the configuration
 * showing that, so a command that waits anyway always looks at the status. */
static struct sched_output *unmanaged_plan(struct session *session, xmlDoc **cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *configured = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (session->wait_ms < 0) {
        error = session_configuration(session, &configured);
        if (error != NULL || !unmanaged_is_configured(xmlDocGetRootElement(configured)))
            return NULL;
    }
    error = session_cib(session, cib);
    return error == NULL ? unmanaged_schedule(*cib) : NULL;
}

static void unmanaged_warn_of_one(struct session *session, struct sched_output *plan, const xmlNode *resource,
                                  bool running)
{
    HF_CLEANUP(hf_freep) char *text = resource == NULL ? NULL : unmanaged_describe(plan, resource, running);

    if (text == NULL)
        return;
    hf_print_message("holdfast: warning: %s\n", text);
    session->result.warned_of_unmanaged = true;
}

void unmanaged_warn_of_change(struct session *session, const char *id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct sched_output *plan = session->file == NULL ? unmanaged_plan(session, &cib) : NULL;
    const xmlNode *resource = plan != NULL ? resource_in(cib, id) : NULL;
    HF_CLEANUP(hf_freep) char *text = resource != NULL ? unmanaged_describe(plan, resource, true) : NULL;

    if (text != NULL) {
        hf_print_message("holdfast: warning: the change does not take effect yet, because %s\n", text);
        session->result.warned_of_unmanaged = true;
    }
    sched_output_free(plan);
}

void unmanaged_warn_of_request(struct session *session, char *const *ids, int count,
                               enum unmanaged_request request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct sched_output *plan = unmanaged_plan(session, &cib);
    const xmlNode *tags = cib_section(xmlDocGetRootElement(cib), "tags");

    for (int i = 0; plan != NULL && i < count; i++) {
        unmanaged_warn_of_one(session, plan, resource_in(cib, ids[i]), request != UNMANAGED_START);
        HF_XML_EACH (reference, hf_xml_child_by_id(tags, "tag", ids[i]), "obj_ref")
            unmanaged_warn_of_one(session, plan, resource_in(cib, hf_xml_get_or(reference, "id", "")),
                                  request != UNMANAGED_START);
    }
    sched_output_free(plan);
}

/* After the stop, the cluster would adopt the other instance instead of starting one. */
static struct hf_error *unmanaged_check_strays(const xmlNode *resource)
{
    const char *id = hf_xml_get_or(resource, "id", "");
    const char *node = status_stray_node(xmlDocGetRootElement(resource->doc), id);
    struct hf_error *error = NULL;

    if (node != NULL)
        return hf_error_new(HF_REFUSED,
                            "%s cannot be restarted, because someone else has started its unit on %s\n"
                            "hint: stop the unit there first",
                            id, node);
    HF_XML_EACH_ANY (child, resource)
        if (error == NULL && cib_is_resource(child))
            error = unmanaged_check_strays(child);
    return error;
}

/* Returns the plan that would stop the resource, or NULL.  The caller frees *cib after the plan. */
static struct sched_output *unmanaged_plan_stop(const xmlNode *resource, xmlDoc **cib)
{
    struct crm_edit edit;

    *cib = xmlCopyDoc(resource->doc, 1);
    crm_edit_begin(&edit, hf_xml_child(xmlDocGetRootElement(*cib), "configuration"));
    crm_edit_set_attribute(&edit, resource_find(&edit, hf_xml_get_or(resource, "id", "")), "meta_attributes",
                           "target-role", "Stopped");
    crm_edit_end(&edit);
    return unmanaged_schedule(*cib);
}

static bool unmanaged_is_stopped_by(struct sched_output *plan, const struct sched_service *service)
{
    int count = 0;
    const struct sched_change *changes = plan == NULL ? NULL : sched_changes(plan, &count);

    for (int i = 0; i < count; i++) {
        const char *id = changes[i].resource == NULL ? NULL : sched_service_of(plan, changes[i].resource);

        if (id != NULL && changes[i].from != NULL && !changes[i].blocked && strcmp(id, service->id) == 0)
            return true;
    }
    return false;
}

/* Returns why the resource or one that depends on it would stay stopped, with a hint; or NULL.  The caller
 * frees the result. */
static char *unmanaged_describe_wait(struct sched_output *plan, const xmlNode *resource)
{
    int count;
    const struct sched_service *services = sched_services(plan, &count);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct sched_output *stop = NULL;
    char *text = NULL;

    for (const struct sched_service *one = services; text == NULL && one < services + count; one++) {
        if (one->no_restart.cause == NULL)
            continue;
        if (cib == NULL)
            stop = unmanaged_plan_stop(resource, &cib);
        if (resource_covers(resource, one->primitive) || unmanaged_is_stopped_by(stop, one))
            text = hf_asprintf("%s would not start again: %s\nhint: %s", one->id, one->no_restart.cause,
                               one->no_restart.remedy);
    }
    sched_output_free(stop);
    return text;
}

/* A restart would report success, although the resource stays as it is. */
struct hf_error *unmanaged_check_restart(struct session *session, const char *id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);
    const xmlNode *resource = error == NULL ? resource_in(cib, id) : NULL;
    struct sched_output *plan = resource == NULL ? NULL : unmanaged_schedule(cib);
    HF_CLEANUP(hf_freep) char *found = NULL, *text = NULL;

    if (plan == NULL)
        return NULL;
    found = unmanaged_find(cib, (struct search){.within = resource});
    text = unmanaged_describe(plan, resource, *found != '\0');
    if (text == NULL)
        text = unmanaged_describe_wait(plan, resource);
    sched_output_free(plan);
    if (text != NULL)
        return hf_error_new(HF_REFUSED, "%s", text);
    if (*found == '\0')
        return unmanaged_check_strays(resource);
    return hf_error_new(HF_REFUSED, "the cluster cannot restart %s now\nhint: run 'holdfast explain %s'",
                        found, id);
}

/* --- moves and nodes --- */

struct hf_error *unmanaged_check_move(xmlDoc *cib, const char *id, const char *node)
{
    HF_CLEANUP(hf_freep)
    char *found = unmanaged_find(cib, (struct search){.within = resource_in(cib, id), .node = node});

    if (*found == '\0')
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "'%s' cannot leave %s while the cluster does not manage it there\n"
                        "hint: 'holdfast explain %s' shows why",
                        id, node, id);
}

static bool unmanaged_has_left(const struct status_model *model, const char *node)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (strcmp(model->nodes[i].name, node) == 0)
            return model->nodes[i].has_left || !model->nodes[i].online;
    return false;
}

static void unmanaged_warn_of_absent(const struct status_model *model, const struct status_resource *list,
                                     int count, const xmlNode *within)
{
    for (const struct status_resource *one = list; one < list + count; one++) {
        unmanaged_warn_of_absent(model, one->children, one->n_children, within);
        if (one->agent != NULL && one->n_nodes == 1 &&
            (one->waiting || unmanaged_has_left(model, one->nodes[0])) && resource_covers(within, one->id))
            hf_print_message("holdfast: warning: the cluster cannot tell whether %s still runs on %s\n",
                             one->id, one->nodes[0]);
        if (one->n_nodes > 0 && one->caveat != NULL && resource_covers(within, one->id))
            hf_print_message("holdfast: warning: %s: %s\n", one->id, one->caveat);
    }
}

void unmanaged_warn_of_location(const xmlDoc *cib, const xmlNode *resource)
{
    struct sched_output *plan = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error =
        sched_run(cib, &(struct sched_input){.now = time(NULL), .status_only = true}, &plan);

    if (error == NULL)
        unmanaged_warn_of_absent(sched_status(plan), sched_status(plan)->resources,
                                 sched_status(plan)->n_resources, resource);
    sched_output_free(plan);
}

static bool unmanaged_has_unprobed(const struct status_resource *list, int count, const xmlNode *within)
{
    for (const struct status_resource *one = list; one < list + count; one++)
        if ((one->is_unprobed && resource_covers(within, one->id)) ||
            unmanaged_has_unprobed(one->children, one->n_children, within))
            return true;
    return false;
}

bool unmanaged_awaits_probe(const xmlDoc *cib, const xmlNode *resource)
{
    struct sched_output *plan = resource == NULL ? NULL : unmanaged_schedule(cib);
    const struct sched_service *services;
    bool awaits;
    int count;

    if (plan == NULL)
        return false;
    awaits = unmanaged_has_unprobed(sched_status(plan)->resources, sched_status(plan)->n_resources, resource);
    services = sched_services(plan, &count);
    for (int i = 0; i < count; i++)
        awaits |= services[i].awaits_probe && resource_covers(resource, services[i].primitive);
    sched_output_free(plan);
    return awaits;
}

void unmanaged_warn_of_stop(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *cib = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const char *self = hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", "");
    HF_CLEANUP(hf_freep) char *found = NULL;

    if (error == NULL)
        error = session_cib(session, &cib);
    if (error != NULL)
        return;
    found = unmanaged_find(cib, (struct search){.node = self});
    if (*found != '\0')
        hf_print_message(
            "holdfast: warning: the cluster does not move resources that are blocked, unmanaged or in "
            "maintenance: %s\n"
            "hint: they may keep running on %s until you stop them; if this command waits for a "
            "resource that they need, let the cluster manage them again\n",
            found, self);
    CIB_EACH_TRANSIENT (pair, cib_node_state(xmlDocGetRootElement(cib), self),
                        NODE_TROUBLE_ATTRIBUTE NODE_STRAY_TROUBLE)
        hf_print_message("holdfast: warning: %s was started on %s outside the cluster, and may keep running\n"
                         "hint: unless it is gated, no other node can start or restart it until %s is back\n",
                         pair.suffix, self, self);
}

void unmanaged_warn_of_standby(struct session *session, const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);
    HF_CLEANUP(hf_freep)
    char *found =
        error == NULL ? unmanaged_find(cib, (struct search){.node = node, .is_monitored = true}) : NULL;

    if (found != NULL && *found != '\0')
        hf_print_message(
            "holdfast: warning: resources that are blocked, unmanaged or in maintenance stay on %s: %s\n"
            "hint: a managed VIP, file system or other resource that they need may leave the node "
            "without them, and the resources that follow them stop\n",
            node, found);
}

static bool unmanaged_node_is_occupied(void)
{
    const struct node_lease lease = node_lease_read();

    return lease.order.occupied && lease.valid_until > hf_boottime_ns();
}

static struct hf_error *unmanaged_left_running(void)
{
    return hf_error_new(HF_FAILED,
                        "holdfastd has exited without stopping the resources of this node\n"
                        "hint: do not disconnect the machine; run 'holdfast --wait cluster start', "
                        "and stop it again");
}

/* A daemon that has not reached corosync since its start exits without stopping anything.  systemctl also
 * reports success if the daemon is killed while it stops. */
struct hf_error *unmanaged_check_stopped(void)
{
    if (machine_unit_has_failed("holdfastd"))
        return unmanaged_left_running();
    for (int waited = 0; unmanaged_node_is_occupied(); waited += LOOK_MS) {
        if (waited >= GUARD_MS)
            return unmanaged_left_running();
        hf_sleep_ms(LOOK_MS);
    }
    return NULL;
}
