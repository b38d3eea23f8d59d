/* databases.c - findings about PostgreSQL resources.  The nodes describe the problems, and this file weighs
 * them. */
#include <string.h>

#include "lib/error_hint.h"
#include "status/find/evidence.h"
#include "status/find/finders.h"

static const enum finding_code codes[] = {
#define X(symbol, name) FINDING_DATABASE_##symbol,
    DATABASE_PROBLEMS(X)
#undef X
};

/* Returns false if the problem is to be expected in the database's present state. */
static bool weigh(const struct status_database *database, const struct status_database_node *node,
                  enum database_problem problem, enum finding_severity *severity)
{
    bool is_wanted = database->service != NULL && !database->service->is_disabled;
    enum finding_severity outage =
        is_wanted && database->service->is_critical ? SEVERITY_DOWN : SEVERITY_DEGRADED;

    *severity = SEVERITY_DEGRADED;
    switch (problem) {
    case DATABASE_NOT_SERVING:
        if (node == database->primary)
            *severity = outage;
        return node == database->primary || node == database->successor;
    case DATABASE_COMMITS_WAITING:
        *severity = outage;
        return node == database->primary;
    case DATABASE_NOT_PROMOTABLE:
        if (database->primary == NULL && database->candidate == NULL)
            *severity = outage;
        return is_wanted && (database->primary != NULL ? node != database->primary && node->is_synchronous
                                                       : !database->service->is_coming);
    case DATABASE_NOT_REPLICATING:
        return database->primary != NULL && node != database->primary;
    case DATABASE_OLD_DATA:
        *severity = SEVERITY_INFO;
        return true;
    default:
        return true;
    }
}

static bool has_other_primary(const struct status_database *database, const struct status_database_node *node)
{
    for (const struct status_database_node *other = database->nodes;
         other < database->nodes + database->n_nodes; other++)
        if (other != node && (other == database->primary || strcmp(other->role, "primary") == 0))
            return true;
    return false;
}

static void find_on_node(const struct status_database *database, const struct status_database_node *node,
                         struct findings *findings)
{
    for (enum database_problem problem = 0; problem < HF_ARRAY_LENGTH(codes); problem++) {
        const char *text = status_database_problem(database, node, problem);
        enum finding_severity severity;
        struct finding *finding;

        if (text == NULL || !weigh(database, node, problem, &severity))
            continue;
        finding =
            findings_add(findings, codes[problem], severity, database->id, node->node->name, "%s%s: %.*s",
                         database->id, problem == DATABASE_NOT_PROMOTABLE ? " cannot be promoted" : "",
                         hf_length_before_hint(text), text);
        if (problem == DATABASE_COMMITS_WAITING && !database->is_managed)
            finding_set_remedy(finding, "start the standby's server, or end the maintenance");
        else if (problem == DATABASE_NOT_PROMOTABLE && database->candidate != NULL &&
                 database->candidate != node)
            finding_set_remedy(finding, "the cluster is trying to promote %s",
                               database->candidate->node->name);
        else if (problem == DATABASE_SECOND_PRIMARY && !has_other_primary(database, node))
            finding_set_remedy(finding,
                               "the cluster stops this server and verifies its data when it next runs %s",
                               database->clone);
        else if (hf_hint_of(text) != NULL)
            finding_set_remedy(finding, "%s", hf_hint_of(text));
    }
    if (node->pending != NULL)
        finding_set_remedy(findings_add(findings, FINDING_DATABASE_RESTART_PENDING, SEVERITY_INFO,
                                        database->id, node->node->name,
                                        "%s: PostgreSQL on %s needs a restart for %s", database->id,
                                        node->node->name, node->pending),
                           "holdfast postgres restart id=%s", database->id);
}

/* A setting that awaits a restart is reported as that.  A standby may have more slots than the primary. */
static void find_differences(const struct status_database *database,
                             const struct status_database_node *standby, struct findings *findings)
{
    const struct status_database_node *primary = database->primary;
    const struct fact *own = facts_find(&standby->facts, FACT_DATABASE_SETTINGS, database->id, NULL),
                      *wanted = facts_find(&primary->facts, FACT_DATABASE_SETTINGS, database->id, NULL);
    HF_CLEANUP(hf_freep) char *list = own != NULL && wanted != NULL ? hf_strdup(wanted->field[1]) : NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};

    for (char *rest = list, *digest; own != NULL && (digest = strsep(&rest, " ")) != NULL;) {
        const char *name = strstr(own->field[1], digest) == NULL ? strsep(&digest, "=") : NULL;

        if (name != NULL && strstr(hf_buf_text(&names), name) == NULL &&
            (primary->pending == NULL || strstr(primary->pending, name) == NULL) &&
            (standby->pending == NULL || strstr(standby->pending, name) == NULL))
            hf_buf_printf(&names, "%s%s", names.length > 0 ? ", " : "", name);
    }
    if (strcmp(hf_buf_text(&names), DATABASE_SLOTS_DIGEST) == 0)
        finding_set_remedy(
            findings_add(findings, FINDING_DATABASE_SETTINGS_DIFFER, SEVERITY_DEGRADED, database->id,
                         standby->node->name,
                         "%s: the logical slots on %s are not synchronized yet, so a failover may lose one",
                         database->id, standby->node->name),
            "let their consumers catch up, or see the standby's log");
    else if (names.length > 0)
        finding_set_remedy(
            findings_add(
                findings, FINDING_DATABASE_SETTINGS_DIFFER, SEVERITY_DEGRADED, database->id,
                standby->node->name,
                "%s: %s differs from the primary in %s, so clients or backups may fail after a failover",
                database->id, standby->node->name, names.data),
            "use 'holdfast postgres set' for settings, and edit pg_hba.conf on all nodes");
}

/* Only a standby with the grant is sure to take over when the wait ends. */
static void explain_wait(const struct status_database *database, struct findings *findings)
{
    const char *lost = database->service != NULL ? database->service->lost_on : NULL;
    struct finding *waiting = findings_find(findings, FINDING_RESOURCE_WAITING, database->clone, NULL);

    if (waiting != NULL && lost != NULL && database->primary == NULL &&
        (database->candidate == NULL || strcmp(database->candidate->role, "standby") != 0))
        finding_set_remedy(
            waiting,
            "bring back %s, which may have the only current data; if it is lost for good, power it "
            "off and run 'holdfast fence confirm %s'",
            lost, lost);
}

/* The scheduler knows only that no instance has a score. */
static void explain_scheduler(const struct status_database *database, struct findings *findings)
{
    bool is_refused = database->primary == NULL && database->candidate == NULL &&
                      findings_find(findings, FINDING_DATABASE_NOT_PROMOTABLE, database->id, NULL) != NULL;
    struct finding *stopped = findings_find(findings, FINDING_RESOURCE_STOPPED, database->clone, NULL);
    struct finding *exposed = findings_find(findings, FINDING_NO_FAILOVER, database->clone, NULL);

    if (is_refused && stopped != NULL) {
        stopped->cause = FINDING_DATABASE_NOT_PROMOTABLE;
        finding_set_remedy(stopped, "holdfast postgres status");
    }
    if (exposed != NULL && database->successor == NULL && exposed->cause == FINDING_NONE)
        finding_set_remedy(exposed, "holdfast postgres status");
}

void find_database_problems(const struct status_report *report, struct findings *findings)
{
    for (size_t i = 0; i < report->databases.count && !evidence_quorum_is_elsewhere(report); i++) {
        const struct status_database *database = &report->databases.item[i];

        for (size_t k = 0; k < database->n_nodes; k++) {
            find_on_node(database, &database->nodes[k], findings);
            if (database->primary != NULL)
                find_differences(database, &database->nodes[k], findings);
        }
        explain_scheduler(database, findings);
        explain_wait(database, findings);
    }
}
