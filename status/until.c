/* until.c - see until.h. */
#include "status/until.h"

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/alloc.h"

char *until_set_id(const char *node, const char *mode)
{
    return hf_asprintf("cli-%s-%s", mode, node);
}

const char *until_noted(const xmlDoc *cib, const char *subject)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_NOTE "%s", subject);
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");

    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        const char *note = cib_node_attribute(node, name);

        if (note != NULL)
            return note;
    }
    return NULL;
}

bool until_is_over(const char *end, int64_t now)
{
    int64_t at;

    return end != NULL && sched_parse_time(end, now, &at) && at <= now;
}

/* Returns the mode's end time, or "" if it does not expire. Returns NULL unless the timed set or a plain
 * attribute enables the mode. */
static const char *mode_end(const xmlNode *node, const char *mode, int64_t now)
{
    HF_CLEANUP(hf_freep) char *id = until_set_id(hf_xml_get_or(node, "uname", ""), mode);
    const xmlNode *set = hf_xml_child_by_id(node, "instance_attributes", id);
    const char *end = hf_xml_get(hf_xml_child(hf_xml_child(set, "rule"), "date_expression"), "end"),
               *plain = cib_node_attribute(node, mode);
    bool on = false;

    if (plain != NULL && hf_parse_bool(plain, &on) && on)
        return "";
    return until_is_over(end, now) ? NULL : end;
}

bool until_is_on(const xmlNode *node, const char *mode, int64_t now)
{
    return mode_end(node, mode, now) != NULL;
}

char *until_words(const xmlDoc *cib, const xmlNode *node, const char *mode, int64_t now)
{
    HF_CLEANUP(hf_freep) char *subject = hf_asprintf("%s-%s", mode, hf_xml_get_or(node, "uname", ""));
    const char *end = mode_end(node, mode, now), *note = until_noted(cib, subject);

    if (end == NULL || (*end == '\0' && note == NULL))
        return NULL;
    return hf_asprintf("%s%s%s%s", *end != '\0' ? "until " : "indefinitely", end, note != NULL ? ", by " : "",
                       note != NULL ? note : "");
}
