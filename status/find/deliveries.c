/* deliveries.c - finds mail and webhook alerts whose deliveries keep failing. */
#include "daemon/cib/query.h"
#include "lib/fields.h"
#include "proto/alert.h"
#include "status/find/finders.h"

static void add_failure(struct findings *findings, const xmlNode *alerts, const char *node, char *line)
{
    const char *alert = hf_field_next(&line), *recipient = hf_field_next(&line);

    if (hf_xml_child_by_id(alerts, "alert", alert) == NULL)
        return;
    finding_set_remedy(findings_add(findings, FINDING_ALERT_UNDELIVERED, SEVERITY_DEGRADED, alert, node,
                                    "alert %s cannot be delivered from %s to %s (%s)", alert, node, recipient,
                                    hf_field_next(&line)),
                       "after fixing the cause, run 'holdfast alert test %s' on %s", alert, node);
}

void find_failed_deliveries(const struct status_report *report, struct findings *findings)
{
    const xmlNode *cib = xmlDocGetRootElement(report->input.cib);

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state") {
        HF_CLEANUP(hf_freep) char *lines = hf_strdup(cib_transient(state, ALERT_FAILING_ATTRIBUTE));

        if (strcmp(hf_xml_get_or(state, "join", ""), "member") != 0)
            continue;
        for (char *rest = lines, *line; (line = strsep(&rest, "\n")) != NULL;)
            add_failure(findings, cib_section(cib, "alerts"), hf_xml_get_or(state, "uname", ""), line);
    }
}
