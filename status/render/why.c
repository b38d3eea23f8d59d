/* why.c - see why.h. */
#include "status/render/why.h"

#include "lib/alloc.h"

char *why_cause(const struct sched_reason *reason, const struct why_locks *locks)
{
    if (reason->rank != SCHED_RANK_QUORUM || locks->said == NULL)
        return hf_strdup(reason->cause);
    return hf_asprintf("%s, and most lock servers do not grant the lock: %s", reason->cause, locks->said);
}

const char *why_remedy(const struct sched_reason *reason, const struct why_locks *locks)
{
    return reason->rank == SCHED_RANK_QUORUM && reason->remedy == NULL ? locks->remedy : reason->remedy;
}

/* --- the section --- */

static const char *state_of(const struct status_report *report, const struct sched_trouble *trouble)
{
    return trouble->kind == SCHED_TROUBLE_STOPPED &&
                   status_stray_node(report->root, trouble->resource) != NULL
               ? "not started by the cluster"
               : trouble->what;
}

static void write_trouble(struct hf_writer *writer, const struct status_report *report,
                          const struct sched_trouble *trouble, const struct why_locks *locks)
{
    const struct sched_reason *reason = &trouble->reason;
    HF_CLEANUP(hf_freep) char *cause = reason->cause == NULL ? NULL : why_cause(reason, locks);
    HF_CLEANUP(hf_freep) char *explain = hf_asprintf("holdfast explain %s", trouble->resource);
    const char *remedy = reason->remedy_deletes ? explain : why_remedy(reason, locks);

    hf_write_object(writer, NULL);
    hf_write_string(writer, "resource", NULL, trouble->resource);
    hf_write_string(writer, "is", NULL, trouble->what);
    hf_write_string(writer, "node", NULL, reason->node);
    hf_write_string(writer, "cause", NULL, cause);
    hf_write_string(writer, "remedy", NULL, remedy);
    hf_write_end(writer);
    hf_write_line(writer, "  * why %s is %s: %s%s%s", trouble->resource, state_of(report, trouble),
                  reason->node != NULL ? reason->node : "", reason->node != NULL ? ": " : "",
                  cause != NULL ? cause : "the cause is unknown");
    if (remedy != NULL)
        hf_write_line(writer, "    hint: %s", remedy);
}

void why_write(struct hf_writer *writer, const struct status_report *report, const struct why_locks *locks)
{
    if (report->n_troubles > 0)
        hf_write_line(writer, "\nStopped or Displaced Resources:");
    hf_write_list(writer, "why");
    for (int i = 0; i < report->n_troubles; i++)
        write_trouble(writer, report, &report->troubles[i], locks);
    hf_write_end(writer);
}
