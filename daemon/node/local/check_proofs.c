/* check_proofs.c - records that a resource's check has passed on this node, and how soon after the start.
 *
 * A check that has passed on some node is known to be right.  The time tells a slow start from a sick node.
 * The attribute HISTORY_CHECK_PROVEN has the value "HASH SECONDS", or only the hash if the time is unknown.
 */
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "lib/fnv.h"

static char *proofs_hash(const char *check)
{
    return hf_asprintf("%08" PRIx32, hf_fnv32(0, check, strlen(check)));
}

static const char *proofs_value(const struct node *node, uint32_t member, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CHECK_PROVEN "%s", resource);

    return cib_transient(node_cib_state(node, member), name);
}

struct proof proofs_of(const struct node *node, uint32_t member, const char *resource, const char *check)
{
    HF_CLEANUP(hf_freep) char *hash = proofs_hash(check);
    const char *value = proofs_value(node, member, resource);
    struct proof proof = {.ready_ms = PROOF_UNTIMED};
    int64_t seconds;

    proof.exists = value != NULL && strncmp(value, hash, strlen(hash)) == 0;
    if (proof.exists && value[strlen(hash)] == ' ' && hf_parse_int64(value + strlen(hash) + 1, &seconds) &&
        seconds >= 0 && seconds <= INT32_MAX)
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

int64_t proofs_ready_elsewhere(const struct node *node, const char *resource, const char *check)
{
    int64_t longest = PROOF_UNTIMED;

    for (size_t i = 0; i < node->n_members; i++) {
        int64_t ready_ms = proofs_of(node, node->members[i].id, resource, check).ready_ms;

        if (ready_ms > longest && evictions_is_replacement(node, node->members[i].id, resource, 0))
            longest = ready_ms;
    }
    return longest;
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

/* The longest time is kept, because a start with cold caches is the one that a failover needs. */
void proofs_add(struct node *node, const char *resource, const char *check, int64_t ready_ms)
{
    struct proof own = proofs_of(node, node->self, resource, check);
    HF_CLEANUP(hf_freep) char *hash = proofs_hash(check), *timed = NULL;
    int64_t seconds = (ready_ms + 500) / 1000;

    if (ready_ms != PROOF_UNTIMED && seconds * 1000 > own.ready_ms)
        timed = hf_asprintf("%s %" PRId64, hash, seconds);
    if (timed != NULL || !own.exists)
        proofs_publish(node, resource, timed != NULL ? timed : hash);
}

void proofs_withdraw(struct node *node, const char *resource)
{
    proofs_publish(node, resource, NULL);
}
