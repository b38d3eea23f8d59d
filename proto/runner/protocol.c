/* protocol.c - frames of the runner's socket; see protocol.h. */
#include "proto/runner/protocol.h"

#include <string.h>

#include "lib/wire.h"

void runner_frame_clear(struct runner_frame *frame)
{
    free(frame->resource);
    operation_clear(&frame->call);
    operation_result_clear(&frame->result);
    *frame = (struct runner_frame){0};
}

struct operation runner_cancel_of(const struct operation *op)
{
    return (struct operation){.resource = op->resource,
                              .task = op->task,
                              .interval_ms = op->interval_ms,
                              .target_rc = -1,
                              .class = "",
                              .provider = "",
                              .type = ""};
}

/* --- encoding --- */

/* What tells it from the resource's other operations. */
static void put_name(struct hf_buf *buf, const struct operation *op)
{
    hf_put_string(buf, op->resource);
    hf_put_string(buf, op->task);
    hf_put_u32(buf, op->interval_ms);
}

/* The agent, and what it is to answer. */
static void put_agent(struct hf_buf *buf, const struct operation *op)
{
    hf_put_u32(buf, (uint32_t)op->target_rc);
    hf_put_string(buf, op->class);
    hf_put_string(buf, op->provider);
    hf_put_string(buf, op->type);
}

static void put_call(struct hf_buf *buf, const struct operation *call)
{
    hf_put_u64(buf, call->call_id);
    put_name(buf, call);
    hf_put_u32(buf, call->timeout_ms);
    hf_put_u32(buf, call->start_delay_ms);
    put_agent(buf, call);
    operation_put_params(buf, call);
    hf_put_bytes(buf, call->userdata, call->userdata_length);
}

static void put_result(struct hf_buf *buf, const struct operation_result *result)
{
    hf_put_u64(buf, result->sequence);
    hf_put_u64(buf, result->op.call_id);
    put_name(buf, &result->op);
    put_agent(buf, &result->op);
    hf_put_u32(buf, (uint32_t)result->rc);
    hf_put_u8(buf, (uint8_t)(int8_t)result->status);
    hf_put_u8(buf, (uint8_t)result->history);
    hf_put_string(buf, result->reason);
    hf_put_string(buf, result->output);
    hf_put_u64(buf, (uint64_t)result->start_time);
    hf_put_u64(buf, (uint64_t)result->rc_change_time);
    hf_put_u32(buf, result->exec_ms);
    hf_put_u32(buf, result->queue_ms);
    hf_put_bytes(buf, result->op.userdata, result->op.userdata_length);
}

static bool name_fits(const char *name, bool may_be_empty)
{
    size_t length = name == NULL ? 0 : strlen(name);

    return length <= RUNNER_NAME_MAX && (may_be_empty || length > 0);
}

/* What is wrong with a call, or NULL. The same rules for what is sent and what is received. */
static const char *call_fault(const struct operation *call)
{
    if (call->call_id == 0)
        return "its call id is 0";
    if (!name_fits(call->resource, false) || !name_fits(call->task, false) ||
        !name_fits(call->class, false) || !name_fits(call->type, false) || !name_fits(call->provider, true))
        return "a resource id, operation, class or type is empty or longer than 1024 bytes";
    if (call->n_params > RUNNER_PARAMS_MAX)
        return "it has more than 1024 parameters";
    for (size_t i = 0; i < call->n_params; i++) {
        if (!name_fits(call->params[i].name, false) || strchr(call->params[i].name, '=') != NULL)
            return "a parameter's name is empty, longer than 1024 bytes or has a '=' inside";
        if (call->params[i].value == NULL)
            return "a parameter has no value";
    }
    if (call->userdata_length > RUNNER_USERDATA_MAX)
        return "its user data is longer than 16384 bytes";
    return NULL;
}

static const char *result_fault(const struct operation_result *result)
{
    if (!name_fits(result->op.resource, false) || !name_fits(result->op.task, false) ||
        !name_fits(result->op.class, true) || !name_fits(result->op.type, true) ||
        !name_fits(result->op.provider, true))
        return "a resource id, operation, class or type is empty or longer than 1024 bytes";
    if (result->status < RUNNER_PENDING || result->status > RUNNER_INVALID)
        return "its status is not between -1 and 9";
    if ((unsigned)result->history > RUNNER_INFLIGHT)
        return "its history kind is not between 0 and 2";
    if (result->op.userdata_length > RUNNER_USERDATA_MAX)
        return "its user data is longer than 16384 bytes";
    return NULL;
}

static const char *frame_fault(const struct runner_frame *frame)
{
    switch (frame->type) {
    case RUNNER_RUN:
        return call_fault(&frame->call);
    case RUNNER_RESULT:
    case RUNNER_HISTORY:
        return result_fault(&frame->result);
    case RUNNER_CANCEL:
        if (!name_fits(frame->call.resource, false) || !name_fits(frame->call.task, false))
            return "the resource id or the operation to cancel is empty or longer than 1024 bytes";
        return NULL;
    case RUNNER_FORGET:
    case RUNNER_HURRY:
        return name_fits(frame->resource, false) ? NULL
                                                 : "the resource id is empty or longer than 1024 bytes";
    default:
        return NULL;
    }
}

static void put_body(struct hf_buf *buf, const struct runner_frame *frame)
{
    switch (frame->type) {
    case RUNNER_HELLO:
        hf_put_u64(buf, frame->instance);
        hf_put_u8(buf, frame->owner);
        hf_put_u32(buf, frame->pid);
        break;
    case RUNNER_RUN:
        put_call(buf, &frame->call);
        break;
    case RUNNER_CANCEL:
        put_name(buf, &frame->call);
        break;
    case RUNNER_FORGET:
    case RUNNER_HURRY:
        hf_put_string(buf, frame->resource);
        break;
    case RUNNER_ACK:
        hf_put_u64(buf, frame->sequence);
        break;
    case RUNNER_RESULT:
    case RUNNER_HISTORY:
        put_result(buf, &frame->result);
        break;
    case RUNNER_LIST:
    case RUNNER_END:
        break;
    }
}

struct hf_error *runner_encode(const struct runner_frame *frame, struct hf_buf *buf)
{
    const char *fault = frame_fault(frame);
    size_t before = buf->length;

    if (fault != NULL)
        return hf_error_new(HF_REFUSED, "agent call not sent: %s", fault);
    hf_put_u8(buf, RUNNER_PROTOCOL_VERSION);
    hf_put_u8(buf, (uint8_t)frame->type);
    put_body(buf, frame);
    if (buf->length - before > RUNNER_FRAME_MAX) {
        size_t length = buf->length - before;

        buf->length = before;
        buf->data[before] = '\0';
        return hf_error_new(HF_REFUSED, "agent call not sent: it takes %zu bytes, the limit is %d", length,
                            RUNNER_FRAME_MAX);
    }
    return NULL;
}

/* --- decoding --- */

static void get_userdata(struct hf_reader *reader, void **userdata, size_t *length)
{
    const void *bytes = hf_get_bytes(reader, length);

    *userdata = *length == 0 ? NULL : hf_memdup(bytes, *length);
}

static void get_name(struct hf_reader *reader, struct operation *op)
{
    op->resource = hf_get_string(reader);
    op->task = hf_get_string(reader);
    op->interval_ms = hf_get_u32(reader);
}

static void get_agent(struct hf_reader *reader, struct operation *op)
{
    op->target_rc = (int32_t)hf_get_u32(reader);
    op->class = hf_get_string(reader);
    op->provider = hf_get_string(reader);
    op->type = hf_get_string(reader);
}

static void get_call(struct hf_reader *reader, struct operation *call)
{
    call->call_id = hf_get_u64(reader);
    get_name(reader, call);
    call->timeout_ms = hf_get_u32(reader);
    call->start_delay_ms = hf_get_u32(reader);
    get_agent(reader, call);
    operation_get_params(reader, call);
    get_userdata(reader, &call->userdata, &call->userdata_length);
}

static void get_result(struct hf_reader *reader, struct operation_result *result)
{
    result->sequence = hf_get_u64(reader);
    result->op.call_id = hf_get_u64(reader);
    get_name(reader, &result->op);
    get_agent(reader, &result->op);
    result->rc = (int32_t)hf_get_u32(reader);
    result->status = (enum runner_status)(int8_t)hf_get_u8(reader);
    result->history = (enum runner_history)hf_get_u8(reader);
    result->reason = hf_get_string(reader);
    result->output = hf_get_string(reader);
    result->start_time = (int64_t)hf_get_u64(reader);
    result->rc_change_time = (int64_t)hf_get_u64(reader);
    result->exec_ms = hf_get_u32(reader);
    result->queue_ms = hf_get_u32(reader);
    get_userdata(reader, &result->op.userdata, &result->op.userdata_length);
}

/* False if the type is unknown. */
static bool get_body(struct hf_reader *reader, struct runner_frame *frame)
{
    switch (frame->type) {
    case RUNNER_HELLO:
        frame->instance = hf_get_u64(reader);
        frame->owner = hf_get_u8(reader) != 0;
        frame->pid = hf_get_u32(reader);
        return true;
    case RUNNER_RUN:
        get_call(reader, &frame->call);
        return true;
    case RUNNER_CANCEL:
        get_name(reader, &frame->call);
        return true;
    case RUNNER_FORGET:
    case RUNNER_HURRY:
        frame->resource = hf_get_string(reader);
        return true;
    case RUNNER_ACK:
        frame->sequence = hf_get_u64(reader);
        return true;
    case RUNNER_RESULT:
    case RUNNER_HISTORY:
        get_result(reader, &frame->result);
        return true;
    case RUNNER_LIST:
    case RUNNER_END:
        return true;
    }
    return false;
}

static struct hf_error *decode(const void *bytes, size_t length, struct runner_frame *frame)
{
    struct hf_reader reader = hf_reader(bytes, length);

    if (length > RUNNER_FRAME_MAX)
        return hf_error_new(HF_REFUSED, "runner frame of %zu bytes, the limit is %d", length,
                            RUNNER_FRAME_MAX);

    unsigned version = hf_get_u8(&reader);

    if (reader.failed || version != RUNNER_PROTOCOL_VERSION)
        return hf_error_new(HF_REFUSED, "runner frame of protocol version %u, expected %d", version,
                            RUNNER_PROTOCOL_VERSION);
    frame->type = (enum runner_frame_type)hf_get_u8(&reader);
    if (!get_body(&reader, frame))
        return hf_error_new(HF_REFUSED, "runner frame of unknown type %u", (unsigned)frame->type);
    if (!hf_reader_done(&reader))
        return hf_error_new(HF_REFUSED, "runner frame of type %u has the wrong length (%zu bytes)",
                            (unsigned)frame->type, length);

    const char *fault = frame_fault(frame);

    return fault == NULL ? NULL : hf_error_new(HF_REFUSED, "runner frame refused: %s", fault);
}

struct hf_error *runner_decode(const void *bytes, size_t length, struct runner_frame *frame)
{
    *frame = (struct runner_frame){0};

    struct hf_error *error = decode(bytes, length, frame);

    if (error != NULL)
        runner_frame_clear(frame);
    return error;
}

/* --- words --- */

const char *runner_status_text(enum runner_status status)
{
    switch (status) {
    case RUNNER_PENDING:
        return "pending";
    case RUNNER_DONE:
        return "done";
    case RUNNER_CANCELLED:
        return "cancelled";
    case RUNNER_TIMEOUT:
        return "timed out";
    case RUNNER_NOT_SUPPORTED:
        return "not supported";
    case RUNNER_ERROR:
    case RUNNER_ERROR_HARD:
    case RUNNER_ERROR_FATAL:
        return "error";
    case RUNNER_NOT_INSTALLED:
        return "not installed";
    case RUNNER_NOT_CONNECTED:
        return "runner lost";
    case RUNNER_INVALID:
        return "not possible now";
    }
    return "unknown status";
}

const char *runner_ocf_text(int rc)
{
    switch (rc) {
    case RUNNER_OCF_OK:
        return "ok";
    case RUNNER_OCF_ERROR:
        return "error";
    case RUNNER_OCF_INVALID_PARAM:
        return "invalid parameter";
    case RUNNER_OCF_UNIMPLEMENTED:
        return "unimplemented feature";
    case RUNNER_OCF_INSUFFICIENT_PRIV:
        return "insufficient privileges";
    case RUNNER_OCF_NOT_INSTALLED:
        return "not installed";
    case RUNNER_OCF_NOT_CONFIGURED:
        return "not configured";
    case RUNNER_OCF_NOT_RUNNING:
        return "not running";
    case RUNNER_OCF_RUNNING_PROMOTED:
        return "promoted";
    case RUNNER_OCF_FAILED_PROMOTED:
        return "promoted (failed)";
    case RUNNER_OCF_DEGRADED:
        return "degraded";
    case RUNNER_OCF_DEGRADED_PROMOTED:
        return "promoted (degraded)";
    case RUNNER_OCF_PENDING:
        return "pending";
    default:
        return "unknown exit code";
    }
}
