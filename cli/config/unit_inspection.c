/* unit_inspection.c - see unit_inspection.h. */
#include "cli/config/unit_inspection.h"

#include <string.h>

#include "lib/xml.h"
#include "proto/systemd/watch.h"

/* Returns what follows the key in a node's answer, or NULL. */
static const char *inspection_line(const xmlNode *node, const char *key)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("\n%s", key);
    const xmlNode *answer = hf_xml_child(node, "answer");
    const char *line = answer != NULL && answer->children != NULL
                           ? strstr((const char *)answer->children->content, prefix)
                           : NULL;

    return line != NULL ? line + strlen(prefix) : NULL;
}

/* Returns the first node's clause for that key, or NULL. */
static char *inspection_clause(const xmlDoc *reply, const char *key)
{
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const char *line = inspection_line(node, key);

        if (line != NULL)
            return hf_asprintf("on node %s, %.*s", hf_xml_get_or(node, "name", "?"), (int)strcspn(line, "\n"),
                               line);
    }
    return NULL;
}

static char *inspection_nodes(const xmlDoc *reply, const char *key)
{
    struct hf_buf nodes = {0};

    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node")
        if (inspection_line(node, key) != NULL)
            hf_buf_printf(&nodes, "%s%s", nodes.length > 0 ? " " : "", hf_xml_get_or(node, "name", "?"));
    return nodes.data;
}

/* If a node does not answer, the monitors still find a bypass once the unit runs there. */
struct unit_inspection unit_inspection_ask(struct session *session, const char *unit)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    hf_buf_puts(&request, "<ask what=\"unit ");
    hf_buf_xml(&request, unit);
    hf_buf_puts(&request, "\"/>");
    hf_error_free(session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply));
    return (struct unit_inspection){.no_gate = inspection_clause(reply, UNITS_NO_GATE),
                                    .bypass = inspection_clause(reply, UNITS_BYPASS),
                                    .leftovers = inspection_clause(reply, UNITS_LEFTOVERS),
                                    .survivors = inspection_clause(reply, UNITS_SURVIVORS),
                                    .unloaded = inspection_clause(reply, UNITS_UNLOADED),
                                    .running = inspection_nodes(reply, UNITS_RUNNING)};
}

void unit_inspection_clear(struct unit_inspection *inspection)
{
    free(inspection->no_gate);
    free(inspection->bypass);
    free(inspection->leftovers);
    free(inspection->survivors);
    free(inspection->unloaded);
    free(inspection->running);
}
