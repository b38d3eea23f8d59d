/* databases.c - see databases.h. */
#include "status/render/databases.h"

#include <inttypes.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "status/render/findings.h"

static const char *name_of(const struct status_database_node *node)
{
    return node != NULL ? node->node->name : NULL;
}

static bool concerns(const struct finding *finding, const struct status_database *database)
{
    if (database->primary != NULL && database->address != NULL &&
        strcmp(finding->subject, database->address->primitive) == 0)
        return finding->severity == SEVERITY_DOWN;
    return finding->code != FINDING_NO_FAILOVER && finding->code != FINDING_OPERATION_FAILED &&
           finding->cause != FINDING_DATABASE_NOT_PROMOTABLE &&
           (strcmp(finding->subject, database->id) == 0 || strcmp(finding->subject, database->clone) == 0);
}

static void write_number_if(struct hf_writer *writer, const char *key, bool is_known, int64_t value)
{
    if (is_known)
        hf_write_int(writer, key, NULL, value);
    else
        hf_write_string(writer, key, NULL, NULL);
}

static void write_node_json(struct hf_writer *writer, const struct status_report *report,
                            const struct status_database_node *node)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "node", NULL, node->node->name);
    hf_write_string(writer, "role", NULL, node->role);
    write_number_if(writer, "timeline", node->timeline > 0, node->timeline);
    hf_write_string(writer, "replication", NULL, node->replication);
    hf_write_bool(writer, "synchronous", NULL, node->is_synchronous);
    write_number_if(writer, "lag-bytes", node->replication != NULL, node->lag_bytes);
    write_number_if(writer, "replay-lag-bytes", node->replication != NULL, node->replay_lag_bytes);
    hf_write_list(writer, "pending-restart");
    for (const char *at = node->pending; at != NULL; at = strchr(at, ',')) {
        at += strspn(at, ", ");
        hf_write_string(writer, NULL, NULL, hf_arena_strndup(report->arena, at, strcspn(at, ",")));
    }
    hf_write_end(writer);
    hf_write_end(writer);
}

void databases_write_json(struct hf_writer *writer, const struct status_report *report,
                          const struct status_database *only)
{
    hf_write_list(writer, "databases");
    for (size_t i = 0; i < report->databases.count; i++) {
        const struct status_database *database = &report->databases.item[i];

        if (only != NULL && only != database)
            continue;
        hf_write_object(writer, NULL);
        hf_write_string(writer, "id", NULL, database->id);
        hf_write_string(writer, "primary", NULL, name_of(database->primary));
        hf_write_bool(writer, "strict", NULL, database->is_strict);
        hf_write_bool(writer, "failover-possible", NULL, database->obstacle == NULL);
        hf_write_string(writer, "failover-to", NULL,
                        database->obstacle == NULL ? name_of(database->successor) : NULL);
        hf_write_string(writer, "failover-obstacle", NULL, database->obstacle);
        hf_write_list(writer, "nodes");
        for (size_t k = 0; k < database->n_nodes; k++)
            write_node_json(writer, report, &database->nodes[k]);
        hf_write_end(writer);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

static const char *lag_text(const struct status_report *report, const struct status_database_node *node,
                            int64_t bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB"};
    size_t unit = 0;

    for (; bytes >= 10 * 1024 && unit + 1 < HF_ARRAY_LENGTH(units); unit++)
        bytes /= 1024;
    return node->replication != NULL ? hf_arena_printf(report->arena, "%" PRId64 " %s", bytes, units[unit])
                                     : "-";
}

static const char *replication_text(const struct status_database_node *node)
{
    if (node->replication == NULL)
        return "-";
    return node->is_synchronous                          ? "sync"
           : strcmp(node->replication, "streaming") == 0 ? "async"
                                                         : node->replication;
}

/* Without a primary, the administrator may have to choose among the copies. */
static void write_ends(struct hf_writer *writer, const struct status_database *database)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (const struct status_database_node *node = database->nodes;
         node < database->nodes + database->n_nodes; node++)
        if (node->wal_end > 0)
            hf_buf_printf(&list, "%s%" PRIX64 "/%" PRIX64 " on %s%s", list.length > 0 ? ", " : "",
                          (uint64_t)node->wal_end >> 32, (uint64_t)node->wal_end & UINT32_MAX,
                          node->node->name, node->is_proven ? "" : " (unverified copy)");
    if (list.length > 0)
        hf_write_line(writer, "Last WAL record: %s", list.data);
}

#define ROW "  %-*s  %-7s  %8s  %-11s  %8s  %10s  %s"

void database_write_text(struct hf_writer *writer, const struct status_report *report,
                         const struct status_database *database)
{
    const char *port = cib_parameter(database->primitive, "port");
    int width = (int)strlen("Node");

    for (size_t i = 0; i < database->n_nodes; i++)
        if ((int)strlen(database->nodes[i].node->name) > width)
            width = (int)strlen(database->nodes[i].node->name);
    hf_write_line(
        writer, "Database %s%s%s:", database->id,
        port != NULL && strcmp(port, "5432") != 0 ? hf_arena_printf(report->arena, " on port %s", port) : "",
        database->is_strict ? " (strict)" : "");
    hf_write_line(writer, ROW, width, "Node", "Role", "Timeline", "Replication", "Lag", "Replay lag",
                  "Pending restart");
    for (const struct status_database_node *node = database->nodes;
         node < database->nodes + database->n_nodes; node++)
        hf_write_line(writer, ROW, width, node->node->name, node->role,
                      node->timeline > 0 ? FACT_NUMBER(node->timeline) : "-", replication_text(node),
                      lag_text(report, node, node->lag_bytes), lag_text(report, node, node->replay_lag_bytes),
                      node->pending != NULL ? node->pending : "-");
    if (database->primary == NULL)
        write_ends(writer, database);
    if (database->obstacle == NULL)
        hf_write_line(
            writer, "Failover: possible, to %s%s%s", name_of(database->successor),
            findings_find(&report->findings, FINDING_NOT_GATED, database->id, NULL) != NULL
                ? " (only after a long wait, because the primary is not gated)"
                : "",
            database->is_strict && database->n_nodes == 2 ? ", whose commits would wait for a standby" : "");
    else
        hf_write_line(writer, "Failover: not possible, because %s", database->obstacle);
    if (database->primary != NULL && database->address != NULL && database->address->is_disabled)
        hf_write_line(writer, "  * %s is configured to be stopped", database->address->id);
    for (size_t i = 0; i < report->findings.count; i++) {
        const struct finding *finding = &report->findings.item[i];

        if (!concerns(finding, database))
            continue;
        hf_write_line(writer, "  * %s", finding->message);
        if (finding->remedy != NULL)
            hf_write_line(writer, "    hint: %s", finding->remedy);
    }
}
