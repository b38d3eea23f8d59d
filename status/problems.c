/* problems.c - see problems.h. */
#include "status/problems.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "fence/request.h"
#include "lib/alloc.h"
#include "lib/error_hint.h"
#include "proto/attributes.h"

static struct status_problem classify(const xmlNode *state, const struct cib_pair *pair)
{
    static const struct {
        const char *name;
        enum finding_code code;
    } codes[] = {
        {NODE_ALONE_TROUBLE, FINDING_SERVING_ALONE},
        {"copy", FINDING_CONFIGURATION_NOT_COPIED},
        {"daemons", FINDING_TOO_FEW_DAEMONS},
        {"disk", FINDING_DISK_ERROR},
        {"given-up", FINDING_CHANGES_DISCARDED},
        {"guard", FINDING_GUARD_NOT_CONFIGURED},
        {NODE_LARGE_PACKETS_TROUBLE, FINDING_LARGE_PACKETS_LOST},
        {"lock-servers", FINDING_LOCK_SERVERS_NOT_READY},
    };
    static const char *const outages[] = {NODE_INACTIVE_TROUBLE, NODE_UNSERVED_TROUBLE, NODE_PAUSED_TROUBLE};
    struct status_problem problem = {FINDING_NODE_PROBLEM,
                                     pair->suffix,
                                     hf_xml_get_or(state, "uname", "?"),
                                     pair->value,
                                     hf_length_before_hint(pair->value),
                                     hf_hint_of(pair->value),
                                     cib_transient(state, HISTORY_LEFT_ALONE) != NULL ? " (before it left)"
                                                                                      : ""};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(codes); i++)
        if (strcmp(codes[i].name, problem.name) == 0)
            problem.code = codes[i].code;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(outages); i++) {
        if (strncmp(pair->suffix, outages[i], strlen(outages[i])) != 0)
            continue;
        problem.code = FINDING_RESOURCE_STOPPED;
        problem.name += strlen(outages[i]);
    }
    if (strncmp(problem.name, NODE_FENCE_TROUBLE, strlen(NODE_FENCE_TROUBLE)) == 0) {
        problem.code = FINDING_FENCE_TEST_FAILED;
        problem.node = problem.name + strlen(NODE_FENCE_TROUBLE);
        /* The text lists the devices, so more results can follow a hint. */
        problem.message_length = (int)strlen(problem.text);
        problem.hint = NULL;
        problem.when = "";
    }
    return problem;
}

struct status_problems status_problems_read(const xmlNode *cib)
{
    struct status_problems list = {0};

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state") {
        CIB_EACH_TRANSIENT (pair, state, NODE_TROUBLE_ATTRIBUTE) {
            if (strncmp(pair.suffix, NODE_RETRY_TROUBLE, strlen(NODE_RETRY_TROUBLE)) == 0)
                continue; /* this is a resource's problem */
            hf_grow(&list.item, &list.capacity, list.count + 1, sizeof(*list.item));
            list.item[list.count++] = classify(state, &pair);
        }
    }
    return list;
}

bool status_fencing_is_open(const xmlNode *event)
{
    const char *state = hf_xml_get_or(event, "state", ""), *target = hf_xml_get_or(event, "target", "");

    if (strcmp(state, "failed") != 0)
        return strcmp(state, "pending") == 0;
    for (const xmlNode *later = event->next; later != NULL; later = later->next)
        if (hf_xml_is(later, "fence-event") && strcmp(hf_xml_get_or(later, "target", ""), target) == 0 &&
            strcmp(hf_xml_get_or(later, "state", ""), "success") == 0)
            return false;
    return true;
}

/* Nobody sees a reset by a watchdog, and a node without resources needs none. */
const char *status_fencing_remark(const xmlNode *event)
{
    bool is_inferred = strcmp(hf_xml_get_or(event, "state", ""), "success") == 0 &&
                       strcmp(hf_xml_get_or(event, "device", ""), FENCE_WATCHDOG) == 0;

    return hf_xml_get_or(
        event, "reason",
        is_inferred ? "the timeout has passed, so the node was either reset or runs no resources" : NULL);
}

const char *status_stray_node(const xmlNode *cib, const char *id)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_TROUBLE_ATTRIBUTE NODE_STRAY_TROUBLE "%s", id);

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        if (cib_transient(state, name) != NULL)
            return hf_xml_get(state, "uname");
    return NULL;
}

bool status_is_partial(const xmlNode *cib)
{
    bool has_quorum = true;

    hf_parse_bool(hf_xml_get(cib, "have-quorum"), &has_quorum);
    return !has_quorum && hf_xml_child(hf_xml_child(cib, "status"), "node_state") != NULL;
}

const char *status_limited_nowhere(const xmlNode *cib)
{
    if (status_is_partial(cib))
        return "nowhere in this partition";
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        if (cib_transient(state, HISTORY_LEASE_AWAITED) != NULL)
            return "on no online node";
    return NULL;
}
