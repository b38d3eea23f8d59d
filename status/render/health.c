/* health.c - see health.h. */
#include "status/render/health.h"

#include "lib/alloc.h"
#include "status/render/findings.h"

#define FENCING_DISABLED "Fencing is disabled (stonith-enabled=false)."

/* The JSON list "checks" groups the findings under names that version 0.2.0 released. */
enum check {
    CHECK_QUORUM,
    CHECK_NODES,
    CHECK_MACHINES,
    CHECK_OPERATIONS,
    CHECK_RESOURCES,
    CHECK_MAINTENANCE,
    CHECK_REDUNDANCY
};

static enum check check_of(const struct finding *finding)
{
    switch (finding->code) {
    case FINDING_NO_QUORUM:
    case FINDING_QUORUM_ELSEWHERE:
        return CHECK_QUORUM;
    case FINDING_NODE_OFFLINE:
    case FINDING_NODE_UNCLEAN:
        return CHECK_NODES;
    case FINDING_OPERATION_FAILED:
    case FINDING_RESOURCE_FLAPPING:
        return CHECK_OPERATIONS;
    case FINDING_RESOURCE_STOPPED:
    case FINDING_RESOURCE_WAITING:
    case FINDING_RESOURCE_BLOCKED:
    case FINDING_RESOURCE_DUPLICATED:
    case FINDING_INSTANCE_STOPPED:
        return CHECK_RESOURCES;
    case FINDING_CLUSTER_MAINTENANCE:
        return CHECK_MAINTENANCE;
    case FINDING_NO_FAILOVER:
    case FINDING_NO_SPARE_NODE:
    case FINDING_NO_SPARE_VOTE:
    case FINDING_NO_ARBITER:
    case FINDING_SINGLE_NODE:
    case FINDING_RESOURCE_BARRED:
    case FINDING_RESOURCE_UNMANAGED:
        return CHECK_REDUNDANCY;
    default:
        return finding->severity == SEVERITY_DOWN ? CHECK_RESOURCES : CHECK_MACHINES;
    }
}

static void write_check(struct hf_writer *writer, const char *name, const char *problems)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "check", NULL, name);
    hf_write_bool(writer, "good", NULL, *problems == '\0');
    hf_write_string(writer, "detail", NULL, problems);
    hf_write_end(writer);
}

static void write_group(struct hf_writer *writer, const struct findings *findings, enum check check,
                        const char *name)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf problems = {0};

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->item[i];

        if (check_of(finding) == check && (finding->severity != SEVERITY_INFO || check == CHECK_OPERATIONS))
            hf_buf_printf(&problems, "%s%s", problems.length > 0 ? "; " : "", finding->message);
    }
    write_check(writer, name, hf_buf_text(&problems));
}

/* Warnings are about the configuration, and do not affect the verdict. */
static void write_warnings(struct hf_writer *writer, const struct status_report *report)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};
    int count;
    const char *const *warnings = sched_warnings(report->plan, &count);

    write_check(writer, "fencing is enabled", report->model->fencing_enabled ? "" : FENCING_DISABLED);
    if (!report->model->fencing_enabled)
        hf_write_line(writer, "WARNING   " FENCING_DISABLED);
    for (int i = 0; i < count; i++) {
        hf_buf_printf(&all, "%s%s", i > 0 ? "; " : "", warnings[i]);
        hf_write_line(writer, "WARNING   %s", warnings[i]);
    }
    write_check(writer, "the scheduler doubts nothing", hf_buf_text(&all));
}

void health_write(struct hf_writer *writer, const struct status_report *report)
{
    static const char *const labels[] = {"INFO", "DEGRADED", "DOWN"};
    const struct findings *findings = &report->findings;

    hf_write_line(writer, "Health: %s", verdict_name(report->verdict));
    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->item[i];

        hf_write_line(writer, "%-9s %s [%s]", labels[finding->severity], finding->message,
                      finding_code_name(finding->code));
        if (findings_hint(findings, finding) != NULL)
            hf_write_line(writer, "          hint: %s", finding->remedy);
    }
    hf_write_list(writer, "checks");
    write_group(writer, findings, CHECK_QUORUM, "the cluster has quorum");
    write_group(writer, findings, CHECK_NODES, "all nodes are online");
    write_group(writer, findings, CHECK_MACHINES, "the nodes' machines are well");
    write_group(writer, findings, CHECK_OPERATIONS, "no operation failed");
    write_group(writer, findings, CHECK_RESOURCES, "everything that is to run does");
    write_group(writer, findings, CHECK_MAINTENANCE, "the cluster is not in maintenance");
    write_warnings(writer, report);
    write_group(writer, findings, CHECK_REDUNDANCY, "every resource can fail over");
    hf_write_end(writer);
    hf_write_bool(writer, "healthy", NULL, report->verdict == VERDICT_HEALTHY);
    findings_write_json(writer, findings);
}
