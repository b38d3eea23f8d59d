/* move_check.c - see move_check.h. */
#include "cli/commands/move_check.h"

#include <string.h>
#include <time.h>

#include "cli/config/resources.h"
#include "cli/session/question.h"
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/sched/gateway.h"
#include "lib/clock.h"
#include "status/render/status.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/zone.h"
#include "proto/attributes.h"
#include "proto/facts/facts.h"
#include "proto/guard/track.h"
#include "proto/phrases.h"
#include "proto/vip_attribute.h"

enum { LOOK_MS = 250, PROBES_MS = 3000, NOTICED_MS = 10000, TRANSFER_MS = 15000 };

/* Without `live', the scheduler follows a move that a cluster would ignore, which shows what it would break.
 */
static struct hf_error *decide(const xmlDoc *cib, bool live, struct sched_output **output)
{
    int64_t now = time(NULL);
    struct sched_input input = {
        .now = now, .utc_offset = hf_utc_offset(now), .show_scores = true, .probes_first = live};

    *output = NULL;
    return sched_run(cib, &input, output);
}

xmlDoc *move_supposed(const xmlDoc *cib, const struct move *move)
{
    xmlDoc *copy = xmlCopyDoc((xmlDoc *)cib, 1);
    xmlNode *configuration = hf_xml_ensure(xmlDocGetRootElement(copy), "configuration");
    xmlNode *constraint = hf_xml_add(hf_xml_ensure(configuration, "constraints"), "rsc_location");
    const xmlNode *clone = resource_promotable(resource_in(cib, move->id));

    hf_xml_set(constraint, "id", "cli-supposed");
    hf_xml_set(constraint, "rsc", clone != NULL ? hf_xml_get(clone, "id") : move->id);
    hf_xml_set(constraint, "node", move->node);
    hf_xml_set(constraint, "score", move->away ? "-INFINITY" : "INFINITY");
    if (move->promoted)
        hf_xml_set(constraint, "role", "Promoted");
    return copy;
}

static struct hf_error *check_company(const xmlDoc *cib, const struct move *move)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *supposed = move_supposed(cib, move);
    struct sched_output *output;
    struct sched_reason reason;
    struct hf_error *error = decide(supposed, false, &output);

    if (error == NULL && sched_parted(output, move->id, move->node, &reason))
        error = hf_error_new(
            HF_REFUSED,
            "'%s' runs with %s, which would not be on %s%s%s%s%s\nhint: use --force to move it anyway",
            move->id, reason.resource, move->node, reason.cause != NULL ? ": " : "",
            reason.cause != NULL ? reason.cause : "", reason.remedy != NULL ? "\nhint: " : "",
            reason.remedy != NULL ? reason.remedy : "");
    sched_output_free(output);
    return error;
}

/* While the probes after a cleanup are running, the scheduler places nothing. */
struct hf_error *move_check_company(struct session *session, const xmlDoc *cib, const struct move *move)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *fresh = NULL;
    struct hf_error *error = check_company(cib, move);

    if (error == NULL || session->file != NULL || session_is_collecting(session))
        return error;
    hf_error_free(error);
    hf_error_free(session_settle(session, PROBES_MS));
    error = session_fresh(session, &fresh);
    return error != NULL ? error : check_company(fresh, move);
}

enum table { TABLE_THERE, TABLE_COMING, TABLE_MISSING };

static bool is_gateway(const xmlNode *root, const char *group)
{
    HF_XML_EACH (clone, cib_section(root, "resources"), "clone") {
        const xmlNode *member = resource_member(clone);
        const char *own = resource_is_own(member, "conntrackd") ? cib_parameter(member, "sync_group") : NULL;

        if (own != NULL && strcmp(own, group) == 0)
            return true;
    }
    return false;
}

static enum table table_on_target(const xmlDoc *cib, const struct move *move)
{
    const xmlNode *root = xmlDocGetRootElement(cib), *resource = resource_in(cib, move->id);
    const char *group =
        cib_parameter(cib_is_promotable(resource) ? resource_member(resource) : resource, "sync_group");
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(GATEWAY_TABLE_ATTRIBUTE "%s", group != NULL ? group : "");
    const char *target = cib_transient(cib_node_state(root, move->node), name), *sent = NULL;
    HF_CLEANUP(hf_freep) char **owners = NULL;
    int count = 0;
    bool is_owner = false;

    if (group != NULL && is_gateway(root, group))
        hf_error_free(status_locate(cib, move->id, true, &owners, &count));
    for (int i = 0; i < count; i++) {
        is_owner = is_owner || strcmp(owners[i], move->node) == 0;
        sent = cib_transient(cib_node_state(root, owners[i]), name);
        free(owners[i]);
    }
    if (count == 0 || is_owner || gateway_has_table(target, sent))
        return TABLE_THERE;
    return target == NULL || strcmp(target, GATEWAY_TABLE_UNREACHABLE) == 0 ? TABLE_MISSING : TABLE_COMING;
}

struct hf_error *move_check_table(struct session *session, const xmlDoc *cib, const struct move *move)
{
    enum table table =
        cib_node(xmlDocGetRootElement(cib), move->node) == NULL ? TABLE_THERE : table_on_target(cib, move);

    for (int waited = 0; table == TABLE_COMING && !session->dry_run && waited < TRANSFER_MS;
         waited += LOOK_MS) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *fresh = NULL;
        struct hf_error *error;

        hf_sleep_ms(LOOK_MS);
        error = session_fresh(session, &fresh);
        if (error != NULL)
            return error;
        table = resource_in(fresh, move->id) == NULL ? TABLE_THERE : table_on_target(fresh, move);
    }
    if (table == TABLE_THERE)
        return NULL;
    return hf_error_new(
        HF_REFUSED,
        "node %s has not received the connection table of '%s', so the move would break "
        "connections\nhint: run 'holdfast status' to see why, or use --force to move it anyway",
        move->node, move->id);
}

static bool warn_of_tracked_item(const xmlDoc *cib, const xmlNode *state, const struct move *move)
{
    const xmlNode *resource = resource_in(cib, move->id);
    const xmlNode *vip = cib_is_promotable(resource) ? resource_member(resource) : resource;
    HF_CLEANUP(hf_freep) char *attribute = hf_asprintf(NODE_VIP_ATTRIBUTE "%s", hf_xml_get_or(vip, "id", ""));
    const char *lowered = vip_attribute_after(cib_transient(state, attribute), "lowered");
    HF_CLEANUP(hf_freep) char *name = hf_strndup(lowered, strcspn(lowered, " ")), *item = NULL;

    if (*name == '\0')
        return false;
    item = track_explain_item(name, cib_parameter(vip, "track_script"), cib_parameter(vip, "track_check"));
    hf_print_message("holdfast: warning: on %s, %s" WORDS_TRACKED_DOWN "\n", move->node, item);
    return true;
}

static bool warn_of_missing_programs(const xmlDoc *cib, const xmlNode *state, const struct move *move)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    HF_CLEANUP(facts_clear) struct facts facts = {0};
    bool has_warned = false;

    facts_parse(&facts, cib_transient(state, facts_attribute(FACTS_MACHINE)));
    for (size_t i = 0; i < facts.count; i++) {
        const char *lacking, *resource = fact_hinders(&facts.item[i], &lacking);

        if (resource == NULL)
            continue;
        if (sets == NULL)
            sets = colocated_new(xmlDocGetRootElement(cib));
        if (!colocated_with(sets, resource, move->id))
            continue;
        hf_print_message(
            "holdfast: warning: %s cannot start on %s, because %s is missing or unusable there\n", resource,
            move->node, lacking);
        has_warned = true;
    }
    return has_warned;
}

struct hf_error *move_check_target(struct session *session, const xmlDoc *cib, const struct move *move)
{
    const xmlNode *state = cib_node_state(xmlDocGetRootElement(cib), move->node);
    bool has_warned = warn_of_tracked_item(cib, state, move);

    has_warned = warn_of_missing_programs(cib, state, move) || has_warned;
    return has_warned ? command_confirm(session, "Move %s there anyway?", move->id) : NULL;
}

/* Whether the VIP has other nodes, and its proxy, a service or a tracked item is down on all of them. */
static bool has_only_sick_backups(struct sched_output *output, const char *vip, const char *owner)
{
    int count = 0, backups = 0, sick = 0;
    const struct sched_promotion *list = sched_promotions(output, &count);

    for (int i = 0; i < count; i++)
        if (strcmp(list[i].resource, vip) == 0 && strcmp(list[i].node, owner) != 0) {
            backups++;
            sick += list[i].cannot_serve || list[i].has_fault;
        }
    return backups > 0 && sick == backups;
}

void move_warn_of_ban(const xmlDoc *cib, const struct move *ban)
{
    const xmlNode *resource = resource_in(cib, ban->id);
    struct sched_output *output;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = decide(cib, true, &output);
    int count = 0;
    const struct sched_service *services = error == NULL ? sched_services(output, &count) : NULL;

    for (int i = 0; i < count; i++)
        if (resource_related(resource, services[i].primitive) &&
            (services[i].no_spare.cause != NULL ||
             has_only_sick_backups(output, services[i].primitive, ban->node)))
            hf_print_message(
                "holdfast: warning: this may take the service down: no other node is ready to take over %s\n"
                "hint: 'holdfast status' shows why\n",
                services[i].primitive);
    sched_output_free(output);
}

char *move_elsewhere(const xmlDoc *cib, const struct move *away)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *supposed = move_supposed(cib, away);
    const xmlNode *clone = resource_promotable(resource_in(cib, away->id));
    struct sched_output *output;
    struct hf_error *error = decide(supposed, false, &output);
    const struct sched_promotion *list = NULL;
    char *node = NULL;
    int count = 0;

    if (error == NULL)
        list = sched_promotions(output, &count);
    for (int i = 0; i < count && node == NULL && clone != NULL; i++)
        if (list[i].promoted && resource_covers(clone, list[i].resource))
            node = hf_strdup(list[i].node);
    hf_error_free(error);
    sched_output_free(output);
    return node;
}

/* The request itself, and any other score in its favour, cannot be the reason why it had no effect. */
static bool is_against(const struct sched_reason *reason, const struct move *move)
{
    bool here = reason->node != NULL && strcmp(reason->node, move->node) == 0;

    return !here ||
           (move->away ? reason->kind != SCHED_CAUSE_MOVED || reason->score > 0 : reason->score <= 0);
}

static bool describe_reason(struct sched_output *output, const struct move *move, struct hf_buf *text)
{
    int count = 0;
    HF_CLEANUP(hf_freep)
    struct sched_reason *reasons = sched_explain(output, move->id, move->away ? NULL : move->node, &count);

    for (int i = 0; i < count; i++) {
        if (!is_against(&reasons[i], move))
            continue;
        hf_buf_printf(text, ": %s", reasons[i].cause);
        if (reasons[i].remedy != NULL)
            hf_buf_printf(text, "\nhint: %s", reasons[i].remedy);
        return true;
    }
    return false;
}

static bool describe_blocked_stop(struct sched_output *output, struct hf_buf *text)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(output, &count);

    for (const struct sched_change *change = changes; change < changes + count; change++) {
        if (!change->blocked || change->resource == NULL || change->from == NULL)
            continue;
        hf_buf_printf(text, ": '%s' cannot leave %s%s%s\nhint: run 'holdfast status' to see what blocks it",
                      change->resource, change->from, change->reason != NULL ? " due to " : "",
                      change->reason != NULL ? change->reason : "");
        return true;
    }
    return false;
}

/* The constraint of a move only equals an infinite stickiness or preference. */
static void describe_tie(struct sched_output *output, const struct move *move, struct hf_buf *text)
{
    enum { INFINITE = 1000000 };
    int count = 0;
    HF_CLEANUP(hf_freep) struct sched_reason *reasons = sched_explain(output, move->id, NULL, &count);

    for (int i = 0; !move->away && i < count; i++) {
        if (reasons[i].score < INFINITE || reasons[i].on != NULL || reasons[i].node == NULL ||
            strcmp(reasons[i].node, move->node) == 0)
            continue;
        hf_buf_printf(text, "\nA move overrides only finite scores, and this one on %s is infinite: %s",
                      reasons[i].node, reasons[i].cause);
        return;
    }
}

/* Returns an error with the first reason why the move did not take effect. */
static struct hf_error *explain_place(const xmlDoc *cib, const struct move *move)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf why = {0};
    struct sched_output *output;
    struct hf_error *error = decide(cib, true, &output);

    if (error != NULL)
        return error;
    if (!describe_reason(output, move, &why) && !describe_blocked_stop(output, &why))
        hf_buf_printf(&why, "\nhint: run 'holdfast explain %s' to see why", move->id);
    describe_tie(output, move, &why);
    sched_output_free(output);
    return hf_error_new(HF_FAILED, "despite the request, '%s' is %s %son %s%s", move->id,
                        move->away ? "still" : "not", move->promoted ? "promoted " : "", move->node,
                        hf_buf_text(&why));
}

static struct hf_error *look(struct session *session, const struct move *move, xmlDoc **cib, bool *done)
{
    char **nodes = NULL;
    int count = 0;
    bool there = false;
    struct hf_error *error = session_fresh(session, cib);

    if (error == NULL)
        error = status_locate(*cib, move->id, move->promoted, &nodes, &count);
    for (int i = 0; i < count; i++) {
        there = there || strcmp(nodes[i], move->node) == 0;
        free(nodes[i]);
    }
    free(nodes);
    *done = there != move->away;
    return error;
}

struct hf_error *move_came_up(struct session *session, const struct move *move, bool *up)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    char **nodes = NULL;
    int count = 0;
    struct hf_error *error = look(session, move, &cib, up);

    if (error == NULL && *up && move->away) {
        error = status_locate(cib, move->id, move->promoted, &nodes, &count);
        *up = count > 0;
    }
    for (int i = 0; i < count; i++)
        free(nodes[i]);
    free(nodes);
    return error;
}

static bool is_in_clone(const xmlNode *resource)
{
    while (hf_xml_is(resource, "primitive") || hf_xml_is(resource, "group"))
        resource = resource->parent;
    return !hf_xml_is(resource, "resources");
}

/* After a failed stop, a resource counts as active on the destination although it has not moved. */
static struct hf_error *check_is_single(const xmlDoc *cib, const struct move *move)
{
    const xmlNode *resource = resource_in(cib, move->id);
    struct hf_error *error = NULL;
    char **nodes = NULL;
    int count = 0;

    if (hf_xml_is(resource, "primitive") && !is_in_clone(resource))
        error = status_locate(cib, move->id, false, &nodes, &count);
    if (count > 1)
        error =
            hf_error_new(HF_FAILED, "'%s' may be running on both %s and %s\nhint: run 'holdfast explain %s'",
                         move->id, nodes[0], nodes[1], move->id);
    for (int i = 0; i < count; i++)
        free(nodes[i]);
    free(nodes);
    return error;
}

/* Polls for a while, because the cluster may settle before it notices the move, and the status lags behind a
 * moved address. */
struct hf_error *move_check_done(struct session *session, const struct move *move)
{
    for (int64_t waited = 0;; waited += LOOK_MS) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        bool done = false;
        struct hf_error *error = look(session, move, &cib, &done);

        if (error != NULL)
            return error;
        if (done)
            return check_is_single(cib, move);
        if (waited >= NOTICED_MS || waited >= session->wait_ms)
            return explain_place(cib, move);
        hf_sleep_ms(LOOK_MS);
        error = session_settle(session, session->wait_ms);
        if (error != NULL)
            return error;
    }
}
