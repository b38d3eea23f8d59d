/* snapshot.c - see snapshot.h. */
#include "cli/session/snapshot.h"

#include <time.h>

#include "lib/xml.h"
#include "lib/zone.h"
#include "proto/guard/report.h"

struct hf_error *snapshot_take(struct session *session, struct snapshot *snapshot)
{
    struct status_input input = {.now = time(NULL)};
    struct hf_error *error = session_cib(session, &snapshot->cib);

    if (error == NULL && session->file == NULL)
        error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &snapshot->node_reply);
    if (error != NULL)
        return error;
    input.cib = snapshot->cib;
    input.utc_offset = hf_utc_offset(input.now);
    input.node = hf_xml_child(xmlDocGetRootElement(snapshot->node_reply), "node");
    return status_report_build(&input, &snapshot->report);
}

void snapshot_clear(struct snapshot *snapshot)
{
    status_report_free(snapshot->report);
    xmlFreeDoc(snapshot->cib);
    xmlFreeDoc(snapshot->node_reply);
    guard_status_clear(&snapshot->guard);
    hf_error_free(snapshot->guard_error);
    *snapshot = (struct snapshot){0};
}
