/* unit_inspection.c - see unit_inspection.h. */
#include "cli/config/unit_inspection.h"

#include <string.h>

#include "lib/xml.h"
#include "proto/systemd/watch.h"

/* Returns the first node's clause for that key, or NULL. */
static char *inspection_clause(const xmlDoc *reply, const char *key)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("\n%s", key);

    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const xmlNode *answer = hf_xml_child(node, "answer");
        const char *text =
            answer != NULL && answer->children != NULL ? (const char *)answer->children->content : "";
        const char *line = strstr(text, prefix);

        if (line == NULL)
            continue;
        line += strlen(prefix);
        return hf_asprintf("on node %s, %.*s", hf_xml_get_or(node, "name", "?"), (int)strcspn(line, "\n"),
                           line);
    }
    return NULL;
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
                                    .survivors = inspection_clause(reply, UNITS_SURVIVORS)};
}

void unit_inspection_clear(struct unit_inspection *inspection)
{
    free(inspection->no_gate);
    free(inspection->bypass);
    free(inspection->leftovers);
    free(inspection->survivors);
}
