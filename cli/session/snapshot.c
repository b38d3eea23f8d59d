/* snapshot.c - see snapshot.h. */
#include "cli/session/snapshot.h"

#include <time.h>
#include <unistd.h>

#include "cli/config/resources.h"
#include "lib/xml.h"
#include "lib/zone.h"
#include "proto/guard/report.h"
#include "lib/clock.h"
#include "proto/conf/guard_conf.h"
#include "setup/machine.h"
#include "status/find/evidence.h"

enum { GUARD_TIMEOUT_MS = 1000, DAEMON_TIMEOUT_MS = 1200 };

void snapshot_ask_guard(struct snapshot *snapshot)
{
    if (access(GUARD_CONFIG, F_OK) != 0)
        return;
    snapshot->guard_error = guard_ask(NULL, GUARD_TIMEOUT_MS, &snapshot->guard);
    snapshot->guard_answered = snapshot->guard_error == NULL;
}

struct hf_error *snapshot_ask_members(struct session *session, struct snapshot *snapshot)
{
    return session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &snapshot->node_reply);
}

struct hf_error *snapshot_build(struct snapshot *snapshot)
{
    int64_t now = time(NULL);
    struct status_input input = {
        .cib = snapshot->cib,
        .now = now,
        .utc_offset = hf_utc_offset(now),
        .node = hf_xml_child(xmlDocGetRootElement(snapshot->node_reply), "node"),
        .guard = snapshot->guard_answered ? &snapshot->guard : NULL,
        .guard_problem = snapshot->guard_error != NULL ? hf_error_text(snapshot->guard_error) : NULL,
        .boottime = hf_boottime_ns(),
        .fresh = snapshot->fresh,
        .fresh_count = snapshot->fresh_count,
    };

    return status_report_build(&input, &snapshot->report);
}

struct hf_error *snapshot_take(struct session *session, struct snapshot *snapshot)
{
    struct hf_error *error = session_cib(session, &snapshot->cib);

    if (error == NULL && session->file == NULL) {
        error = snapshot_ask_members(session, snapshot);
        snapshot_ask_guard(snapshot);
    }
    return error != NULL ? error : snapshot_build(snapshot);
}

struct hf_error *snapshot_take_promptly(struct session *session, struct snapshot *snapshot)
{
    struct hf_error *error = NULL;

    if (session->file == NULL)
        error = hf_control_check_alive(session->socket != NULL ? session->socket : HF_CONTROL_NAME,
                                       DAEMON_TIMEOUT_MS);
    return error != NULL ? error : snapshot_take(session, snapshot);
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

bool snapshot_arbiter_instead(struct session *session, struct hf_error **error, enum arbiter_view view)
{
    if (*error == NULL || session->file != NULL || !machine_is_arbiter())
        return false;
    hf_error_free(HF_STEAL(*error));
    session->verdict = arbiter_health_write(session->writer, view);
    return true;
}

char *snapshot_absent_owner(struct session *session, const xmlNode *resource)
{
    struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = snapshot_take(session, &snapshot);
    char *name = NULL;

    for (size_t i = 0; error == NULL && name == NULL && i < snapshot.report->vips.count; i++) {
        const struct status_vip *vip = &snapshot.report->vips.item[i];
        const struct status_node *owner =
            resource_covers(resource, vip->id) ? evidence_unreported_owner(snapshot.report, vip) : NULL;

        name = owner != NULL ? hf_strdup(owner->name) : NULL;
    }
    snapshot_clear(&snapshot);
    return name;
}
