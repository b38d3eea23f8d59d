/* arbiter.c - see arbiter.h. */
#include "status/arbiter.h"

enum { NODES_EXPECTED = 2 };

/* The record of a dissolved cluster stays on a shared arbiter, so a cluster that has not connected since the
 * server started is only a problem if the server is otherwise idle. */
static void find_in_cluster(struct findings *list, const struct lock_summary_cluster *cluster, bool idle)
{
    if (!cluster->has_record)
        finding_set_remedy(findings_add(list, FINDING_LOCK_SERVERS_NOT_READY, SEVERITY_DEGRADED,
                                        cluster->identity, NULL,
                                        "this arbiter has no record of cluster %s, and grants it no locks",
                                        cluster->identity),
                           "start both nodes; they restore the record");
    if (cluster->connected < NODES_EXPECTED)
        finding_set_remedy(findings_add(list, FINDING_NODES_NOT_CONNECTED,
                                        cluster->nodes > 0 || idle ? SEVERITY_DEGRADED : SEVERITY_INFO,
                                        cluster->identity, NULL,
                                        "%s node of cluster %s is connected to this arbiter",
                                        cluster->connected == 0 ? "no" : "only one", cluster->identity),
                           "run 'holdfast status' on a node");
}

static void find_in_server(struct findings *list, const struct lock_summary *server)
{
    bool idle = true;

    if (server->disk_failed)
        finding_set_remedy(findings_add(list, FINDING_DISK_ERROR, SEVERITY_DOWN, ARBITER_UNIT, NULL,
                                        "the lock server cannot write to its disk, which a failover needs"),
                           "holdfast arbiter status");
    if (server->overload != LOCK_OVERLOAD_NONE)
        finding_set_remedy(findings_add(list, FINDING_LOCK_SERVER_OVERLOADED, SEVERITY_DEGRADED, ARBITER_UNIT,
                                        NULL, "the lock server is overloaded and admits no more clusters: %s",
                                        overload_cause(server->overload)),
                           "%s", overload_remedy(server->overload));
    if (server->count == 0)
        findings_add(list, FINDING_NODES_NOT_CONNECTED, SEVERITY_DEGRADED, NULL, NULL,
                     "no node is connected to this arbiter");
    for (size_t i = 0; i < server->count; i++)
        idle = idle && server->clusters[i].connected == 0;
    for (size_t i = 0; i < server->count; i++)
        find_in_cluster(list, &server->clusters[i], idle);
}

struct findings arbiter_findings(const struct arbiter_facts *facts)
{
    struct findings list = {0};

    if (facts->server != NULL)
        find_in_server(&list, facts->server);
    else
        finding_set_remedy(findings_add(&list, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DOWN, ARBITER_UNIT, NULL,
                                        ARBITER_UNIT " is not running or does not answer"),
                           "systemctl restart " ARBITER_UNIT);
    if (facts->config_error != NULL)
        findings_add(&list, FINDING_ARBITER_CONFIG_INVALID,
                     facts->server != NULL ? SEVERITY_DEGRADED : SEVERITY_DOWN, ARBITER_UNIT, NULL,
                     ARBITER_UNIT " cannot start with its configuration: %s", facts->config_error);
    if (facts->unit_disabled)
        finding_set_remedy(findings_add(&list, FINDING_UNIT_NOT_ENABLED, SEVERITY_DEGRADED, ARBITER_UNIT,
                                        NULL, ARBITER_UNIT " will not start at boot"),
                           "systemctl enable " ARBITER_UNIT);
    if (facts->firewall_remedy != NULL)
        finding_set_remedy(findings_add(&list, FINDING_PORT_BLOCKED, SEVERITY_DEGRADED, ARBITER_UNIT, NULL,
                                        "the firewall drops TCP %u (lock server)", facts->port),
                           "%s", facts->firewall_remedy);
    findings_sort(&list);
    return list;
}
