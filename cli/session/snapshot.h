/* snapshot.h - gathers what a status report needs from the session and the local guard, and builds it. */
#ifndef HF_CLI_SESSION_SNAPSHOT_H
#define HF_CLI_SESSION_SNAPSHOT_H

#include "cli/session/session.h"
#include "proto/guard/client.h"
#include "setup/arbiter_health.h"
#include "status/report.h"

/* A report and the data that it borrows. Initialise it with zeros, and do not copy it. */
struct snapshot {
    struct status_report *report;
    xmlDoc *cib, *node_reply;
    struct guard_status guard;
    bool guard_answered;
    struct hf_error *guard_error;
    const struct status_fresh_facts *fresh; /* optional, and borrowed from the caller */
    size_t fresh_count;
};

/* The caller clears the snapshot, even after an error. */
struct hf_error *snapshot_take(struct session *session, struct snapshot *snapshot) HF_MUST_CHECK;
/* The steps of snapshot_take(), for a caller that sets cib itself and decides what its reader may see. */
void snapshot_ask_guard(struct snapshot *snapshot);
struct hf_error *snapshot_ask_members(struct session *session, struct snapshot *snapshot) HF_MUST_CHECK;
struct hf_error *snapshot_build(struct snapshot *snapshot) HF_MUST_CHECK;
/* The same, but it fails within two seconds if holdfastd hangs. */
struct hf_error *snapshot_take_promptly(struct session *session, struct snapshot *snapshot) HF_MUST_CHECK;
void snapshot_clear(struct snapshot *snapshot);

/* The node that has the address of this VIP although the CIB has no current report from it, or NULL. */
char *snapshot_absent_owner(struct session *session, const xmlNode *resource);

/* If snapshot_take() has failed because this machine is an arbiter, reports on the arbiter, clears *error and
 * returns true. */
bool snapshot_arbiter_instead(struct session *session, struct hf_error **error, enum arbiter_view view);

#endif
