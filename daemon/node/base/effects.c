/* effects.c - collects the effects of a step: log lines, messages to the group and replies to clients. */
#include "daemon/node/base/base.h"

struct node_effect *node_effect_add(struct node *node, enum node_effect_type type)
{
    hf_grow(&node->effects, &node->effects_capacity, node->n_effects + 1, sizeof(*node->effects));

    struct node_effect *effect = &node->effects[node->n_effects++];

    *effect = (struct node_effect){.type = type};
    return effect;
}

void node_effect_take(struct node_effect *effect, struct hf_buf *buf)
{
    effect->length = buf->length;
    effect->bytes = hf_buf_take(buf);
}

void node_log(struct node *node, int level, const char *format, ...)
{
    struct node_effect *effect = node_effect_add(node, NODE_LOG);
    va_list arguments;

    va_start(arguments, format);
    effect->bytes = hf_vasprintf(format, arguments);
    va_end(arguments);
    effect->length = strlen(effect->bytes);
    effect->level = level;
}

void node_record(struct node *node, struct event_record record)
{
    node->effects[node->n_effects - 1].resource = event_record_encode(&record);
}

void node_send_bundle(struct node *node)
{
    if (node->bundle.length == 0)
        return;
    node_effect_take(node_effect_add(node, NODE_SEND), &node->bundle);
    node->bundle_at = node->now + cib_replica_pause(node->replica);
}

void node_send_bytes(struct node *node, struct hf_buf *bytes)
{
    node_send_bundle(node);
    node_effect_take(node_effect_add(node, NODE_SEND), bytes);
}

/* A node skips the parts of a bundle that are addressed to others, so version 0.2.0 does not complain about
 * the kinds that it does not know. */
static bool is_bundled(enum node_message_kind kind)
{
    return kind == NODE_MESSAGE_ACTION || kind == NODE_MESSAGE_PRIORITY || kind == NODE_MESSAGE_STANDBY ||
           kind == NODE_MESSAGE_STAND_DOWN || kind == NODE_MESSAGE_PULSE || kind == NODE_MESSAGE_TERMS;
}

/* Each message wakes all members, and a coordinator has thousands of orders that concern one: these go
 * together. */
void node_send(struct node *node, const struct node_message *message)
{
    struct hf_buf bytes = {0};

    node_message_encode(message, &bytes);
    if (!is_bundled(message->kind) || cib_replica_first_release(node->replica)) {
        node_send_bytes(node, &bytes);
        return;
    }
    if (node->bundle.length + bytes.length > CIB_MESSAGE_LIMIT)
        node_send_bundle(node);
    if (node->bundle.length == 0)
        node_message_encode(&(struct node_message){.kind = NODE_MESSAGE_BUNDLE, .bytes = ""}, &node->bundle);
    hf_put_u32(&node->bundle, message->to);
    hf_put_bytes(&node->bundle, bytes.data, bytes.length);
    hf_buf_free(&bytes);
}

void node_reply(struct node *node, uint64_t client, struct hf_error *error, const char *attributes,
                const char *payload)
{
    struct hf_buf reply = {0};

    bool done = error == NULL;

    hf_buf_printf(&reply, "<reply status=\"%s\"", hf_error_kind_name(hf_error_kind(error)));
    if (error != NULL) {
        hf_buf_puts(&reply, " message=\"");
        hf_buf_xml(&reply, hf_error_text(error));
        hf_buf_puts(&reply, "\"");
    }
    if (attributes != NULL)
        hf_buf_printf(&reply, " %s", attributes);
    if (payload != NULL) {
        hf_buf_putc(&reply, '>');
        hf_buf_puts(&reply, payload);
    }
    hf_buf_puts(&reply, payload != NULL ? "</reply>" : "/>");
    hf_error_free(error);

    struct node_effect *effect = node_effect_add(node, NODE_REPLY);

    effect->client = client;
    node_effect_take(effect, &reply);
    measures_end(&node->measures, client, done, node->now);
}
