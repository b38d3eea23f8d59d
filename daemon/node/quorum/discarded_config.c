/* discarded_config.c - detects that this node had a configuration change which the group lacks.
 *
 * A node that is cut off during a change may be the only one to have stored it; its client was told that the
 * outcome is unknown.  If the other configuration wins when the partitions merge, this node saves its own
 * (NODE_GIVE_UP), unless the winner contains its last change.  Usually the node was merely behind.  So it
 * waits for pending changes to complete and then asks the members.  If no member knows, nothing is
 * reported. */
#include "daemon/node/quorum/private.h"

enum { SETTLE_MS = 5000, CANDIDATES = 4 };

struct candidate {
    uint64_t number; /* of its last change */
    struct cib_digest change;
    char *bytes; /* a snapshot of it */
    size_t length;
};

struct discarded {
    struct candidate list[CANDIDATES]; /* oldest first */
    size_t count;
    int64_t at; /* ms: the next step; INT64_MAX: wait for another member */
    bool asked;
};

struct discarded *discarded_new(void)
{
    struct discarded *discarded = hf_calloc(1, sizeof(*discarded));

    discarded->at = INT64_MAX;
    return discarded;
}

static void drop(struct discarded *discarded, size_t i)
{
    free(discarded->list[i].bytes);
    discarded->count--;
    memmove(&discarded->list[i], &discarded->list[i + 1],
            (discarded->count - i) * sizeof(discarded->list[i]));
}

void discarded_free(struct discarded *discarded)
{
    while (discarded->count > 0)
        drop(discarded, 0);
    free(discarded);
}

void discarded_member(struct node *node)
{
    node->quorum->discarded->at = node->now + SETTLE_MS;
    node->quorum->discarded->asked = false;
}

void discarded_replaced(struct node *node, struct cib_update *update)
{
    struct discarded *discarded = node->quorum->discarded;
    struct candidate candidate = {
        .number = update->ticket, .change = update->change, .length = update->bytes.length};

    if (candidate.length == 0)
        return;
    candidate.bytes = hf_buf_take(&update->bytes);
    if (discarded->count == CANDIDATES)
        drop(discarded, 0);
    discarded->list[discarded->count++] = candidate;
    discarded_member(node);
}

static void decide(struct node *node, size_t i, enum cib_past_verdict verdict)
{
    struct candidate *candidate = &node->quorum->discarded->list[i];

    if (verdict == CIB_PAST_LACKS) {
        struct node_effect *effect;

        node_log(node, LOG_WARNING,
                 "saved this node's previous configuration: its change %" PRIu64
                 " is missing from the cluster's configuration",
                 candidate->number);
        effect = node_effect_add(node, NODE_GIVE_UP);
        effect->length = candidate->length;
        effect->bytes = HF_STEAL(candidate->bytes);
    }
    drop(node->quorum->discarded, i);
}

static void send(struct node *node, uint32_t to, uint64_t number, const char *change,
                 enum cib_past_verdict verdict)
{
    struct node_message message = {.kind = NODE_MESSAGE_PAST,
                                   .to = to,
                                   .ticket = number,
                                   .rc = (int32_t)verdict,
                                   .text = (char *)change};

    node_send(node, &message);
}

static void ask(struct node *node)
{
    struct discarded *discarded = node->quorum->discarded;
    char text[CIB_DIGEST_TEXT];

    for (size_t i = discarded->count; i-- > 0;) {
        const struct candidate *candidate = &discarded->list[i];
        enum cib_past_verdict verdict = cib_replica_past(node->replica, candidate->number, candidate->change);

        if (verdict != CIB_PAST_UNKNOWN)
            decide(node, i, verdict);
        else if (!cib_replica_first_release(node->replica)) /* 0.1.0 would log an error */
            send(node, 0, candidate->number, cib_digest_text(candidate->change, text), CIB_PAST_UNKNOWN);
    }
}

void discarded_heard(struct node *node, uint32_t from, const struct node_message *message)
{
    struct discarded *discarded = node->quorum->discarded;
    struct cib_digest change;
    enum cib_past_verdict verdict = (enum cib_past_verdict)message->rc;

    if (!cib_digest_parse(message->text, &change))
        return;
    if (message->to == 0) {
        verdict = cib_replica_in_sync(node->replica)
                      ? cib_replica_past(node->replica, message->ticket, change)
                      : CIB_PAST_UNKNOWN;
        if (from != node->self && verdict != CIB_PAST_UNKNOWN)
            send(node, from, message->ticket, message->text, verdict);
        return;
    }
    for (size_t i = discarded->count; i-- > 0 && (verdict == CIB_PAST_HAS || verdict == CIB_PAST_LACKS);)
        if (discarded->list[i].number == message->ticket &&
            cib_digest_equal(discarded->list[i].change, change))
            decide(node, i, verdict);
}

void discarded_settle(struct node *node)
{
    struct discarded *discarded = node->quorum->discarded;

    if (discarded->count == 0 || discarded->at > node->now || !cib_replica_open(node->replica))
        return;
    if (!discarded->asked) {
        ask(node);
        discarded->asked = true;
        discarded->at = node->now + SETTLE_MS;
        return;
    }
    discarded->at = INT64_MAX;
    while (discarded->count > 0 && node->n_members >= node->n_names) /* nobody else could know */
        drop(discarded, 0);
}

int64_t discarded_deadline(const struct node *node)
{
    const struct discarded *discarded = node->quorum->discarded;

    return discarded->count > 0 && cib_replica_open(node->replica) ? discarded->at : INT64_MAX;
}
