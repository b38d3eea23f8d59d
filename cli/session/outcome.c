/* outcome.c - see outcome.h. */
#include "cli/session/outcome.h"

#include <string.h>
#include <time.h>

#include "cli/crm/print.h"
#include "cli/check/answers.h"
#include "cli/config/resources.h"
#include "cli/session/readiness.h"
#include "cli/session/stuck.h"
#include "daemon/cib/databases.h"
#include "daemon/cib/query.h"
#include "daemon/operation/operation.h"
#include "daemon/sched/sched.h"
#include "daemon/sched/services.h"
#include "lib/clock.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/attributes.h"
#include "lib/zone.h"
#include "proto/facts/facts.h"
#include "status/observed/observed.h"
#include "status/protection.h"

enum {
    TOLD = 3, /* how many failed resources are named */
    LOOK_MS = 250,
    NOTICED_MS = 3000,
    RECHECKED_MS = 6000, /* how long a guard may take to report on a VIP's new parameters */
    READY_MS = 25000, /* how long a service may take to pass its check; more than the default start timeout */
    VERIFIED_MS = 15000, /* how long a database's nodes may take to compare their data */
};

/* The resources that a command has named. */
struct request {
    char *const *ids;
    int count;
};

/* A CIB and what is wrong in it. */
struct view {
    const xmlDoc *cib;
    struct crm_edit ids; /* if there is a CIB */
    struct sched_output *output;
    struct sched_trouble *troubles;
    int count;
    struct request request; /* only in the view after the change */
};

static struct hf_error *look(const xmlDoc *cib, struct view *view)
{
    int64_t now = time(NULL);
    struct sched_input input = {
        .now = now, .utc_offset = hf_utc_offset(now), .show_scores = true, .probes_first = true};
    struct hf_error *error = NULL;

    *view = (struct view){.cib = cib};
    if (cib == NULL)
        return NULL;
    crm_edit_begin(&view->ids, hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration"));
    error = sched_run(cib, &input, &view->output);
    if (view->output != NULL)
        view->troubles = sched_troubles(view->output, &view->count);
    return error;
}

static void view_clear(struct view *view)
{
    if (view->cib != NULL)
        crm_edit_end(&view->ids);
    free(view->troubles);
    sched_output_free(view->output);
    *view = (struct view){0};
}

/* Whether ACLs let the user see any node's state (doc/access.md). Without that, the outcome cannot be
 * checked. */
static bool sees_states(const xmlDoc *cib)
{
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "status");

    HF_XML_EACH (state, status, "node_state")
        if (hf_xml_get(state, "crmd") != NULL)
            return true;
    return false;
}

/* Whether a resource is still to be started, promoted or moved, or its state is not known yet. */
static bool has_more_to_do(struct view *view)
{
    int count = 0, n_services = 0;
    const struct sched_change *changes = sched_changes(view->output, &count);
    const struct sched_service *services = sched_services(view->output, &n_services);

    for (int i = 0; i < count; i++)
        if (changes[i].resource != NULL && !changes[i].blocked)
            return true;
    for (int i = 0; i < n_services; i++)
        if (services[i].node == NULL && services[i].awaits_probe)
            return true;
    return false;
}

/* Reads the state once no actions are pending. The cluster may settle before it notices the change or a
 * guard's report, and failed actions are retried, so an earlier state is not conclusive. */
static struct hf_error *look_when_done(struct session *session, xmlDoc **cib, struct view *view)
{
    for (int64_t waited = 0;; waited += LOOK_MS) {
        struct hf_error *error = session_fresh(session, cib);

        if (error == NULL && *cib != NULL && sees_states(*cib))
            error = look(*cib, view);
        if (error != NULL || view->output == NULL || !has_more_to_do(view) || waited >= NOTICED_MS ||
            waited >= session->wait_ms)
            return error;
        view_clear(view);
        xmlFreeDoc(*cib);
        *cib = NULL;
        hf_sleep_ms(LOOK_MS);
        error = session_settle(session, session->wait_ms);
        if (error != NULL)
            return error;
    }
}

static const struct sched_trouble *same_before(const struct view *before, const struct sched_trouble *now)
{
    for (int i = 0; i < before->count; i++)
        if (strcmp(before->troubles[i].resource, now->resource) == 0 && before->troubles[i].kind == now->kind)
            return &before->troubles[i];
    return NULL;
}

static const xmlNode *outermost(const struct view *view, const char *id)
{
    const xmlNode *resource = view->cib == NULL ? NULL : crm_edit_find(&view->ids, id);

    while (resource != NULL && resource->parent != NULL && crm_is_resource(resource->parent))
        resource = resource->parent;
    return resource;
}

static bool is_requested(const struct view *now, const xmlNode *top)
{
    for (int i = 0; i < now->request.count; i++)
        if (outermost(now, now->request.ids[i]) == top)
            return true;
    return false;
}

/* Whether the configuration of the resource or its container has changed, or was already as requested. */
static bool is_changed(const struct view *before, const struct view *now, const char *id)
{
    const xmlNode *old = outermost(before, id), *new = outermost(now, id);
    HF_CLEANUP(hf_freep) char *text = NULL, *other = NULL;

    if (before->cib == NULL || new == NULL)
        return false;
    if (old == NULL || is_requested(now, new))
        return true;
    text = hf_xml_text(old, false);
    other = hf_xml_text(new, false);
    return strcmp(text, other) != 0;
}

/* A resource on the wrong node still counts as running. So does a clone that lacks an instance, unless the
 * instance has failed. */
static bool runs(const struct sched_trouble *trouble)
{
    return trouble->kind == SCHED_TROUBLE_NOT_PREFERRED ||
           (trouble->kind == SCHED_TROUBLE_NO_INSTANCE && trouble->reason.kind != SCHED_CAUSE_FAILED);
}

/* An instance is meant to be missing on a node in standby, even if it has failed there earlier. */
static bool is_in_standby(const struct view *view, const struct sched_trouble *trouble)
{
    const struct status_model *model = sched_status(view->output);

    for (int i = 0; i < model->n_nodes && trouble->kind == SCHED_TROUBLE_NO_INSTANCE; i++)
        if (strcmp(model->nodes[i].name, trouble->node) == 0)
            return model->nodes[i].standby && !model->nodes[i].standby_onfail;
    return false;
}

/* Whether the resource has stopped because the command has disabled one that it depends on. */
static bool follows_stop(const struct view *before, const struct sched_trouble *trouble)
{
    const struct sched_trouble root = {.resource = trouble->reason.root_resource,
                                       .kind = SCHED_TROUBLE_STOPPED};

    return trouble->reason.kind == SCHED_CAUSE_DISABLED && root.resource != NULL &&
           outermost(before, root.resource) != NULL && same_before(before, &root) == NULL;
}

static bool is_told_to_start(const struct view *view, const char *id)
{
    const char *role = cib_own_value(crm_edit_find(&view->ids, id), CIB_META, "target-role");

    return role != NULL && strcasecmp(role, "Started") == 0;
}

static bool is_named(const struct view *now, const char *id)
{
    for (int i = 0; i < now->request.count; i++)
        if (strcmp(now->request.ids[i], id) == 0)
            return true;
    return false;
}

/* Whether the command has started a resource that still needs a disabled one. */
static bool is_started_in_vain(const struct view *before, const struct view *now,
                               const struct sched_trouble *trouble)
{
    return trouble->kind == SCHED_TROUBLE_STOPPED && same_before(before, trouble) != NULL &&
           outermost(before, trouble->resource) != NULL && outermost(now, trouble->resource) != NULL &&
           (!is_told_to_start(before, trouble->resource) || is_named(now, trouble->resource)) &&
           is_told_to_start(now, trouble->resource);
}

static bool is_in_maintenance(const struct view *view)
{
    bool on = false;

    return view->cib != NULL &&
           hf_parse_bool(cib_property(xmlDocGetRootElement(view->cib), "maintenance-mode"), &on) && on;
}

static bool awaits_lost_node(const struct sched_trouble *trouble)
{
    return trouble->kind == SCHED_TROUBLE_AWAITS_TAKEOVER || trouble->kind == SCHED_TROUBLE_AWAITS_FENCING ||
           trouble->kind == SCHED_TROUBLE_UNMONITORED;
}

static bool counts(const struct view *before, const struct view *now, const struct sched_trouble *trouble,
                   const char *named)
{
    const struct sched_trouble *old = same_before(before, trouble);
    const xmlNode *resource = named == NULL ? NULL : crm_edit_find(&now->ids, named);
    bool concerned = (resource != NULL && resource_covers(resource, trouble->resource)) ||
                     is_changed(before, now, trouble->resource);
    bool failed = trouble->reason.rank == SCHED_RANK_FAILURE;

    if (trouble->reason.kind == SCHED_CAUSE_DISABLED && is_started_in_vain(before, now, trouble))
        return true;
    if (runs(trouble) || is_in_standby(now, trouble) || trouble->reason.rank == SCHED_RANK_WANTED ||
        follows_stop(before, trouble))
        return false;
    if (awaits_lost_node(trouble) && (concerned || is_in_maintenance(before)) && !is_in_maintenance(now))
        return true;
    if (concerned)
        return old == NULL || trouble->reason.rank != SCHED_RANK_LEFT || named != NULL;
    if (before->cib == NULL && named == NULL)
        return failed || trouble->reason.kind == SCHED_CAUSE_BLOCKED;
    if (trouble->reason.kind == SCHED_CAUSE_BLOCKED) /* for example by a failed stop */
        return before->cib != NULL && old == NULL;
    /* Every change retries failed resources, so a repeated failure is not blamed on this change. */
    return failed && before->cib != NULL && (old == NULL || old->reason.rank != SCHED_RANK_FAILURE);
}

/* Its nodes choose the primary in the background, and know the reason better than the scheduler does. */
static bool is_database_without_primary(const struct view *view, const struct sched_trouble *trouble)
{
    return trouble->kind == SCHED_TROUBLE_NOT_PROMOTED && trouble->reason.kind != SCHED_CAUSE_CONSTRAINT &&
           cib_database(xmlDocGetRootElement(view->cib), trouble->resource) != NULL;
}

/* Between two attempts, the plan shows no action. */
static bool has_failed_promotion(const struct view *view, const char *id)
{
    const struct status_model *model = sched_status(view->output);

    for (int i = 0; i < model->n_failures; i++)
        if (strcmp(model->failures[i].resource, id) == 0 &&
            strcmp(model->failures[i].operation, "promote") == 0)
            return true;
    return false;
}

/* Returns a changed database that the cluster is still trying to promote, or NULL. */
static const char *find_unpromoted_database(const struct view *before, struct view *now)
{
    int count = 0;
    const struct sched_service *services = now->output != NULL ? sched_services(now->output, &count) : NULL;

    for (int i = 0; i < count; i++)
        if (services[i].node == NULL && !services[i].is_disabled &&
            (has_failed_promotion(now, services[i].primitive) ||
             (has_more_to_do(now) && (services[i].is_coming || services[i].failed.cause != NULL))) &&
            cib_database(xmlDocGetRootElement(now->cib), services[i].id) != NULL &&
            is_changed(before, now, services[i].id))
            return services[i].id;
    return NULL;
}

static int tell_unpromoted_database(const struct view *before, struct view *now, struct hf_buf *text)
{
    const char *id = find_unpromoted_database(before, now);

    if (id != NULL)
        hf_buf_printf(text, "'%s' has no primary yet\nhint: run 'holdfast postgres status'", id);
    return id != NULL;
}

static bool expects_primary(const struct view *before, struct view *now, const char *named)
{
    for (int i = 0; i < now->count; i++)
        if (is_database_without_primary(now, &now->troubles[i]) &&
            counts(before, now, &now->troubles[i], named))
            return true;
    return find_unpromoted_database(before, now) != NULL;
}

/* The fault of a VIP that has just been changed may still describe its old parameters. */
static bool expects_guard(const struct view *before, const struct view *now)
{
    for (int i = 0; i < now->count; i++)
        if (now->troubles[i].reason.kind == SCHED_CAUSE_VIP_FAULT &&
            same_before(before, &now->troubles[i]) != NULL &&
            is_changed(before, now, now->troubles[i].resource))
            return true;
    return false;
}

static bool expects_check(const struct view *before, const struct view *now, int64_t waited_ms)
{
    struct unready unready = readiness_find(before->cib, now->cib);

    return unready.resource != NULL && waited_ms < (unready.is_expected ? READY_MS : NOTICED_MS);
}

static void warn_of_check(const xmlDoc *before, const xmlDoc *cib)
{
    struct unready unready = readiness_find(before, cib);

    if (unready.resource != NULL)
        hf_print_message("holdfast: warning: %s is running on %s, but has not passed its check\n"
                         "hint: run 'holdfast status'\n",
                         unready.resource, unready.node);
}

static bool is_warning(const struct status_failure *failure)
{
    return failure->rc == RUNNER_OCF_DEGRADED || failure->rc == RUNNER_OCF_DEGRADED_PROMOTED;
}

static bool has_failure(const struct status_model *model, const struct status_failure *failure)
{
    for (int i = 0; i < model->n_failures; i++)
        if (strcmp(model->failures[i].resource, failure->resource) == 0 &&
            strcmp(model->failures[i].node, failure->node) == 0 &&
            model->failures[i].call_id == failure->call_id)
            return true;
    return false;
}

/* A deployment that has broken a checked service on one node must not go on to the next. */
static bool is_failed_deployment(const struct view *before, const char *id)
{
    const xmlNode *resource = crm_edit_find(&before->ids, id);
    const char *role = hf_xml_is(resource, "primitive") ? cib_meta(resource, "target-role") : NULL;

    return role != NULL && strcasecmp(role, "Stopped") == 0 && cib_meta(resource, NODE_CHECK_META) != NULL;
}

/* A changed resource that runs in the end may have failed on the way, and moved to another node.  That is
 * only a warning for resources without a check, because scripts rely on the exit status. */
static int tell_failures(const struct view *before, const struct view *now, struct hf_buf *text)
{
    const struct status_model *model = sched_status(now->output);
    int bad = 0;

    for (const struct status_failure *one = model->failures; one < model->failures + model->n_failures;
         one++) {
        const char *reason = *one->exit_reason != '\0' ? one->exit_reason : one->rc_text;

        if (is_warning(one) || !is_changed(before, now, one->resource) ||
            has_failure(sched_status(before->output), one))
            continue;
        if (!is_failed_deployment(before, one->resource))
            hf_print_message("holdfast: warning: %s has failed on %s: %s\n", one->resource, one->node,
                             reason);
        else if (bad++ == 0)
            hf_buf_printf(text, "%s has failed on %s: %s\nhint: 'holdfast status' shows where it runs now",
                          one->resource, one->node, reason);
    }
    return bad > 0;
}

static bool may_improve(const struct view *before, struct view *now, const char *named, int64_t waited_ms)
{
    return expects_check(before, now, waited_ms) ||
           (waited_ms < VERIFIED_MS && expects_primary(before, now, named)) ||
           (waited_ms < RECHECKED_MS && expects_guard(before, now));
}

static struct hf_error *await_reports(struct session *session, const struct view *before, const char *named,
                                      xmlDoc **cib, struct view *now)
{
    const int64_t start = hf_monotonic_ms();
    const struct request request = now->request;
    struct hf_error *error = NULL;

    /* An instance that has just failed is no longer awaited, and the next look finds its successor. */
    for (bool was_awaited = false; error == NULL && hf_monotonic_ms() - start < session->wait_ms;) {
        bool is_awaited = may_improve(before, now, named, hf_monotonic_ms() - start);

        if (!is_awaited && !was_awaited)
            break;
        was_awaited = is_awaited;
        view_clear(now);
        xmlFreeDoc(HF_STEAL(*cib));
        hf_sleep_ms(LOOK_MS);
        error = look_when_done(session, cib, now);
        now->request = request;
    }
    return error;
}

static void tell(const struct view *now, const struct sched_trouble *trouble, struct hf_buf *text)
{
    static const struct sched_reason unproven = {.cause = "no node can become the primary yet",
                                                 .remedy = "run 'holdfast postgres status'"};
    const struct sched_reason *reason =
        is_database_without_primary(now, trouble) ? &unproven : &trouble->reason;

    hf_buf_printf(text, "%s'%s' is %s: %s%s%s%s%s", text->length > 0 ? "\n" : "", trouble->resource,
                  trouble->what, reason->node != NULL ? reason->node : "", reason->node != NULL ? ": " : "",
                  reason->cause != NULL ? reason->cause : "see 'holdfast explain'",
                  reason->remedy != NULL ? "\nhint: " : "", reason->remedy != NULL ? reason->remedy : "");
}

/* Whether the command has changed or named this proxy, and the proxy is meant to run. */
static bool is_concerned_proxy(const struct view *before, const struct view *now, const xmlNode *resource,
                               const char *named)
{
    const char *id = hf_xml_get_or(resource, "id", ""), *role;

    if (!hf_xml_is(resource, "primitive") ||
        facts_proxy_agent(hf_xml_get_or(resource_agent(resource), "type", "")) == NULL)
        return false;
    role = cib_meta(resource, "target-role");
    return (role == NULL || strcasecmp(role, "Stopped") != 0) &&
           ((named != NULL && resource_related(resource, named)) || is_changed(before, now, id));
}

static bool has_concerned_proxy(const struct view *before, const struct view *now, const xmlNode *parent,
                                const char *named)
{
    HF_XML_EACH_ANY (child, parent)
        if (crm_is_resource(child) &&
            (is_concerned_proxy(before, now, child, named) || has_concerned_proxy(before, now, child, named)))
            return true;
    return false;
}

/* A proxy that refuses a new configuration keeps running with the old one, so no operation has failed.
 * Returns the number of refusals. */
static int tell_refusals(struct session *session, const struct view *before, const struct view *now,
                         const char *named, struct hf_buf *text)
{
    const xmlNode *root = xmlDocGetRootElement(now->cib);
    HF_CLEANUP(check_answers_clear) struct check_answers answers = {0};
    int count = 0;

    if (has_concerned_proxy(before, now, cib_section(root, "resources"), named))
        answers = check_answers_ask(session, true);
    for (size_t i = 0; i < answers.count; i++) {
        HF_CLEANUP(facts_clear) struct facts facts = {0};

        facts_parse(&facts, answers.list[i].text);
        FACTS_EACH (fact, &facts, FACT_PROXY_REFUSED)
            if (!fact_is(fact, 3, "useless") &&
                observed_may_run(root, fact->field[2], answers.list[i].node) &&
                is_concerned_proxy(before, now, crm_edit_find(&now->ids, fact->field[2]), named) &&
                ++count <= TOLD)
                hf_buf_printf(text, "%s'%s' on %s refuses its configuration: %s", count > 1 ? "\n" : "",
                              fact->field[2], answers.list[i].node, fact->field[1]);
    }
    return count;
}

static bool is_blocked(struct view *view, const char *id)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(view->output, &count);

    for (int i = 0; i < count; i++)
        if (changes[i].blocked && changes[i].resource != NULL && strcmp(changes[i].resource, id) == 0)
            return true;
    return false;
}

/* Returns the number of stops that are blocked.  An unmanaged resource is not expected to stop yet. */
static int tell_missing_stops(const struct session *session, const struct view *before, struct view *now,
                              struct hf_buf *text)
{
    int count = 0, bad = 0;
    const struct sched_service *services = sched_services(now->output, &count);

    for (const struct sched_service *one = services; one < services + count; one++) {
        const char *node;

        if (!one->is_disabled || !is_changed(before, now, one->id))
            continue;
        node =
            one->node != NULL ? one->node : status_stray_node(xmlDocGetRootElement(now->cib), one->primitive);
        if (node == NULL)
            continue;
        if (!is_blocked(now, one->id) && !session->result.warned_of_unmanaged)
            hf_print_message(
                "holdfast: warning: %s is disabled, but still runs on %s\nhint: run 'holdfast explain %s'\n",
                one->id, node, one->id);
        else if (is_blocked(now, one->id) && ++bad <= TOLD)
            hf_buf_printf(text, "%s'%s' cannot stop on %s\nhint: run 'holdfast explain %s'",
                          bad > 1 ? "\n" : "", one->id, node, one->id);
    }
    return bad;
}

/* Returns the number of lost nodes that have parked a resource which this change has deleted. */
static int tell_left_behind(const struct view *before, const struct view *now, struct hf_buf *text)
{
    const struct status_model *model = sched_status(now->output);
    int bad = 0;

    for (const struct status_node *node = model->nodes; node < model->nodes + model->n_nodes; node++) {
        HF_CLEANUP(hf_freep)
        char *ids = status_parked_but_deleted(xmlDocGetRootElement(now->cib), model, node);
        HF_CLEANUP(hf_freep)
        char *earlier =
            status_parked_but_deleted(xmlDocGetRootElement(now->cib), sched_status(before->output), node);

        if ((!node->online || node->has_left) && ids != NULL &&
            (earlier == NULL || strcmp(ids, earlier) != 0) && ++bad <= TOLD)
            hf_buf_printf(
                text, "%s'%s' may still be running on %s, which is out of reach\nhint: see 'holdfast status'",
                bad > 1 ? "\n" : "", ids, node->name);
    }
    return bad;
}

static struct hf_error *check(struct session *session, const xmlDoc *before, const char *named,
                              struct request request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct view then = {0}, now = {0};
    int bad = 0;
    struct hf_error *error = session->file != NULL ? NULL : look_when_done(session, &cib, &now);

    if (error == NULL && now.output != NULL)
        error = look(before, &then);
    now.request = request;
    if (error == NULL)
        error = await_reports(session, &then, named, &cib, &now);
    for (int i = 0; i < now.count; i++)
        if (counts(&then, &now, &now.troubles[i], named) && ++bad <= TOLD)
            tell(&now, &now.troubles[i], &text);
    if (error == NULL && now.output != NULL && bad == 0)
        bad = tell_unpromoted_database(&then, &now, &text);
    if (error == NULL && now.output != NULL && bad == 0)
        bad = tell_refusals(session, &then, &now, named, &text);
    if (error == NULL && now.output != NULL && bad == 0)
        bad = tell_missing_stops(session, &then, &now, &text);
    if (error == NULL && now.output != NULL && then.output != NULL && bad == 0)
        bad = stuck_describe(then.output, now.output, &text);
    if (error == NULL && now.output != NULL && then.output != NULL && bad == 0)
        bad = tell_left_behind(&then, &now, &text);
    if (error == NULL && now.output != NULL && then.output != NULL && bad == 0)
        bad = tell_failures(&then, &now, &text);
    if (error == NULL && bad == 0)
        warn_of_check(before, cib);
    view_clear(&then);
    view_clear(&now);
    if (error != NULL || bad == 0)
        return error;
    if (bad > TOLD)
        hf_buf_printf(&text, "\nand %d more ('holdfast status')", bad - TOLD);
    return hf_error_new(HF_FAILED, "the change was made, but %s", hf_buf_text(&text));
}

struct hf_error *outcome_check(struct session *session, const xmlDoc *before, const char *named)
{
    return check(session, before, named, (struct request){0});
}

struct hf_error *outcome_check_request(struct session *session, const xmlDoc *before, char *const *ids,
                                       int count)
{
    return check(session, before, NULL, (struct request){ids, count});
}

struct hf_error *outcome_await_checks(struct session *session, const xmlDoc *before)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct view then = {0}, now = {0};
    struct hf_error *error = session_fresh(session, &cib);

    if (error != NULL || readiness_find(before, cib).resource == NULL)
        return error;
    error = look(before, &then);
    if (error == NULL)
        error = look(cib, &now);
    if (error == NULL)
        error = await_reports(session, &then, NULL, &cib, &now);
    if (error == NULL)
        warn_of_check(before, cib);
    view_clear(&then);
    view_clear(&now);
    return error;
}

static bool served_in(const struct sched_service *services, int count, const char *id)
{
    for (int i = 0; i < count; i++)
        if (strcmp(services[i].id, id) == 0)
            return services[i].node != NULL;
    return false;
}

static bool has_moved(const struct sched_service *old, int count, const struct sched_service *service)
{
    for (int i = 0; i < count; i++)
        if (strcmp(old[i].id, service->id) == 0)
            return old[i].node != NULL && service->node != NULL && strcmp(old[i].node, service->node) != 0;
    return false;
}

static void warn_of_loss(const struct sched_service *service)
{
    const struct sched_reason *failure = &service->failed;

    if (failure->cause != NULL)
        hf_print_message("holdfast: warning: %s has failed on %s and runs on no other node: %s\n",
                         service->id, failure->node, failure->cause);
    else
        hf_print_message("holdfast: warning: %s is no longer %s\n", service->id,
                         service->is_promotable ? "promoted" : "running");
    hf_print_message("hint: run 'holdfast explain %s'\n", service->id);
}

void outcome_warn_of_losses(struct session *session, const xmlDoc *before)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct view then = {0}, now = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = look_when_done(session, &cib, &now);

    if (error == NULL && now.output != NULL)
        error = look(before, &then);
    if (error != NULL) {
        hf_print_message("holdfast: warning: cannot tell whether all resources still run: %s\n",
                         hf_error_text(error));
    } else if (then.output != NULL) {
        int n_old = 0, count = 0;
        const struct sched_service *old = sched_services(then.output, &n_old);
        const struct sched_service *services = sched_services(now.output, &count);

        for (int i = 0; i < count; i++) {
            if (services[i].node == NULL && !services[i].is_disabled && !services[i].is_coming &&
                served_in(old, n_old, services[i].id))
                warn_of_loss(&services[i]);
            else if (services[i].alone.cause != NULL && has_moved(old, n_old, &services[i]))
                hf_print_message("holdfast: warning: %s is on %s, where %s is not running: %s\n",
                                 services[i].primitive, services[i].node, services[i].alone.on,
                                 services[i].alone.cause);
        }
    }
    view_clear(&then);
    view_clear(&now);
}
