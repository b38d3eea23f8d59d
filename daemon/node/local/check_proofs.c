/* check_proofs.c - records that a resource's check has passed on this node, and how soon after the start.
 *
 * A check that has passed on some node is known to be right.  The time tells a slow start from a sick node.
 * The attribute HISTORY_CHECK_PROVEN has the value "HASH SECONDS", or only the hash if the time is unknown.
 */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "lib/fnv.h"

enum {
    MOVE_S = 5,     /* from the end of a stop to the start on another node */
    FAILURE_S = 10, /* from a failure to the end of the stop that it has caused */
};

static char *proofs_hash(const char *check)
{
    return hf_asprintf("%08" PRIx32, hf_fnv32(0, check, strlen(check)));
}

static const char *proofs_value(const struct node *node, uint32_t member, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CHECK_PROVEN "%s", resource);

    return cib_transient(node_cib_state(node, member), name);
}

struct proof {
    bool exists;
    int64_t ready_ms; /* from the beginning of a start to the first pass, or PROBATION_UNTIMED */
};

/* A NULL check stands for any. */
static struct proof proofs_of(const struct node *node, uint32_t member, const char *resource,
                              const char *check)
{
    HF_CLEANUP(hf_freep) char *hash = check != NULL ? proofs_hash(check) : hf_strdup("");
    const char *value = proofs_value(node, member, resource);
    const char *time = value != NULL ? strchr(value, ' ') : NULL;
    struct proof proof = {.ready_ms = PROBATION_UNTIMED};
    int64_t seconds;

    proof.exists = value != NULL && strncmp(value, hash, strlen(hash)) == 0;
    if (proof.exists && time != NULL && hf_parse_int64(time + 1, &seconds) && seconds >= 0 &&
        seconds <= INT32_MAX)
        proof.ready_ms = seconds * 1000;
    return proof;
}

bool proofs_exist(const struct node *node, const char *resource, const char *check)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (proofs_of(node, node->members[i].id, resource, check).exists)
            return true;
    return false;
}

int64_t proofs_longest(const struct node *node, const char *resource, const char *check)
{
    int64_t longest = PROBATION_UNTIMED;

    for (size_t i = 0; i < node->n_members; i++) {
        int64_t ready_ms = proofs_of(node, node->members[i].id, resource, check).ready_ms;

        longest = ready_ms > longest ? ready_ms : longest;
    }
    return longest;
}

/* When the last operation ended, in epoch seconds, if that was a stop; or 0.  A probe is no sign of a move.
 */
static int64_t proofs_stopped_at(const xmlNode *state, const char *resource)
{
    const xmlNode *last = history_last(history_resource(state, resource));
    int64_t began = 0, took_ms = 0;

    if (strcmp(hf_xml_get_or(last, "operation", ""), "stop") != 0 ||
        history_shown_state(last) != OPERATION_STOPPED)
        return 0;
    hf_parse_int64(hf_xml_get(last, "last-rc-change"), &began);
    hf_parse_int64(hf_xml_get(last, "exec-time"), &took_ms);
    return began + took_ms / 1000;
}

/* Whether the resource's VIP, or anything else that belongs with it, is known not to work on that node.  A
 * node whose only fault is the VIP's is still better than one where the service has failed.  So is one that
 * fails another service, but only once, or the two services would take turns. */
static bool proofs_is_sick(const xmlNode *state, const char *resource, enum probation_setback here)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(state);

    CIB_EACH_TRANSIENT (pair, state, "fail-count-") {
        HF_CLEANUP(hf_freep) char *failed = hf_strndup(pair.suffix, strcspn(pair.suffix, "#"));

        if (strcmp(pair.value, "INFINITY") == 0 && colocated_with(sets, failed, resource) &&
            (here != SETBACK_FAILED || strcmp(failed, resource) == 0))
            return true;
    }
    CIB_EACH_TRANSIENT (pair, state, HISTORY_CONDITION) {
        struct condition condition = condition_parse(pair.value);

        if ((condition.state == CONDITION_DOWN || condition.empty > 0) &&
            colocated_with(sets, pair.suffix, resource))
            return true;
    }
    CIB_EACH_TRANSIENT (pair, state, HISTORY_UNFIT)
        if (here == SETBACK_NONE && colocated_with(sets, pair.suffix, resource))
            return true;
    return false;
}

static bool proofs_is_healthy(const struct node *node, uint32_t member, const char *resource,
                              const char *check, enum probation_setback here)
{
    return member != node->self && proofs_of(node, member, resource, check).ready_ms != PROBATION_UNTIMED &&
           !proofs_is_sick(node_cib_state(node, member), resource, here);
}

bool proofs_has_healthy_node(const struct node *node, const char *resource, const char *check,
                             enum probation_setback here)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (proofs_is_healthy(node, node->members[i].id, resource, check, here))
            return true;
    return false;
}

enum probation_origin proofs_origin(const struct node *node, const char *resource, const char *check,
                                    int64_t stopped_here, enum probation_setback here)
{
    int64_t latest = stopped_here;
    uint32_t origin = node->self;

    for (size_t i = 0; i < node->n_members; i++) {
        int64_t stopped_at = proofs_stopped_at(node_cib_state(node, node->members[i].id), resource);

        if (stopped_at != 0 && stopped_at >= latest && node->members[i].id != node->self) {
            latest = stopped_at;
            origin = node->members[i].id;
        }
    }
    if (origin == node->self)
        return ORIGIN_HERE;
    if (latest >= node->wall - MOVE_S && proofs_is_healthy(node, origin, resource, check, here))
        return ORIGIN_HEALTHY_NODE;
    return node_last_failure(node_cib_state(node, origin), resource) >= latest - FAILURE_S
               ? ORIGIN_FAILED_NODE
               : ORIGIN_ELSEWHERE;
}

static void proofs_publish(struct node *node, const char *resource, const char *value)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CHECK_PROVEN "%s", resource);
    struct hf_buf update = {0};
    char id[12];

    if (!executor_is_known(node))
        return;
    cib_status_set_attribute(&update, node_id_text(node->self, id), name, value);
    node_status_update(node, &update, 0);
}

/* A long time is forgotten slowly, because a start with cold caches is the one that a move needs.  But it is
 * forgotten, because that instance may have been waiting for a repair.  An edited check first passes on an
 * old instance, so it keeps the time of the former one. */
void proofs_add(struct node *node, const char *resource, const char *check, int64_t ready_ms)
{
    struct proof own = proofs_of(node, node->self, resource, check);
    HF_CLEANUP(hf_freep) char *hash = proofs_hash(check), *timed = NULL;
    int64_t seconds;

    if (ready_ms == PROBATION_UNTIMED && !own.exists)
        ready_ms = proofs_longest(node, resource, NULL);
    seconds = (ready_ms + 500) / 1000;
    if (seconds < own.ready_ms / 2000)
        seconds = own.ready_ms / 2000;
    if (ready_ms != PROBATION_UNTIMED && seconds * 1000 != own.ready_ms)
        timed = hf_asprintf("%s %" PRId64, hash, seconds);
    if (timed != NULL || !own.exists)
        proofs_publish(node, resource, timed != NULL ? timed : hash);
}

void proofs_withdraw(struct node *node, const char *resource)
{
    proofs_publish(node, resource, NULL);
}

void proofs_forget_others(struct node *node, const char *resource, const char *check)
{
    if (proofs_value(node, node->self, resource) != NULL &&
        !proofs_of(node, node->self, resource, check).exists)
        proofs_withdraw(node, resource);
}
