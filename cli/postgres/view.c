/* view.c - see view.h. */
#include "cli/postgres/view.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/cib/databases.h"
#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/process/interrupts.h"

enum { POLL_MS = 300, GRANT_MS = 6000 };

static struct hf_error *view_choose(const xmlNode *cib, const char *id, char **chosen)
{
    const xmlNode *first = cib_next_database(cib, NULL),
                  *primitive = id != NULL ? cib_database(cib, id) : NULL;

    if (first == NULL && strcmp(hf_xml_get_or(cib, "have-quorum", "1"), "0") == 0)
        return hf_error_new(HF_NO_QUORUM,
                            "this partition has no quorum, and knows of no PostgreSQL database");
    if (first == NULL)
        return hf_error_new(HF_REFUSED, "the cluster has no PostgreSQL database\nhint: create one with "
                                        "'holdfast configure postgres ADDRESS'");
    if (id == NULL && cib_next_database(cib, first) == NULL)
        primitive = first;
    if (primitive == NULL)
        return id != NULL ? hf_error_new(HF_REFUSED, "there is no database '%s'", id)
                          : hf_error_new(HF_USAGE,
                                         "the cluster has several databases\nhint: choose one with id=NAME");
    *chosen = hf_strdup(hf_xml_get(primitive, "id"));
    return NULL;
}

struct hf_error *postgres_view_open(struct postgres_view *view, struct session *session, const char *id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);

    *view = (struct postgres_view){.session = session};
    if (error == NULL)
        error = view_choose(xmlDocGetRootElement(cib), id, &view->id);
    return error != NULL ? error : postgres_view_refresh(view);
}

struct hf_error *postgres_view_refresh(struct postgres_view *view)
{
    HF_CLEANUP(hf_freep) char *request = database_request(false, NULL, view->id, "observe");
    struct hf_error *error;

    snapshot_clear(&view->snapshot);
    check_answers_clear(&view->answers);
    view->database = NULL;
    view->answers = check_answers_request(view->session, request);
    view->snapshot = (struct snapshot){.fresh = view->answers.list, .fresh_count = view->answers.count};
    error = snapshot_take(view->session, &view->snapshot);
    if (error != NULL)
        return error;
    view->database = status_databases_find(&view->snapshot.report->databases, view->id);
    return view->database != NULL ? NULL
                                  : hf_error_new(HF_REFUSED, "the database '%s' has been deleted", view->id);
}

void postgres_view_clear(struct postgres_view *view)
{
    snapshot_clear(&view->snapshot);
    check_answers_clear(&view->answers);
    free(view->id);
}

struct hf_error *postgres_view_node(const struct postgres_view *view, const char *name,
                                    const struct status_database_node **node)
{
    *node = status_database_node(view->database, name);
    return *node != NULL ? NULL
                         : hf_error_new(HF_REFUSED, "'%s' is not one of the nodes of %s", name, view->id);
}

struct hf_error *postgres_view_need_primary(const struct postgres_view *view)
{
    if (!view->snapshot.report->has_quorum)
        return hf_error_new(HF_NO_QUORUM, "this partition has no quorum");
    if (!view->database->is_managed)
        return hf_error_new(HF_REFUSED,
                            "%s is in maintenance or not managed\nhint: end the maintenance first", view->id);
    if (view->database->primary == NULL)
        return hf_error_new(HF_REFUSED, "%s has no primary\nhint: run 'holdfast postgres status'", view->id);
    return NULL;
}

/* Waiting does not help a primary that is read-only or has no free connection. */
static bool view_primary_answers(const struct status_database *database)
{
    return strcmp(database->primary->role, "primary") == 0 &&
           facts_find(&database->primary->facts, FACT_DATABASE_SETTINGS, database->id, NULL) != NULL;
}

static bool view_has_reached(const struct status_database *database, const struct status_database_node *node,
                             enum postgres_goal goal)
{
    if (node == NULL || database->primary == NULL)
        return false;
    if (goal == POSTGRES_SERVED || goal == POSTGRES_PRIMARY)
        return (goal == POSTGRES_SERVED || node == database->primary) &&
               (status_database_problem(database, database->primary, DATABASE_NOT_SERVING) == NULL ||
                view_primary_answers(database));
    if (node == database->primary) /* A failover has overtaken the command. */
        return true;
    if (goal == POSTGRES_SUCCESSOR || strcmp(database->primary->role, "unknown") == 0)
        return node == database->successor;
    return database->successor != NULL && node->replication != NULL &&
           strcmp(node->replication, "streaming") == 0;
}

static struct hf_error *view_explain_delay(const struct status_database *database, const char *name,
                                           enum postgres_goal goal)
{
    static const char *const goals[] = {[POSTGRES_SERVED] = "the primary",
                                        [POSTGRES_PRIMARY] = "the primary",
                                        [POSTGRES_STREAMING] = "a working standby",
                                        [POSTGRES_SUCCESSOR] = "the synchronous standby"};
    const struct status_database_node *node = status_database_node(database, name);
    const char *problem = node == NULL
                              ? NULL
                              : status_database_problem(database, node,
                                                        goal <= POSTGRES_PRIMARY ? DATABASE_NOT_PROMOTABLE
                                                                                 : DATABASE_NOT_REPLICATING);
    HF_CLEANUP(hf_freep) char *lines = problem != NULL ? hf_hint_on_own_line(problem) : NULL;

    return hf_error_new(HF_TIMED_OUT, "%s is not %s yet%s%s", name, goals[goal], lines != NULL ? ": " : "\n",
                        lines != NULL ? lines : "hint: run 'holdfast postgres status'");
}

struct hf_error *postgres_view_await(struct postgres_view *view, const char *node, enum postgres_goal goal,
                                     int64_t limit_ms)
{
    int64_t deadline = hf_monotonic_ms() + (view->session->wait_ms > 0 ? view->session->wait_ms : limit_ms);

    for (;; hf_sleep_ms(POLL_MS)) {
        struct hf_error *error = postgres_view_refresh(view);

        if (error != NULL ||
            view_has_reached(view->database, status_database_node(view->database, node), goal))
            return error;
        if (hf_monotonic_ms() >= deadline || interrupts_are_pending())
            return view_explain_delay(view->database, node, goal);
    }
}

static bool view_expects_grant(const struct status_database *database)
{
    if (database->successor == NULL && database->service != NULL && database->service->is_unprobed)
        return true;
    for (size_t i = 0; i < database->n_nodes && database->successor == NULL && database->is_managed; i++)
        if (database->nodes[i].replication != NULL)
            return true;
    return false;
}

struct hf_error *postgres_view_settle(struct postgres_view *view)
{
    int64_t deadline = hf_monotonic_ms() + GRANT_MS;
    struct hf_error *error = NULL;

    while (error == NULL && view_expects_grant(view->database) && hf_monotonic_ms() < deadline) {
        hf_sleep_ms(POLL_MS);
        error = postgres_view_refresh(view);
    }
    return error != NULL ? error : postgres_view_need_primary(view);
}
