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

struct givenup {
    struct candidate list[CANDIDATES]; /* oldest first */
    size_t count;
    int64_t at; /* ms: the next step; INT64_MAX: wait for another member */
    bool asked;
};

struct givenup *givenup_new(void)
{
    struct givenup *givenup = hf_calloc(1, sizeof(*givenup));

    givenup->at = INT64_MAX;
    return givenup;
}

static void drop(struct givenup *givenup, size_t i)
{
    free(givenup->list[i].bytes);
    givenup->count--;
    memmove(&givenup->list[i], &givenup->list[i + 1], (givenup->count - i) * sizeof(givenup->list[i]));
}

void givenup_free(struct givenup *givenup)
{
    while (givenup->count > 0)
        drop(givenup, 0);
    free(givenup);
}

void givenup_member(struct node *node)
{
    node->quorum->givenup->at = node->now + SETTLE_MS;
    node->quorum->givenup->asked = false;
}

void givenup_replaced(struct node *node, struct cib_update *update)
{
    struct givenup *givenup = node->quorum->givenup;
    struct candidate candidate = {
        .number = update->ticket, .change = update->change, .length = update->bytes.length};

    if (candidate.length == 0)
        return;
    candidate.bytes = hf_buf_take(&update->bytes);
    if (givenup->count == CANDIDATES)
        drop(givenup, 0);
    givenup->list[givenup->count++] = candidate;
    givenup_member(node);
}

static void decide(struct node *node, size_t i, enum cib_past_verdict verdict)
{
    struct candidate *candidate = &node->quorum->givenup->list[i];

    if (verdict == CIB_PAST_LACKS) {
        struct node_effect *effect;

        node_log(node, LOG_WARNING,
                 "the configuration that this node had is kept: its change %" PRIu64
                 " is not in that of the group",
                 candidate->number);
        effect = node_effect_add(node, NODE_GIVE_UP);
        effect->length = candidate->length;
        effect->bytes = HF_STEAL(candidate->bytes);
    }
    drop(node->quorum->givenup, i);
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
    struct givenup *givenup = node->quorum->givenup;
    char text[CIB_DIGEST_TEXT];

    for (size_t i = givenup->count; i-- > 0;) {
        const struct candidate *candidate = &givenup->list[i];
        enum cib_past_verdict verdict = cib_replica_past(node->replica, candidate->number, candidate->change);

        if (verdict != CIB_PAST_UNKNOWN)
            decide(node, i, verdict);
        else if (!cib_replica_first_release(node->replica)) /* 0.1.0 would log an error */
            send(node, 0, candidate->number, cib_digest_text(candidate->change, text), CIB_PAST_UNKNOWN);
    }
}

void givenup_heard(struct node *node, uint32_t from, const struct node_message *message)
{
    struct givenup *givenup = node->quorum->givenup;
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
    for (size_t i = givenup->count; i-- > 0 && (verdict == CIB_PAST_HAS || verdict == CIB_PAST_LACKS);)
        if (givenup->list[i].number == message->ticket && cib_digest_equal(givenup->list[i].change, change))
            decide(node, i, verdict);
}

void givenup_settle(struct node *node)
{
    struct givenup *givenup = node->quorum->givenup;

    if (givenup->count == 0 || givenup->at > node->now || !cib_replica_open(node->replica))
        return;
    if (!givenup->asked) {
        ask(node);
        givenup->asked = true;
        givenup->at = node->now + SETTLE_MS;
        return;
    }
    givenup->at = INT64_MAX;
    while (givenup->count > 0 && node->n_members >= node->n_names) /* nobody else could know */
        drop(givenup, 0);
}

int64_t givenup_deadline(const struct node *node)
{
    const struct givenup *givenup = node->quorum->givenup;

    return givenup->count > 0 && cib_replica_open(node->replica) ? givenup->at : INT64_MAX;
}
