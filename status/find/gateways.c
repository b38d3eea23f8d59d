/* gateways.c - findings about the replication of a stateful gateway's connection table. */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/gateway.h"
#include "lib/xml.h"
#include "status/find/finders.h"

static const char *table_of(const struct status_report *report, const char *group, const char *node)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(GATEWAY_TABLE_ATTRIBUTE "%s", group);

    return cib_transient(cib_node_state(report->root, node), name);
}

/* A transfer follows every takeover and takes a few seconds, so it does not change the verdict.  Other
 * findings report a conntrackd that does not run. */
static void find_on_backup(const struct status_report *report, const xmlNode *conntrackd, const char *owner,
                           const char *backup, struct findings *findings)
{
    const char *group = cib_parameter(conntrackd, "sync_group"), *port = cib_parameter(conntrackd, "port");
    const char *value = table_of(report, group, backup);

    if (gateway_has_table(value, table_of(report, group, owner)))
        return;
    if (value == NULL || strcmp(value, GATEWAY_TABLE_UNREACHABLE) != 0) {
        findings_add(findings, FINDING_TABLE_NOT_RECEIVED, SEVERITY_INFO, group, backup,
                     "%s: backup node %s has not yet received the connection table, and is not preferred",
                     group, backup);
        return;
    }
    finding_set_remedy(findings_add(findings, FINDING_TABLE_NOT_RECEIVED, SEVERITY_DEGRADED, group, backup,
                                    "%s: backup node %s does not receive the connection table from %s, so a "
                                    "failover would break connections",
                                    group, backup, owner),
                       "allow UDP port %s between %s and %s", port != NULL ? port : "3780", owner, backup);
}

static bool is_conntrackd(const xmlNode *primitive)
{
    return gateway_is_conntrackd(hf_xml_get(primitive, "provider"), hf_xml_get(primitive, "type")) &&
           cib_parameter(primitive, "sync_group") != NULL && cib_parameter(primitive, "vip") != NULL;
}

void find_gateway_problems(const struct status_report *report, struct findings *findings)
{
    HF_XML_EACH (clone, cib_section(report->root, "resources"), "clone") {
        const xmlNode *primitive = hf_xml_child(clone, "primitive");
        const struct status_vip *vip = is_conntrackd(primitive)
                                           ? status_vips_find(&report->vips, cib_parameter(primitive, "vip"))
                                           : NULL;

        for (int n = 0; vip != NULL && vip->owner != NULL && n < vip->n_nodes; n++)
            if (vip->nodes[n].online && &vip->nodes[n] != vip->owner)
                find_on_backup(report, primitive, vip->owner->node, vip->nodes[n].node, findings);
    }
}
