/* fresh_faults.c - see fresh_faults.h. */
#include "cli/session/fresh_faults.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/clock.h"
#include "lib/xml.h"

enum { POLL_MS = 100, RECOVERY_MS = 2500 };

static bool has_failure(const xmlNode *state)
{
    CIB_EACH_TRANSIENT (pair, state, "fail-count-")
        if (strcmp(pair.value, "0") != 0)
            return true;
    return false;
}

static bool has_sound_backup_with_failure(const xmlNode *status, const char *fault)
{
    HF_XML_EACH (state, status, "node_state")
        if (cib_transient(state, fault) == NULL && has_failure(state))
            return true;
    return false;
}

static bool may_move_vip(const xmlDoc *cib)
{
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement(cib), "status");

    HF_XML_EACH (state, status, "node_state") {
        CIB_EACH_TRANSIENT (fault, state, HISTORY_UNFIT)
            if (history_shows_serving(history_resource(state, fault.suffix), true) &&
                has_sound_backup_with_failure(status, fault.name))
                return true;
    }
    return false;
}

void fresh_faults_await(struct session *session)
{
    for (int64_t until = hf_monotonic_ms() + RECOVERY_MS; hf_monotonic_ms() < until; hf_sleep_ms(POLL_MS)) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = session_fresh(session, &cib);

        if (error != NULL || !may_move_vip(cib))
            return;
    }
}
