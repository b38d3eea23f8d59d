/* findings.c - see findings.h. */
#include "status/render/findings.h"

#include <string.h>

enum { SECTION_FINDINGS = 8 };

static void finding_write_members(struct hf_writer *writer, const struct finding *finding)
{
    hf_write_string(writer, "code", NULL, finding_code_name(finding->code));
    hf_write_string(writer, "severity", NULL, finding_severity_name(finding->severity));
    hf_write_string(writer, "subject", NULL, finding->subject);
    hf_write_string(writer, "node", NULL, finding->node);
    hf_write_string(writer, "message", NULL, finding->message);
    hf_write_string(writer, "remedy", NULL, finding->remedy);
    hf_write_string(writer, "caused-by", NULL, finding_code_name(finding->cause));
    if (finding->cause != FINDING_NONE && finding->effect_length > 0) {
        HF_CLEANUP(hf_freep)
        char *effect = hf_asprintf("%.*s", (int)finding->effect_length, finding->message);

        hf_write_string(writer, "effect", NULL, effect);
    }
}

void findings_write_json(struct hf_writer *writer, const struct findings *findings)
{
    hf_write_string(writer, "verdict", NULL, verdict_name(findings_verdict(findings)));
    hf_write_list(writer, "findings");
    for (size_t i = 0; i < findings->count; i++) {
        hf_write_object(writer, NULL);
        finding_write_members(writer, &findings->item[i]);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

/* Returns the value of the JSON member "check", which version 0.2.0 had instead of codes. */
static const char *check_group(const struct finding *finding)
{
    static const char *const groups[FINDING_CODE_END] = {
        [FINDING_GUARD_CONFIG_INVALID] = "guard",
        [FINDING_NO_FENCE_DEVICE] = "fencing",
        [FINDING_FENCING_DISABLED] = "fencing",
        [FINDING_NO_WATCHDOG] = "fencing",
        [FINDING_SHORT_MAX_HOLD] = "fencing",
        [FINDING_PROTECTION_WAIVED] = "fencing",
        [FINDING_UNIT_ALSO_ENABLED] = "service",
        [FINDING_UNIT_LEAVES_PROCESSES] = "service",
        [FINDING_UNIT_PULLS_IN_UNGATED] = "service",
        [FINDING_STARTED_BY_SYSTEMD] = "service",
        [FINDING_NODE_OFFLINE] = "node",
        [FINDING_NODE_UNCLEAN] = "node",
        [FINDING_COROSYNC_CONFIG_INVALID] = "corosync",
        [FINDING_HOST_UNKNOWN] = "name",
        [FINDING_LOCK_SERVER_OVERLOADED] = "lock-server",
        [FINDING_LOCK_SERVER_UNREACHABLE] = "lock-server",
        [FINDING_LOCK_PATH_DOWN] = "lock-path",
        [FINDING_PORT_BLOCKED] = "firewall",
        [FINDING_MULTICAST_DISABLED] = "multicast",
        [FINDING_LARGE_PACKETS_LOST] = "mtu",
        [FINDING_MTU_MISMATCH] = "mtu",
        [FINDING_PROXY_CONFIG_REFUSED] = "haproxy",
        [FINDING_FILE_DIFFERS] = "file",
        [FINDING_FILE_MODIFIED] = "file",
        [FINDING_FILES_OUTDATED] = "file",
        [FINDING_FILE_MISSING] = "file",
        [FINDING_CLOCK_SKEW] = "clock",
        [FINDING_CLOCK_UNSYNCHRONIZED] = "clock",
        [FINDING_HOOK_CANNOT_RUN] = "hooks",
        [FINDING_PREPARE_FAILED] = "hooks",
        [FINDING_ANNOUNCE_FAILED] = "hooks",
        [FINDING_COMMAND_FOLLOWS_VIP] = "hooks",
        [FINDING_MIXED_VERSIONS] = "version",
    };

    if (finding->code == FINDING_DAEMON_NOT_RUNNING && strcmp(finding->subject, "holdfastd") == 0)
        return "node";
    return groups[finding->code] != NULL ? groups[finding->code] : "trouble";
}

bool finding_fails_check(const struct finding *finding)
{
    return finding->severity != SEVERITY_INFO || finding->fails_check;
}

/* In the released format, a missing remedy is "" rather than null. */
void finding_write_check_json(struct hf_writer *writer, struct finding finding)
{
    const char *nodes = finding.node != NULL ? finding.node : finding.nodes;

    if (finding.remedy == NULL)
        finding.remedy = (char *)"";
    hf_write_object(writer, NULL);
    hf_write_string(writer, "check", NULL, check_group(&finding));
    hf_write_bool(writer, "serious", NULL, finding_fails_check(&finding));
    hf_write_string(writer, "nodes", NULL, nodes != NULL ? nodes : "");
    hf_write_string(writer, "text", NULL, finding.message);
    finding_write_members(writer, &finding);
    hf_write_end(writer);
}

void findings_write_problems(struct hf_writer *writer, const struct findings *findings)
{
    size_t problems = 0;

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->item[i];

        if (finding->severity == SEVERITY_INFO || ++problems > SECTION_FINDINGS)
            continue;
        hf_write_line(writer, "  ! %s", finding->message);
        if (findings_hint(findings, finding) != NULL)
            hf_write_line(writer, "    hint: %s", finding->remedy);
    }
    if (problems > SECTION_FINDINGS)
        hf_write_line(writer, "  ... and %zu more (holdfast cluster health)", problems - SECTION_FINDINGS);
}

void findings_write_section(struct hf_writer *writer, const struct findings *findings)
{
    hf_write_line(writer, "Health: %s", verdict_name(findings_verdict(findings)));
    findings_write_problems(writer, findings);
    hf_write_line(writer, "%s", "");
}
