/* prediction.c - see prediction.h. */
#include "cli/apply/prediction.h"

#include <string.h>
#include <time.h>

#include "cli/config/vip_scores.h"
#include "daemon/sched/sched.h"
#include "lib/xml.h"
#include "lib/zone.h"

static void write_action(struct hf_writer *writer, const struct sched_change *change)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "action", NULL, change->what);
    hf_write_string(writer, "resource", NULL, change->resource);
    hf_write_string(writer, "from", NULL, change->from);
    hf_write_string(writer, "to", NULL, change->to);
    hf_write_bool(writer, "blocked", NULL, change->blocked);
    hf_write_end(writer);
}

static void write_line(struct hf_writer *writer, const struct sched_change *change)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    const char *resource = change->resource != NULL ? change->resource : "";
    const char *node = change->to != NULL ? change->to : change->from;

    hf_buf_printf(&line, "%s %.*s", change->what, (int)strcspn(resource, ":"), resource);
    if (change->from != NULL && strcmp(change->from, node) != 0)
        hf_buf_printf(&line, " from %s to %s", change->from, node);
    else if (node != NULL)
        hf_buf_printf(&line, "%s%s", *resource != '\0' ? " on " : "", node);
    hf_write_line(writer, "  * %s%s", hf_buf_text(&line), change->blocked ? " (blocked)" : "");
}

struct hf_error *prediction_write(struct hf_writer *writer, const xmlDoc *changed)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = xmlCopyDoc((xmlDoc *)changed, 1);
    const struct sched_input input = {
        .now = time(NULL), .utc_offset = hf_utc_offset(time(NULL)), .probes_first = true};
    struct sched_output *plan = NULL;
    struct hf_error *error;
    bool has_new_vip = vip_scores_assume(xmlDocGetRootElement(cib));
    int count = 0;

    error = sched_run(cib, &input, &plan);
    if (error != NULL)
        return error;

    const struct sched_change *changes = sched_changes(plan, &count);

    hf_write_line(writer, "%s",
                  count > 0 ? "Expected actions:"
                            : "No resource is expected to start, stop, restart or move.");
    hf_write_list(writer, "actions");
    for (int i = 0; i < count; i++) {
        write_action(writer, &changes[i]);
        write_line(writer, &changes[i]);
    }
    hf_write_end(writer);
    if (has_new_vip && count > 0)
        hf_write_line(writer,
                      "A new VIP and its services may start on another node, if that one is ready first.");
    sched_output_free(plan);
    return NULL;
}
