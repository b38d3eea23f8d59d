/* message.c - see message.h. */
#include "daemon/node/base/message.h"

#include <stdio.h>
#include <string.h>

enum { CLEANUP_CONFIRMS_STOP = 2 }; /* version 0.3.0 reads this as a refresh */
enum { FORMAT = 2, FLAGS_SHIFT = 8 };

static void put_action(struct hf_buf *out, const struct operation *action)
{
    hf_put_string(out, action->transition_key);
    hf_put_string(out, action->task);
    hf_put_string(out, action->key);
    hf_put_string(out, action->resource);
    hf_put_string(out, action->class);
    hf_put_string(out, action->provider);
    hf_put_string(out, action->type);
    hf_put_u32(out, action->interval_ms);
    hf_put_u32(out, action->timeout_ms);
    hf_put_u32(out, action->start_delay_ms);
    hf_put_u32(out, (uint32_t)action->target_rc);
    hf_put_u8(out, action->no_record);
    operation_put_params(out, action);
}

static void get_action(struct hf_reader *in, struct operation *action)
{
    action->transition_key = hf_get_string(in);
    action->task = hf_get_string(in);
    action->key = hf_get_string(in);
    action->resource = hf_get_string(in);
    action->class = hf_get_string(in);
    action->provider = hf_get_string(in);
    action->type = hf_get_string(in);
    action->interval_ms = hf_get_u32(in);
    action->timeout_ms = hf_get_u32(in);
    action->start_delay_ms = hf_get_u32(in);
    action->target_rc = (int32_t)hf_get_u32(in);
    action->no_record = hf_get_u8(in) != 0;
    operation_get_params(in, action);
}

static void put_fencing(struct hf_buf *out, const struct node_fencing *fencing)
{
    hf_put_u8(out, fencing->forget);
    hf_put_string(out, fencing->device);
    hf_put_u8(out, fencing->action);
    hf_put_string(out, fencing->target);
    hf_put_string(out, fencing->parameter);
    hf_put_u8(out, fencing->decides);
    hf_put_u32(out, fencing->timeout_ms);
}

static void get_fencing(struct hf_reader *in, struct node_fencing *fencing)
{
    fencing->forget = hf_get_u8(in) != 0;
    fencing->device = hf_get_string(in);
    fencing->action = hf_get_u8(in);
    fencing->target = hf_get_string(in);
    fencing->parameter = hf_get_string(in);
    fencing->decides = hf_get_u8(in) != 0;
    fencing->timeout_ms = hf_get_u32(in);
}

static void put_head(struct hf_buf *out, enum node_message_kind kind)
{
    hf_put_u8(out, FORMAT);
    hf_put_u8(out, (uint8_t)kind);
}

void node_message_replica_head(struct hf_buf *out)
{
    put_head(out, NODE_MESSAGE_REPLICA);
}

void node_message_encode(const struct node_message *message, struct hf_buf *out)
{
    put_head(out, message->kind);
    if (message->kind == NODE_MESSAGE_REPLICA || message->kind == NODE_MESSAGE_BUNDLE) {
        hf_buf_add(out, message->bytes, message->length);
        return;
    }
    hf_put_u32(out, message->to);
    switch (message->kind) {
    case NODE_MESSAGE_ACTION:
        put_action(out, &message->action);
        break;
    case NODE_MESSAGE_STANDBY:
        put_action(out, &message->action);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_FENCE:
        hf_put_u64(out, message->ticket);
        put_fencing(out, &message->fencing);
        break;
    case NODE_MESSAGE_SHOOT:
    case NODE_MESSAGE_PAST:
        hf_put_u64(out, message->ticket);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_DONE:
    case NODE_MESSAGE_FENCED:
    case NODE_MESSAGE_TERMS:
        hf_put_u64(out, message->ticket);
        hf_put_string(out, message->key);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_u32(out, (uint32_t)message->status);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_LOCK: /* flags are where the first release looks at nothing: see get_lock() */
        hf_put_u64(out, message->status == 0 && message->rc == 0 ? message->servers : message->ticket);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_u32(out, (uint32_t)(message->status == 0 ? 0 : 1 | message->servers << FLAGS_SHIFT));
        break;
    case NODE_MESSAGE_CAUGHT_UP:
    case NODE_MESSAGE_WITNESSED:
        hf_put_u64(out, message->ticket);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_u32(out, (uint32_t)message->status);
        break;
    case NODE_MESSAGE_SERVERS:
        hf_put_u64(out, message->ticket);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_u32(out, (uint32_t)message->status);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_PRIORITY:
    case NODE_MESSAGE_HINT:
        hf_put_string(out, message->text);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_u32(out, (uint32_t)message->status);
        break;
    case NODE_MESSAGE_CONFIRM:
    case NODE_MESSAGE_ASK:
    case NODE_MESSAGE_TOLD:
        hf_put_u64(out, message->ticket);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_MOVE:
        hf_put_u64(out, message->ticket);
        hf_put_string(out, message->text);
        hf_put_string(out, message->key);
        break;
    case NODE_MESSAGE_BOOT:
        hf_buf_add(out, message->boot, sizeof(message->boot));
        break;
    case NODE_MESSAGE_CLEANUP:
        hf_put_string(out, message->text);
        hf_put_u8(out, message->confirms_stop ? CLEANUP_CONFIRMS_STOP : message->refresh);
        break;
    case NODE_MESSAGE_HURRY:
    case NODE_MESSAGE_KEY:
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_SETTLE:
    case NODE_MESSAGE_WITNESS:
    case NODE_MESSAGE_PULSE:
        hf_put_u64(out, message->ticket);
        break;
    case NODE_MESSAGE_SETTLED:
        hf_put_u64(out, message->ticket);
        hf_put_u32(out, (uint32_t)message->rc);
        hf_put_string(out, message->text);
        break;
    case NODE_MESSAGE_REPLICA:
    case NODE_MESSAGE_BUNDLE:
    case NODE_MESSAGE_EXIT:
    case NODE_MESSAGE_DRAINED:
    case NODE_MESSAGE_STAND_DOWN:
        break;
    }
}

/* The token means nothing to anybody where the lock is not held; and any status but 0 says that there are lock servers. */
static void get_lock(struct hf_reader *in, struct node_message *message)
{
    uint32_t status;

    message->ticket = hf_get_u64(in);
    message->rc = (int32_t)hf_get_u32(in);
    status = hf_get_u32(in);
    message->status = status != 0;
    message->servers = (uint8_t)(status != 0 ? status >> FLAGS_SHIFT : message->rc == 0 ? message->ticket : 0);
}

static void get_cleanup(struct hf_reader *in, struct node_message *message)
{
    uint8_t mode;

    message->text = hf_get_string(in);
    mode = hf_get_u8(in);
    message->refresh = mode != 0;
    message->confirms_stop = mode == CLEANUP_CONFIRMS_STOP;
}

static struct hf_error *get_body(struct hf_reader *in, struct node_message *message)
{
    message->to = hf_get_u32(in);
    switch (message->kind) {
    case NODE_MESSAGE_ACTION:
        get_action(in, &message->action);
        break;
    case NODE_MESSAGE_STANDBY:
        get_action(in, &message->action);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_FENCE:
        message->ticket = hf_get_u64(in);
        get_fencing(in, &message->fencing);
        break;
    case NODE_MESSAGE_SHOOT:
    case NODE_MESSAGE_PAST:
        message->ticket = hf_get_u64(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_DONE:
    case NODE_MESSAGE_FENCED:
    case NODE_MESSAGE_TERMS:
        message->ticket = hf_get_u64(in);
        message->key = hf_get_string(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->status = (int32_t)hf_get_u32(in);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_LOCK:
        get_lock(in, message);
        break;
    case NODE_MESSAGE_SERVERS:
        message->ticket = hf_get_u64(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->status = (int32_t)hf_get_u32(in);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_CAUGHT_UP:
    case NODE_MESSAGE_WITNESSED:
        message->ticket = hf_get_u64(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->status = (int32_t)hf_get_u32(in);
        break;
    case NODE_MESSAGE_PRIORITY:
    case NODE_MESSAGE_HINT:
        message->text = hf_get_string(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->status = (int32_t)hf_get_u32(in);
        break;
    case NODE_MESSAGE_CONFIRM:
    case NODE_MESSAGE_ASK:
    case NODE_MESSAGE_TOLD:
        message->ticket = hf_get_u64(in);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_MOVE:
        message->ticket = hf_get_u64(in);
        message->text = hf_get_string(in);
        message->key = hf_get_string(in);
        break;
    case NODE_MESSAGE_BOOT:
        for (size_t i = 0; i < sizeof(message->boot); i++)
            message->boot[i] = hf_get_u8(in);
        break;
    case NODE_MESSAGE_CLEANUP:
        get_cleanup(in, message);
        break;
    case NODE_MESSAGE_HURRY:
    case NODE_MESSAGE_KEY:
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_SETTLE:
    case NODE_MESSAGE_WITNESS:
    case NODE_MESSAGE_PULSE:
        message->ticket = hf_get_u64(in);
        break;
    case NODE_MESSAGE_SETTLED:
        message->ticket = hf_get_u64(in);
        message->rc = (int32_t)hf_get_u32(in);
        message->text = hf_get_string(in);
        break;
    case NODE_MESSAGE_EXIT:
    case NODE_MESSAGE_DRAINED:
    case NODE_MESSAGE_STAND_DOWN:
        break;
    default:
        return hf_error_new(HF_REFUSED, "a group message of unknown kind %d", (int)message->kind);
    }
    if (!hf_reader_done(in))
        return hf_error_new(HF_REFUSED, "a group message of kind %d that is truncated or too long",
                            (int)message->kind);
    return NULL;
}

struct hf_error *node_message_decode(const void *bytes, size_t length, struct node_message *message)
{
    struct hf_reader in = hf_reader(bytes, length);
    uint8_t version = hf_get_u8(&in);

    *message = (struct node_message){.kind = (enum node_message_kind)hf_get_u8(&in)};
    if (in.failed || version != FORMAT)
        return hf_error_new(HF_REFUSED, "a group message of version %u, expected %d", version, FORMAT);
    if (message->kind == NODE_MESSAGE_REPLICA || message->kind == NODE_MESSAGE_BUNDLE) {
        message->bytes = in.at;
        message->length = in.left;
        return NULL;
    }

    struct hf_error *error = get_body(&in, message);

    if (error != NULL)
        node_message_clear(message);
    return error;
}

bool node_message_is_bundle(const void *bytes, size_t length, struct hf_reader *in)
{
    *in = hf_reader(bytes, length);
    return hf_get_u8(in) == FORMAT && hf_get_u8(in) == NODE_MESSAGE_BUNDLE;
}

void node_message_clear(struct node_message *message)
{
    operation_clear(&message->action);
    free(message->fencing.device);
    free(message->fencing.target);
    free(message->fencing.parameter);
    free(message->key);
    free(message->text);
    *message = (struct node_message){0};
}

bool node_key_parse(const char *text, struct node_key *key)
{
    int end = 0;

    return text != NULL &&
           sscanf(text, "%d:%d:%d:%36[0-9a-fA-F-]%n", &key->action, &key->transition, &key->target_rc,
                  key->uuid, &end) == 4 &&
           text[end] == '\0';
}

char *node_key_make(int action, int transition, int target_rc, const char *uuid)
{
    return hf_asprintf("%d:%d:%d:%s", action, transition, target_rc, uuid);
}
