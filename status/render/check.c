/* check.c - see check.h. */
#include "status/render/check.h"

#include <string.h>

#include "proto/facts/facts.h"
#include "status/render/findings.h"

/* Returns the value of the JSON member "check", which version 0.2.0 had instead of codes. */
static const char *check_group(const struct finding *finding)
{
    static const char *const groups[FINDING_CODE_END] = {
        [FINDING_GUARD_CONFIG_INVALID] = "guard",
        [FINDING_NO_FENCE_DEVICE] = "fencing",
        [FINDING_FENCING_DISABLED] = "fencing",
        [FINDING_NO_WATCHDOG] = "fencing",
        [FINDING_UNIT_ALSO_ENABLED] = "service",
        [FINDING_STARTED_BY_SYSTEMD] = "service",
        [FINDING_NODE_OFFLINE] = "node",
        [FINDING_NODE_UNCLEAN] = "node",
        [FINDING_COROSYNC_CONFIG_INVALID] = "corosync",
        [FINDING_HOST_UNKNOWN] = "name",
        [FINDING_LOCK_SERVER_UNREACHABLE] = "lock-server",
        [FINDING_LOCK_PATH_DOWN] = "lock-path",
        [FINDING_PORT_BLOCKED] = "firewall",
        [FINDING_MULTICAST_DISABLED] = "multicast",
        [FINDING_MTU_MISMATCH] = "mtu",
        [FINDING_PROXY_CONFIG_REFUSED] = "haproxy",
        [FINDING_FILE_DIFFERS] = "file",
        [FINDING_FILE_MISSING] = "file",
        [FINDING_CLOCK_SKEW] = "clock",
        [FINDING_CLOCK_UNSYNCHRONIZED] = "clock",
        [FINDING_HOOK_CANNOT_RUN] = "hooks",
        [FINDING_COMMAND_FOLLOWS_VIP] = "hooks",
        [FINDING_MIXED_VERSIONS] = "version",
    };

    if (finding->code == FINDING_DAEMON_NOT_RUNNING && strcmp(finding->subject, "holdfastd") == 0)
        return "node";
    return groups[finding->code] != NULL ? groups[finding->code] : "trouble";
}

static bool is_serious(const struct finding *finding)
{
    return finding->severity != SEVERITY_INFO || finding->fails_check;
}

bool check_is_ready(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (is_serious(&findings->item[i]))
            return false;
    return true;
}

/* In the released format, a missing remedy is "" rather than null. */
static void check_write_finding(struct hf_writer *writer, struct finding finding)
{
    const char *nodes = finding.node != NULL ? finding.node : finding.nodes;

    hf_write_line(writer, "  * %s", finding.message);
    if (finding.remedy != NULL)
        hf_write_line(writer, "    hint: %s", finding.remedy);
    else
        finding.remedy = (char *)"";
    hf_write_object(writer, NULL);
    hf_write_string(writer, "check", NULL, check_group(&finding));
    hf_write_bool(writer, "serious", NULL, is_serious(&finding));
    hf_write_string(writer, "nodes", NULL, nodes != NULL ? nodes : "");
    hf_write_string(writer, "text", NULL, finding.message);
    finding_write_members(writer, &finding);
    hf_write_end(writer);
}

static void check_write_section(struct hf_writer *writer, const struct findings *findings, bool serious,
                                const char *heading)
{
    for (size_t i = 0; i < findings->count; i++) {
        if (is_serious(&findings->item[i]) != serious)
            continue;
        if (heading != NULL)
            hf_write_line(writer, "%s", heading);
        heading = NULL;
        check_write_finding(writer, findings->item[i]);
    }
}

static void check_write_gap(struct hf_writer *writer, const char *what, const char *node, bool *headed)
{
    if (!*headed)
        hf_write_line(writer, "Not known:");
    *headed = true;
    hf_write_string(writer, NULL, NULL, what);
    hf_write_line(writer, "  * %s%s%s", node, *node != '\0' ? ": " : "", what);
}

static void check_write_unknown(struct hf_writer *writer, const struct status_fresh_facts *fresh,
                                size_t count, bool has_cluster)
{
    bool headed = false;

    hf_write_list(writer, "unknown");
    if (!has_cluster)
        check_write_gap(writer, "the other nodes and the resources, because holdfastd does not answer here",
                        "", &headed);
    else if (count == 0)
        check_write_gap(writer, "clocks and versions, because the nodes could not be asked", "", &headed);
    for (size_t i = 0; i < count; i++) {
        HF_CLEANUP(facts_clear) struct facts facts = {0};

        if (fresh[i].text == NULL)
            check_write_gap(writer, "the node did not answer, or the cluster has a node of version 0.1.0",
                            fresh[i].node, &headed);
        facts_parse(&facts, fresh[i].text);
        FACTS_EACH (fact, &facts, FACT_UNREAD)
            check_write_gap(writer, fact->field[0], fresh[i].node, &headed);
    }
    hf_write_end(writer);
}

void check_write(struct hf_writer *writer, const struct findings *findings,
                 const struct status_fresh_facts *fresh, size_t count, bool has_cluster)
{
    enum verdict verdict = findings_verdict(findings);
    bool ready = check_is_ready(findings);
    HF_CLEANUP(hf_freep)
    char *heading = hf_asprintf("Not ready (%s%s):", verdict_name(verdict),
                                verdict == VERDICT_HEALTHY ? ", but unprotected" : "");

    hf_write_bool(writer, "ready", NULL, ready);
    hf_write_string(writer, "verdict", NULL, verdict_name(verdict));
    hf_write_list(writer, "findings");
    check_write_section(writer, findings, true, heading);
    check_write_section(writer, findings, false, "Worth knowing:");
    hf_write_end(writer);
    check_write_unknown(writer, fresh, count, has_cluster);
    if (ready)
        hf_write_line(writer, "Ready%s.", has_cluster ? "" : ", as far as this machine knows");
}
