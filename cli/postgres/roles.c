/* roles.c - `holdfast postgres switchover' and `promote'. */
#include <string.h>

#include "cli/config/until.h"
#include "cli/postgres/helpers.h"
#include "cli/postgres/operations.h"
#include "cli/postgres/pause.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "lib/process/interrupts.h"

enum { GRANT_MS = 20000, PROMOTION_MS = 60000, REJOIN_MS = 30000, REPLAY_LAG_LIMIT = 256 << 20 };

static struct hf_error *switchover_find_risk(const struct postgres_view *view,
                                             const struct status_database_node *target)
{
    static const enum finding_code risks[] = {FINDING_DATABASE_SETTINGS_DIFFER, FINDING_DATABASE_CONFIG_ERROR,
                                              FINDING_DATABASE_DISK_FULL};
    const struct status_database *database = view->database;
    const char *name = target->node->name;

    if (status_database_address_obstacle(database) != NULL)
        return hf_error_new(HF_REFUSED, "%s may not follow: %s", database->address->id,
                            status_database_address_obstacle(database));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(risks); i++) {
        const struct finding *finding =
            findings_find(&view->snapshot.report->findings, risks[i], view->id, name);

        if (finding != NULL)
            return hf_error_new(HF_REFUSED, "%s\nhint: run 'holdfast postgres status'", finding->message);
    }
    if (target->replay_lag_bytes > REPLAY_LAG_LIMIT ||
        (target->replay_lag_bytes > 0 &&
         status_database_problem(database, database->primary, DATABASE_LAG) != NULL &&
         database->n_nodes == 2))
        return hf_error_new(HF_REFUSED, "the replay on %s lags, and writes would stop until it has caught up",
                            name);
    return NULL;
}

static struct hf_error *switchover_check_target(const struct postgres_view *view,
                                                const struct status_database_node *target)
{
    static const enum database_problem obstacles[] = {DATABASE_NOT_REPLICATING, DATABASE_NOT_PROMOTABLE,
                                                      DATABASE_REPLAY_PAUSED, DATABASE_NOT_SERVING};
    const char *name = target->node->name;

    if (!target->node->online || target->node->standby || target->node->maintenance)
        return hf_error_new(HF_REFUSED, "%s is offline, in standby or in maintenance", name);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(obstacles); i++)
        if (status_database_problem(view->database, target, obstacles[i]) != NULL)
            return hf_error_new(HF_REFUSED, "%s cannot take over: %s", name,
                                status_database_problem(view->database, target, obstacles[i]));
    if (target == view->database->successor && view->database->service->no_spare.cause != NULL &&
        view->database->service->no_spare.kind == SCHED_CAUSE_NODE_JOINING)
        return hf_error_new(HF_REFUSED, "%s cannot take over yet: %s", name,
                            view->database->service->no_spare.cause);
    if (target->replication == NULL && target != view->database->successor)
        return hf_error_new(
            HF_REFUSED, "%s is not streaming from the primary\nhint: run 'holdfast postgres status'", name);
    return view->session->force
               ? NULL
               : hf_error_wrap(switchover_find_risk(view, target), "refused (--force overrides)");
}

/* Unlike `resource clear', this leaves the administrator's bans alone. */
static struct hf_error *switchover_clear(struct crm_edit *edit, void *context)
{
    if (crm_edit_find(edit, context) != NULL)
        crm_edit_remove(edit, crm_edit_find(edit, context));
    until_note(edit, "", context, NULL);
    return NULL;
}

/* The scheduler avoids a node whose promotion has failed, but this one has just proved its data. */
static struct hf_error *switchover_forget_failure(const struct postgres_view *view, const char *target)
{
    const struct status_model *model = view->snapshot.report->model;

    for (const struct status_failure *failure = model->failures;
         failure < model->failures + model->n_failures; failure++) {
        HF_CLEANUP(hf_xml_node_freep) xmlNode *request = NULL;
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        HF_CLEANUP(hf_freep) char *text = NULL;
        struct hf_error *error;

        if (strcmp(failure->resource, view->id) != 0 || strcmp(failure->node, target) != 0)
            continue;
        request = xmlNewNode(NULL, (const xmlChar *)"cleanup");
        hf_xml_set(request, "resource", view->id);
        hf_xml_set(request, "node", target);
        text = hf_xml_text(request, false);
        error = session_call(view->session, text, SESSION_CALL_MS, &reply);
        return error != NULL ? error : session_settle(view->session, GRANT_MS);
    }
    return NULL;
}

/* The move expires, so even a command that is killed leaves no preference behind. */
static struct hf_error *switchover_move(struct postgres_view *view, char *target)
{
    HF_CLEANUP(hf_freep)
    char *clone = hf_strdup(view->database->clone), *constraint = hf_asprintf("cli-prefer-%s", clone);
    char *move[] = {(char *)"move", clone, target, (char *)"--for", (char *)"30s", NULL};
    struct session *session = view->session;
    struct hf_writer *writer = session->writer;
    struct hf_error *error, *cleared;
    struct hf_child holder;
    bool force = session->force;
    sigset_t signals;

    error = postgres_pause(view, &holder);
    if (error != NULL)
        return error;
    session->writer = hf_writer_new(HF_WRITER_TEXT);
    session->force = false;
    signals = interrupts_defer();
    error = run_move(session, HF_ARRAY_LENGTH(move) - 1, move);
    if (error == NULL)
        error = postgres_view_await(view, target, POSTGRES_PRIMARY, PROMOTION_MS);
    error = postgres_resume(&holder, error);
    cleared = session_change(
        session,
        &(struct session_edit){.editor = switchover_clear, .is_internal = true, .context = constraint}, NULL);
    interrupts_allow(&signals);
    hf_writer_free(session->writer);
    session->writer = writer;
    session->force = force;
    result_forget(session);
    if (error == NULL && cleared != NULL)
        hf_print_message("holdfast: warning: the constraint %s stays, but expires within 30 s: %s\n",
                         constraint, hf_error_text(cleared));
    hf_error_free(cleared);
    return error;
}

/* A preference for the old primary would move the database back as soon as that node has rejoined. */
static struct hf_error *switchover_confirm(struct postgres_view *view, const char *former, const char *target)
{
    HF_CLEANUP(hf_error_freep)
    struct hf_error *delay = postgres_view_await(view, former, POSTGRES_STREAMING, REJOIN_MS);
    const struct sched_service *address;
    struct hf_error *error;

    hf_error_free(session_settle(view->session, REJOIN_MS));
    error = postgres_view_refresh(view);
    if (error != NULL)
        return error;
    if (view->database->primary != status_database_node(view->database, target))
        return hf_error_new(HF_FAILED,
                            "%s was promoted, but is no longer the primary\nhint: 'holdfast explain %s' "
                            "shows whether a constraint prefers another node",
                            target, view->database->clone);
    address = view->database->address;
    if (address != NULL && address->node != NULL && strcmp(address->node, target) != 0)
        return hf_error_new(HF_FAILED, "%s was promoted, but %s is on %s\nhint: run 'holdfast explain %s'",
                            target, address->id, address->node, address->id);
    if (delay != NULL)
        hf_print_message("holdfast: warning: %s\n", hf_error_text(delay));
    hf_write_string(view->session->writer, "primary", NULL, target);
    return result_add(view->session, NULL, "%s is now the primary of %s.", target, view->id);
}

struct hf_error *postgres_switchover(struct postgres_view *view, int count, char **words)
{
    const struct status_database_node *node;
    HF_CLEANUP(hf_freep) char *former = NULL, *target = NULL, *question = NULL;
    struct hf_error *error = postgres_view_settle(view);

    node = error == NULL ? view->database->successor : NULL;
    if (error == NULL && count > 0)
        error = postgres_view_node(view, words[0], &node);
    if (error != NULL)
        return error;
    if (node == NULL)
        return hf_error_new(HF_REFUSED, "no standby can take over\nhint: run 'holdfast postgres status'");
    if (node == view->database->primary)
        return result_add(view->session, NULL, "%s is already the primary of %s.", node->node->name,
                          view->id);
    former = hf_strdup(view->database->primary->node->name);
    target = hf_strdup(node->node->name);
    question = hf_asprintf("prefer %s", target);
    error = switchover_check_target(view, node);
    if (error == NULL && node->is_started)
        error = helpers_ask(view->session, target, view->id, "idle", NULL, NULL);
    if (error == NULL && view->database->primary->is_promoted)
        error = helpers_ask(view->session, former, view->id, question, NULL, NULL);
    if (error == NULL)
        error = postgres_view_await(view, target, POSTGRES_SUCCESSOR, GRANT_MS);
    if (error == NULL)
        error = switchover_forget_failure(view, target);
    if (error == NULL)
        error = switchover_move(view, target);
    return error != NULL ? error : switchover_confirm(view, former, target);
}

/* --- forcing a promotion --- */

struct choice {
    const char *attribute, *node;
};

static struct hf_error *promote_edit(struct crm_edit *edit, void *context)
{
    const struct choice *choice = context;

    HF_XML_EACH (node, hf_xml_child(edit->configuration, "nodes"), "node") {
        const char *score = cib_node_attribute(node, choice->attribute);

        if (strcmp(hf_xml_get_or(node, "uname", ""), choice->node) == 0)
            crm_edit_set_attribute(edit, node, CIB_ATTRIBUTES, choice->attribute, DATABASE_FORCED);
        else if (score != NULL && strcmp(score, DATABASE_FORCED) == 0)
            crm_edit_set_attribute(edit, node, CIB_ATTRIBUTES, choice->attribute, DATABASE_INELIGIBLE);
    }
    return NULL;
}

static struct hf_error *promote_compare(const struct status_database *database,
                                        const struct status_database_node *node)
{
    for (const struct status_database_node *other = database->nodes;
         other < database->nodes + database->n_nodes; other++)
        if (other->is_proven && other->system == node->system &&
            (other->wal_end > node->wal_end || other->timeline > node->timeline))
            return hf_error_new(HF_REFUSED,
                                "refused (--force overrides): %s has WAL that %s lacks\nhint: 'holdfast "
                                "postgres status' shows each node's timeline and last WAL record",
                                other->node->name, node->node->name);
    return NULL;
}

static struct hf_error *promote_check(const struct postgres_view *view,
                                      const struct status_database_node *node)
{
    const struct status_database *database = view->database;
    struct hf_error *error;

    for (const struct status_database_node *other = database->nodes;
         other < database->nodes + database->n_nodes; other++) {
        if (other == node || strcmp(other->role, "stopped") == 0)
            continue;
        if (other != database->primary && other->is_promoted)
            return hf_error_new(HF_REFUSED,
                                "the cluster is changing the role of %s\nhint: try again in a few seconds",
                                other->node->name);
        if (other == database->primary)
            return hf_error_new(HF_REFUSED,
                                "%s is the primary of %s\nhint: use 'holdfast postgres switchover %s'; to "
                                "replace its data, run 'holdfast resource stop %s' first",
                                other->node->name, view->id, node->node->name, database->clone);
    }
    if (!node->node->online || strcmp(node->role, "empty") == 0 || strcmp(node->role, "invalid") == 0)
        return hf_error_new(HF_REFUSED, "%s is offline or has no database", node->node->name);
    if (node->is_unrecovered)
        return hf_error_new(HF_REFUSED,
                            "%s has a restored backup whose recovery has not finished\nhint: stop %s, and "
                            "finish the recovery with pg_ctl first",
                            node->node->name, database->clone);
    /* The order would outlast that node's return, and then discard its commits. */
    if (database->service != NULL && database->service->lost_on != NULL)
        return hf_error_new(
            HF_REFUSED,
            "the cluster is still waiting for %s, which may run the database\nhint: try again "
            "when that wait has ended; if the node is off, run 'holdfast fence confirm %s'",
            database->service->lost_on, database->service->lost_on);
    error = view->session->force ? NULL : promote_compare(database, node);
    if (error != NULL)
        return error;
    if (node->node->standby)
        hf_print_message("holdfast: warning: %s is in standby, and no other node will be promoted\nhint: run "
                         "'holdfast node online %s'\n",
                         node->node->name, node->node->name);
    return command_confirm(view->session, "Commits that %s lacks will be lost. Promote it anyway?",
                           node->node->name);
}

struct hf_error *postgres_promote(struct postgres_view *view, int count, char **words)
{
    HF_CLEANUP(hf_freep) char *attribute = hf_asprintf(DATABASE_SCORE, view->id);
    const struct sched_service *service = view->database->service;
    struct session *session = view->session;
    const struct status_database_node *node;
    struct hf_error *error = postgres_view_node(view, words[0], &node);

    if (error == NULL && node == view->database->primary && view->database->is_managed)
        return result_add(session, NULL, "%s is already the primary of %s.", words[0], view->id);
    if (error == NULL)
        error = promote_check(view, node);
    if (error == NULL)
        error = session_change(session,
                               &(struct session_edit){.editor = promote_edit,
                                                      .is_internal = true,
                                                      .context = &(struct choice){attribute, words[0]}},
                               NULL);
    if (error != NULL)
        return error;
    result_forget(session);
    hf_write_string(session->writer, "node", NULL, words[0]);
    if (service == NULL || service->is_disabled || !view->database->is_managed || !node->is_started)
        return result_add(session, NULL, "%s becomes the primary when the cluster next runs %s there.",
                          words[0], view->database->clone);
    return result_add(session, postgres_view_await(view, words[0], POSTGRES_PRIMARY, PROMOTION_MS),
                      "%s is now the primary of %s.", words[0], view->id);
}
