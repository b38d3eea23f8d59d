/* mon_history.c - the sections of crm_mon that show past operations and fencing; see mon.h.
 *
 * Both are built as XML, and the text is derived from that. */
#include <string.h>

#include "cli/pacemaker/mon.h"

/* --- operations --- */

void mon_restrict_history(xmlNode *history, const struct filter *filter)
{
    for (xmlNode *node = hf_xml_child(history, "node"), *next_node; node != NULL; node = next_node) {
        next_node = hf_xml_next(node, "node");
        for (xmlNode *resource = hf_xml_child(node, NULL), *next; resource != NULL; resource = next) {
            next = hf_xml_next(resource, NULL);
            if (!filter_has_resource(filter, hf_xml_get_or(resource, "id", "")))
                hf_xml_remove(resource);
        }
        if (node->children == NULL)
            hf_xml_remove(node);
    }
}

static void put_field(struct hf_buf *text, const xmlNode *xml, const char *name, const char *quote)
{
    if (hf_xml_get(xml, name) != NULL)
        hf_buf_printf(text, " %s=%s%s%s", name, quote, hf_xml_get(xml, name), quote);
}

static void outline_operation(struct outline *outline, const xmlNode *op)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf fields = {0};

    put_field(&fields, op, "interval", "\"");
    if (outline->view->timing) {
        int64_t rc = 0;

        put_field(&fields, op, "last-rc-change", "\"");
        put_field(&fields, op, "exec-time", "\"");
        put_field(&fields, op, "queue-time", "\"");
        hf_parse_int64(hf_xml_get(op, "rc"), &rc);
        hf_buf_printf(&fields, " rc=%d (%s)", (int)rc, api_agent_text((int)rc));
    }
    outline_add(outline, 3, "(%s) %s%s%s", hf_xml_get(op, "call"), hf_xml_get(op, "task"),
                fields.length > 0 ? ":" : "", hf_buf_text(&fields));
}

static void outline_resource(struct outline *outline, const xmlNode *resource)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf fields = {0};

    put_field(&fields, resource, "migration-threshold", "");
    put_field(&fields, resource, "fail-count", "");
    put_field(&fields, resource, "last-failure", "'");
    outline_add(outline, 2, "%s:%s%s", hf_xml_get(resource, "id"),
                fields.length > 0 ? fields.data : " orphan", resource->children != NULL ? ":" : "");
    HF_XML_EACH (op, resource, "operation_history")
        outline_operation(outline, op);
}

void mon_outline_history(struct outline *outline, const xmlNode *history, const xmlNode *cib)
{
    if (history == NULL)
        return;
    outline_section(outline,
                    (outline->view->sections & MON_OPERATIONS) ? "Operations:" : "Migration Summary:");
    HF_XML_EACH (node, history, "node") {
        const char *name = hf_xml_get_or(node, "name", "");
        const xmlNode *configured = outline->view->detail ? cib_node(cib, name) : NULL;

        if (configured != NULL)
            outline_add(outline, 1, "Node: %s (%s):", name, hf_xml_get_or(configured, "id", ""));
        else
            outline_add(outline, 1, "Node: %s:", name);
        HF_XML_EACH (resource, node, "resource_history")
            outline_resource(outline, resource);
    }
}

/* --- fencing --- */

static unsigned section_of(const char *state)
{
    if (strcmp(state, "pending") == 0)
        return MON_FENCING_PENDING;
    return strcmp(state, "success") == 0 ? MON_FENCING_SUCCEEDED : MON_FENCING_FAILED;
}

void mon_add_fencing(xmlNode *parent, const struct mon_view *view, const xmlNode *cib)
{
    xmlNode *history = hf_xml_child(hf_xml_child(cib, "status"), "fence-history");

    for (xmlNode *event = xmlLastElementChild(history); event != NULL;
         event = xmlPreviousElementSibling(event))
        if ((view->sections & section_of(hf_xml_get_or(event, "state", ""))) &&
            (view->node == NULL || strcmp(view->node, hf_xml_get_or(event, "target", "")) == 0))
            compat_add_fence_event(hf_xml_ensure(parent, "fence_history"), event);
}

static void outline_event(struct outline *outline, const xmlNode *event)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *status = hf_xml_get_or(event, "status", ""), *action = hf_xml_get_or(event, "action", "");

    hf_buf_printf(&text, "%s of %s %s",
                  strcmp(action, "off") == 0  ? "turning off"
                  : strcmp(action, "on") == 0 ? "unfencing"
                                              : action,
                  hf_xml_get(event, "target"), strcmp(status, "success") == 0 ? "successful" : status);
    if (strcmp(status, "failed") == 0 && hf_xml_get(event, "exit-reason") != NULL)
        hf_buf_printf(&text, " (%s)", hf_xml_get(event, "exit-reason"));
    hf_buf_putc(&text, ':');
    if (hf_xml_get(event, "delegate") != NULL)
        hf_buf_printf(&text, " delegate=%s,", hf_xml_get(event, "delegate"));
    hf_buf_printf(&text, " client=%s, origin=%s", hf_xml_get(event, "client"), hf_xml_get(event, "origin"));
    if (hf_xml_get(event, "completed") != NULL)
        hf_buf_printf(&text, ", completed='%s'", hf_xml_get(event, "completed"));
    outline_add(outline, 1, "%s", text.data);
}

void mon_outline_fencing(struct outline *outline, const xmlNode *history, unsigned sections,
                         const char *title)
{
    HF_XML_EACH (event, history, "fence_event") {
        if ((section_of(hf_xml_get_or(event, "status", "")) & sections) == 0)
            continue;
        if (title != NULL)
            outline_section(outline, title);
        title = NULL;
        outline_event(outline, event);
    }
}
