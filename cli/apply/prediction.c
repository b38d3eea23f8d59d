/* prediction.c - see prediction.h. */
#include "cli/apply/prediction.h"

#include <string.h>
#include <time.h>

#include "cli/config/resources.h"
#include "daemon/cib/pairs.h"
#include "daemon/sched/sched.h"
#include "lib/xml.h"
#include "lib/zone.h"

#define VIP_SCORE "1000" /* what the VIP agent sets when nothing is tracked */

/* A VIP gets its promotion score only when it has started.  Without a score, the scheduler would neither
 * promote a new VIP nor start what depends on it.  Returns whether the scores were missing. */
static bool assume_scores(const xmlNode *cib, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("master-%s", hf_xml_get_or(vip, "id", ""));

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        if (cib_transient(state, name) != NULL)
            return false;
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        cib_pair_add(hf_xml_ensure(hf_xml_ensure(state, "transient_attributes"), CIB_ATTRIBUTES), name,
                     VIP_SCORE);
    return true;
}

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
    bool has_new_vip = false;
    int count = 0;

    HF_XML_EACH (clone, cib_section(xmlDocGetRootElement(cib), "resources"), "clone")
        if (resource_is_own(resource_member(clone), "VIP"))
            has_new_vip |= assume_scores(xmlDocGetRootElement(cib), resource_member(clone));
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
