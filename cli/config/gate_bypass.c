/* gate_bypass.c - see gate_bypass.h. */
#include "cli/config/gate_bypass.h"

#include <string.h>

#include "lib/xml.h"
#include "proto/systemd/watch.h"

/* A node that does not answer is covered by the monitors, which inspect the unit once it runs. */
char *gate_bypass_ask(struct session *session, const char *unit)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    hf_buf_puts(&request, "<ask what=\"unit ");
    hf_buf_xml(&request, unit);
    hf_buf_puts(&request, "\"/>");
    hf_error_free(session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply));
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const xmlNode *answer = hf_xml_child(node, "answer");
        const char *text =
            answer != NULL && answer->children != NULL ? (const char *)answer->children->content : "";
        const char *line = strstr(text, "\n" UNITS_BYPASS);

        if (line == NULL)
            continue;
        line += strlen("\n" UNITS_BYPASS);
        return hf_asprintf("on node %s, %.*s", hf_xml_get_or(node, "name", "?"), (int)strcspn(line, "\n"),
                           line);
    }
    return NULL;
}
