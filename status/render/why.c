/* why.c - see why.h. */
#include "status/render/why.h"

#include <string.h>
#include <time.h>

#include "lib/zone.h"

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

static void write_trouble(struct hf_writer *writer, const struct sched_trouble *trouble,
                          const struct why_locks *locks)
{
    const struct sched_reason *reason = &trouble->reason;
    HF_CLEANUP(hf_freep) char *cause = reason->cause == NULL ? NULL : why_cause(reason, locks);
    const char *remedy = why_remedy(reason, locks);

    hf_write_object(writer, NULL);
    hf_write_string(writer, "resource", NULL, trouble->resource);
    hf_write_string(writer, "is", NULL, trouble->what);
    hf_write_string(writer, "node", NULL, reason->node);
    hf_write_string(writer, "cause", NULL, cause);
    hf_write_string(writer, "remedy", NULL, remedy);
    hf_write_end(writer);
    hf_write_line(writer, "  * why %s is %s: %s%s%s%s%s", trouble->resource, trouble->what,
                  reason->node != NULL ? reason->node : "", reason->node != NULL ? ": " : "",
                  cause != NULL ? cause : "the scheduler has no reason",
                  remedy != NULL ? "; change it: " : "", remedy != NULL ? remedy : "");
}

struct hf_error *why_write(struct hf_writer *writer, const xmlDoc *cib, bool live)
{
    int64_t now = time(NULL);
    struct sched_input input = {.now = now, .utc_offset = hf_utc_offset(now), .show_scores = true};
    struct sched_output *output = NULL;
    struct hf_error *error = sched_run(cib, &input, &output);
    HF_CLEANUP(hf_freep) struct sched_trouble *troubles = NULL;
    struct why_locks locks = {0};
    bool asked = !live;
    int count = 0;

    if (error != NULL)
        return error;
    troubles = sched_troubles(output, &count);
    if (count > 0)
        hf_write_line(writer, "\nNot Running, or Not in Place:");
    hf_write_list(writer, "why");
    for (int i = 0; i < count; i++) {
        if (!asked && troubles[i].reason.rank == SCHED_RANK_QUORUM) {
            locks = why_locks_ask();
            asked = true;
        }
        write_trouble(writer, &troubles[i], &locks);
    }
    hf_write_end(writer);
    why_locks_clear(&locks);
    sched_output_free(output);
    return NULL;
}
