/* inquiry.c - asks all members a question about their machines, and collects the answers for the client.
 *
 * The exchange does not use the CIB and blocks nothing.  A member that answers too late, or whose version
 * does not know the question, is listed without an answer. */
#include "daemon/node/private.h"
#include "proto/drill.h"

enum { ANSWER_MS = 10000, WAITING_MAX = 16 };

struct answer {
    uint32_t id;
    char *text;
};

struct inquiry {
    struct inquiry *next;
    uint64_t client;
    int64_t deadline;
    bool alone; /* only this machine is asked */
    struct answer *answers;
    size_t count;
};

static void inquiry_free(struct inquiry *inquiry)
{
    for (size_t i = 0; i < inquiry->count; i++)
        free(inquiry->answers[i].text);
    free(inquiry->answers);
    free(inquiry);
}

void inquiries_free(struct node *node)
{
    while (node->inquiries != NULL) {
        struct inquiry *inquiry = node->inquiries;

        node->inquiries = inquiry->next;
        inquiry_free(inquiry);
    }
}

static const struct answer *answer_of(const struct inquiry *inquiry, uint32_t id)
{
    for (size_t i = 0; i < inquiry->count; i++)
        if (inquiry->answers[i].id == id)
            return &inquiry->answers[i];
    return NULL;
}

static bool is_drill(const char *question)
{
    static const char prefix[] = DRILL_QUESTION " ", check[] = DRILL_QUESTION " " DRILL_CHECK " ";

    return strncmp(question, prefix, strlen(prefix)) == 0 && strncmp(question, check, strlen(check)) != 0;
}

static void look(struct node *node, uint32_t asker, const struct node_message *message)
{
    struct node_effect *effect = node_effect_add(node, NODE_TELL);

    effect->bytes = hf_strdup(message->text);
    effect->length = strlen(effect->bytes);
    effect->client = asker;
    effect->ticket = message->ticket;
    if (is_drill(message->text))
        alerts_note_drill(node);
}

/* --- the asking node --- */

static void begin(struct node *node, uint64_t client, const char *what)
{
    struct inquiry *inquiry = hf_calloc(1, sizeof(*inquiry));
    struct node_message message = {.kind = NODE_MESSAGE_ASK, .ticket = client, .text = (char *)what};

    inquiry->client = client;
    inquiry->deadline = node->now + ANSWER_MS;
    inquiry->next = node->inquiries;
    node->inquiries = inquiry;
    /* Ask the local machine directly, so that it answers even if corosync delivers nothing.  Members of
     * version 0.1.0 would log an error for the message. */
    look(node, node->self, &message);
    inquiry->alone = cib_replica_first_release(node->replica);
    if (!inquiry->alone)
        node_send(node, &message);
}

void inquiries_begin(struct node *node, uint64_t client, const char *what)
{
    size_t waiting = 0;
    struct hf_error *error = NULL;

    for (const struct inquiry *inquiry = node->inquiries; inquiry != NULL; inquiry = inquiry->next)
        waiting++;
    if (*what == '\0')
        error = hf_error_new(HF_USAGE, "<ask> requires the attribute 'what'");
    else if (node->asker_acl != NULL)
        error = hf_error_new(HF_REFUSED, "user %s may not query the nodes: unrestricted access is required",
                             node->asker);
    else if (strncmp(what, "write-", strlen("write-")) == 0 && node->asker != NULL &&
             strcmp(node->asker, "root") != 0)
        error = hf_error_new(HF_REFUSED, "only root may write files on the nodes");
    else if (waiting >= WAITING_MAX)
        error = hf_error_new(HF_REFUSED, "another query of the nodes is in progress");
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        begin(node, client, what);
}

void inquiries_answered(struct node *node, uint32_t from, const struct node_message *message)
{
    for (struct inquiry *inquiry = node->inquiries; inquiry != NULL; inquiry = inquiry->next) {
        if (inquiry->client != message->ticket || answer_of(inquiry, from) != NULL)
            continue;
        inquiry->answers = hf_realloc(inquiry->answers, inquiry->count + 1, sizeof(*inquiry->answers));
        inquiry->answers[inquiry->count++] = (struct answer){from, hf_strdup(message->text)};
    }
}

/* --- the answering node --- */

void inquiries_heard(struct node *node, uint32_t from, const struct node_message *message)
{
    if (from != node->self)
        look(node, from, message);
}

void inquiries_tell(struct node *node, uint32_t asker, uint64_t ticket, const char *text)
{
    struct node_message message = {
        .kind = NODE_MESSAGE_TOLD, .to = asker, .ticket = ticket, .text = (char *)text};

    if (asker == node->self)
        inquiries_answered(node, node->self, &message);
    else
        node_send(node, &message);
}

/* --- the answer --- */

static void put_node(struct node *node, const struct inquiry *inquiry, uint32_t id, const char *name,
                     struct hf_buf *text)
{
    const struct answer *answer = answer_of(inquiry, id);

    hf_buf_printf(text, "<node id=\"%" PRIu32 "\" member=\"%s\" name=\"", id,
                  node_is_member(node, id) ? "true" : "false");
    hf_buf_xml(text, name);
    hf_buf_puts(text, "\">");
    if (answer != NULL) {
        hf_buf_puts(text, "<answer>");
        hf_buf_xml(text, answer->text);
        hf_buf_puts(text, "</answer>");
    }
    hf_buf_puts(text, "</node>");
}

static void reply(struct node *node, const struct inquiry *inquiry)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (size_t i = 0; i < node->n_names; i++)
        put_node(node, inquiry, node->names[i].id, node->names[i].name, &text);
    node_reply(node, inquiry->client, NULL, NULL, hf_buf_text(&text));
}

static bool all_answered(const struct node *node, const struct inquiry *inquiry)
{
    if (inquiry->alone)
        return inquiry->count > 0;
    for (size_t i = 0; i < node->n_members; i++)
        if (answer_of(inquiry, node->members[i].id) == NULL)
            return false;
    return node->n_members > 0;
}

void inquiries_settle(struct node *node)
{
    for (struct inquiry **at = &node->inquiries; *at != NULL;) {
        struct inquiry *inquiry = *at;

        if (inquiry->deadline > node->now && !all_answered(node, inquiry)) {
            at = &inquiry->next;
            continue;
        }
        *at = inquiry->next;
        reply(node, inquiry);
        inquiry_free(inquiry);
    }
}

int64_t inquiries_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (const struct inquiry *inquiry = node->inquiries; inquiry != NULL; inquiry = inquiry->next)
        if (inquiry->deadline < deadline)
            deadline = inquiry->deadline;
    return deadline;
}
