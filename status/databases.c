/* databases.c - see databases.h. */
#include "status/databases.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/cib/databases.h"
#include "status/find/evidence.h"
#include "status/observed/observed.h"
#include "status/report.h"

const char *status_database_problem(const struct status_database *database,
                                    const struct status_database_node *node, enum database_problem problem)
{
    const struct fact *fact =
        facts_find(&node->facts, FACT_DATABASE_PROBLEM, database->id, database_problem_name(problem));

    return fact != NULL ? fact->field[2] : NULL;
}

const struct status_database_node *status_database_node(const struct status_database *database,
                                                        const char *name)
{
    for (size_t i = 0; name != NULL && i < database->n_nodes; i++)
        if (strcmp(database->nodes[i].node->name, name) == 0)
            return &database->nodes[i];
    return NULL;
}

const struct status_database *status_databases_find(const struct status_databases *databases, const char *id)
{
    for (size_t i = 0; i < databases->count; i++)
        if (strcmp(databases->item[i].id, id) == 0 || strcmp(databases->item[i].clone, id) == 0)
            return &databases->item[i];
    return NULL;
}

static bool is_reachable(const struct status_report *report, const struct status_node *node)
{
    return node->online && !node->unclean && !evidence_is_unreachable(report, node);
}

static struct status_database_node read_node(const struct status_report *report, const char *id,
                                             const struct status_node *node)
{
    struct status_database_node result = {
        .node = node, .role = is_reachable(report, node) || node->has_left ? "unknown" : "offline"};
    const struct fact *fact;

    for (size_t i = 0; i < report->input.fresh_count; i++)
        if (strcmp(report->input.fresh[i].node, node->name) == 0)
            facts_parse(&result.facts, report->input.fresh[i].text);
    if (facts_find(&result.facts, FACT_DATABASE, id, NULL) == NULL && is_reachable(report, node) &&
        !node->has_left)
        facts_parse(&result.facts, cib_transient(cib_node_state(report->root, node->name),
                                                 facts_attribute(FACTS_DATABASES)));
    fact = facts_find(&result.facts, FACT_DATABASE, id, NULL);
    if (fact == NULL)
        return result;
    result.role = fact->field[1];
    result.timeline = fact_number(fact, 2);
    result.is_started = !fact_is(fact, 3, "stopped");
    result.is_promoted = fact_is(fact, 3, "promoted");
    result.pending = *fact->field[4] != '\0' ? fact->field[4] : NULL;
    result.lowers_limit = fact_is(fact, 5, "lowered");
    fact = facts_find(&result.facts, FACT_DATABASE_END, id, NULL);
    if (fact != NULL) {
        result.system = fact_number(fact, 1);
        result.wal_end = fact_number(fact, 2);
        result.is_proven = fact_is(fact, 3, "proven");
        result.is_unrecovered = fact_is(fact, 3, "unrecovered");
    }
    return result;
}

/* A transient score overrides the grant. */
static bool has_grant(const struct status_report *report, const char *id, const char *node)
{
    const char *name = hf_arena_printf(report->arena, DATABASE_SCORE, id),
               *score = cib_node_attribute(cib_node(report->root, node), name);

    return score != NULL && strcmp(score, DATABASE_ELIGIBLE) == 0 &&
           cib_transient(cib_node_state(report->root, node), name) == NULL;
}

static bool is_candidate(const struct status_report *report, const char *id,
                         const struct status_database_node *node)
{
    const char *claim = cib_transient(cib_node_state(report->root, node->node->name),
                                      hf_arena_printf(report->arena, DATABASE_SCORE, id));

    return node->is_started && (has_grant(report, id, node->node->name) ||
                                (claim != NULL && strcmp(claim, DATABASE_ELIGIBLE) == 0));
}

/* A node of version 0.3.0 reports no facts, so only its score is known. */
static void read_standby(const struct status_report *report, struct status_database *database,
                         struct status_database_node *standby)
{
    const struct fact *fact =
        facts_find(&database->primary->facts, FACT_DATABASE_STANDBY, database->id, standby->node->name);
    bool is_running = strcmp(standby->role, "standby") == 0 || strcmp(standby->role, "unknown") == 0;

    if (fact != NULL && is_running) {
        standby->replication = fact->field[2];
        standby->is_synchronous = fact_is(fact, 3, "sync");
        standby->lag_bytes = fact_number(fact, 4);
        standby->replay_lag_bytes = fact_number(fact, 5);
    }
    if (is_running && has_grant(report, database->id, standby->node->name) &&
        status_database_problem(database, standby, DATABASE_NOT_REPLICATING) == NULL)
        database->successor = standby;
}

const char *status_database_address_obstacle(const struct status_database *database)
{
    const struct sched_service *address = database->address;

    if (address == NULL || database->successor == NULL || database->service->no_spare.cause != NULL ||
        status_database_node(database, address->node) != database->primary)
        return NULL;
    return address->unmanaged.cause != NULL ? address->unmanaged.cause : address->no_spare.cause;
}

static const char *find_obstacle(const struct status_report *report, const struct status_database *database)
{
    const struct status_node *successor = database->successor != NULL ? database->successor->node : NULL;

    if (!report->has_quorum)
        return "this partition has no quorum";
    if (hf_xml_get(report->input.node, "stale") != NULL)
        return "corosync delivers nothing on this node, so the other nodes' state may be out of date";
    if (database->successor == NULL && database->service != NULL && database->service->is_unprobed)
        return "the cluster is still probing the database";
    if (database->primary == NULL)
        return "there is no primary";
    if (!database->is_managed)
        return "the database is in maintenance or not managed";
    if (successor == NULL)
        return "no running standby is known to have every commit";
    if (successor->standby || successor->maintenance || successor->shutdown)
        return hf_arena_printf(report->arena, "%s is in standby or maintenance, or is leaving",
                               successor->name);
    if (status_database_problem(database, database->successor, DATABASE_NOT_PROMOTABLE) != NULL)
        return hf_arena_printf(report->arena, "%s cannot be promoted", successor->name);
    if (!observed_reaches_majority(report, successor->name, database->primary->node->name))
        return hf_arena_printf(report->arena, "%s would not reach a majority of the lock servers",
                               successor->name);
    if (status_database_address_obstacle(database) != NULL)
        return hf_arena_printf(report->arena, "%s may not follow: %s", database->address->id,
                               status_database_address_obstacle(database));
    if (database->service->no_spare.cause != NULL && database->service->no_spare.node != NULL)
        return hf_arena_printf(report->arena, "%s cannot take over: %s", database->service->no_spare.node,
                               database->service->no_spare.cause);
    return database->service->no_spare.cause;
}

static bool is_managed(const struct status_model *model, const struct status_database *database)
{
    if (database->primary != NULL &&
        (database->primary->node->maintenance || database->service->unmanaged.cause != NULL))
        return false;
    for (int i = 0; i < model->n_resources; i++)
        if (strcmp(model->resources[i].id, database->clone) == 0)
            return model->resources[i].managed;
    return true;
}

static const struct sched_service *find_address(const struct status_report *report, const char *clone)
{
    HF_XML_EACH (colocation, cib_section(report->root, "constraints"), "rsc_colocation") {
        const struct sched_service *follower =
            strcmp(hf_xml_get_or(colocation, "with-rsc", ""), clone) == 0
                ? status_report_service(report, hf_xml_get_or(colocation, "rsc", ""))
                : NULL;

        if (follower != NULL && follower->is_promotable)
            return follower;
    }
    return NULL;
}

static struct status_database read_database(const struct status_report *report, const xmlNode *primitive)
{
    const struct status_model *model = report->model;
    struct status_database database = {.id = hf_xml_get_or(primitive, "id", ""),
                                       .clone = cib_database_clone(primitive),
                                       .primitive = primitive};

    hf_parse_bool(cib_parameter(primitive, "strict"), &database.is_strict);
    database.nodes = hf_arena_alloc(report->arena, ((size_t)model->n_nodes + 1) * sizeof(*database.nodes));
    for (int i = 0; i < model->n_nodes; i++)
        if (cib_database_has_node(primitive, model->nodes[i].name))
            database.nodes[database.n_nodes++] = read_node(report, database.id, &model->nodes[i]);
    database.service = status_report_service(report, database.clone);
    database.address = find_address(report, database.clone);
    database.primary =
        database.service != NULL ? status_database_node(&database, database.service->node) : NULL;
    if (database.primary != NULL && strcmp(database.primary->role, "offline") == 0)
        database.primary = NULL;
    for (size_t i = 0; i < database.n_nodes && database.primary != NULL; i++)
        if (&database.nodes[i] != database.primary)
            read_standby(report, &database, &database.nodes[i]);
    for (size_t i = 0; i < database.n_nodes && database.primary == NULL; i++)
        if (is_candidate(report, database.id, &database.nodes[i]))
            database.candidate = &database.nodes[i];
    database.is_managed = is_managed(model, &database);
    database.obstacle = find_obstacle(report, &database);
    return database;
}

struct status_databases status_databases_read(const struct status_report *report)
{
    struct status_databases databases = {0};

    CIB_EACH_DATABASE (primitive, report->root) {
        hf_grow(&databases.item, &databases.capacity, databases.count + 1, sizeof(*databases.item));
        databases.item[databases.count++] = read_database(report, primitive);
    }
    return databases;
}

static bool prevents_failover(const struct finding *finding, const char *successor)
{
    static const char *const needed[] = {"corosync", "holdfastd", "holdfast-guard", "holdfast-runner"};
    bool is_there = finding->node != NULL && strcmp(finding->node, successor) == 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(needed); i++)
        if (is_there && finding->code == FINDING_DAEMON_NOT_RUNNING &&
            strcmp(finding->subject, needed[i]) == 0)
            return true;
    return finding->code == FINDING_NO_SPARE_VOTE || finding->code == FINDING_NO_FENCE_DEVICE ||
           (is_there && finding->code == FINDING_GATE_UNAVAILABLE);
}

void status_databases_conclude(struct status_report *report)
{
    for (struct status_database *database = report->databases.item;
         database != NULL && database < report->databases.item + report->databases.count; database++)
        for (size_t i = 0; i < report->findings.count && database->obstacle == NULL; i++)
            if (prevents_failover(&report->findings.item[i], database->successor->node->name))
                database->obstacle = hf_arena_strdup(report->arena, report->findings.item[i].message);
}

void status_databases_clear(struct status_databases *databases)
{
    for (size_t i = 0; i < databases->count; i++)
        for (size_t k = 0; k < databases->item[i].n_nodes; k++)
            facts_clear(&databases->item[i].nodes[k].facts);
    free(databases->item);
}
