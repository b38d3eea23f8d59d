/* operation.c - see operation.h. */
#include "daemon/operation/operation.h"

#include <string.h>

enum {
    PARAMS_MAX = 4096,
    PARAM_BYTES_MIN = 8, /* the lengths of its name and value */
};

const char *operation_param(const struct operation *op, const char *name)
{
    for (size_t i = 0; i < op->n_params; i++)
        if (strcmp(op->params[i].name, name) == 0)
            return op->params[i].value;
    return NULL;
}

bool operation_is_meta(const char *name)
{
    return strncmp(name, "CRM_meta_", strlen("CRM_meta_")) == 0;
}

bool operation_same(const struct operation *one, const struct operation *other)
{
    return one->interval_ms == other->interval_ms && strcmp(one->resource, other->resource) == 0 &&
           strcmp(one->task, other->task) == 0;
}

bool operation_is_reservation(const struct operation *op)
{
    return op->interval_ms == 0 && strcmp(op->task, "monitor") == 0 &&
           operation_param(op, "CRM_meta_migrate_target") != NULL;
}

bool operation_accepts(const struct operation *op, int rc)
{
    int target = op->target_rc < 0 ? RUNNER_OCF_OK : op->target_rc;

    return rc == target || (rc == RUNNER_OCF_DEGRADED && target == RUNNER_OCF_OK) ||
           (rc == RUNNER_OCF_DEGRADED_PROMOTED && target == RUNNER_OCF_RUNNING_PROMOTED);
}

bool operation_probe_found_state(const struct operation *op, int rc)
{
    return op->interval_ms == 0 && strcmp(op->task, "monitor") == 0 && !operation_is_reservation(op) &&
           (rc == RUNNER_OCF_OK || rc == RUNNER_OCF_NOT_RUNNING || rc == RUNNER_OCF_RUNNING_PROMOTED);
}

enum operation_state operation_shown_state(const char *task, int rc)
{
    static const char *const activating[] = {"start", "promote", "demote", "migrate_from", "monitor"};

    if (strcmp(task, "stop") == 0 ? rc == RUNNER_OCF_OK
                                  : strcmp(task, "monitor") == 0 && rc == RUNNER_OCF_NOT_RUNNING)
        return OPERATION_STOPPED;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(activating); i++) {
        if (strcmp(task, activating[i]) != 0)
            continue;
        if (rc == RUNNER_OCF_RUNNING_PROMOTED || rc == RUNNER_OCF_DEGRADED_PROMOTED)
            return OPERATION_PROMOTED;
        if (rc == RUNNER_OCF_OK || rc == RUNNER_OCF_DEGRADED)
            return strcmp(task, "promote") == 0 ? OPERATION_PROMOTED : OPERATION_RUNNING;
    }
    return OPERATION_UNKNOWN;
}

/* --- copying and freeing --- */

static void operation_each_text(struct operation *op, void (*visit)(const char **text))
{
    const char **texts[] = {&op->resource,
                            &op->task,
                            &op->key,
                            &op->class,
                            &op->provider,
                            &op->type,
                            &op->transition_key,
                            &op->digests.all,
                            &op->digests.restart_list,
                            &op->digests.restart,
                            &op->digests.secure_list,
                            &op->digests.secure};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        visit(texts[i]);
}

static void text_own(const char **text)
{
    *text = hf_strdup(*text);
}

static void text_free(const char **text)
{
    free((char *)*text);
}

void operation_copy_with(struct operation *copy, const struct operation *op, bool (*wanted)(const char *name))
{
    *copy = *op;
    operation_each_text(copy, text_own);
    copy->userdata = op->userdata_length == 0 ? NULL : hf_memdup(op->userdata, op->userdata_length);
    copy->params = op->n_params == 0 ? NULL : hf_calloc(op->n_params, sizeof(*op->params));
    copy->n_params = 0;
    for (size_t i = 0; i < op->n_params; i++)
        if (wanted == NULL || wanted(op->params[i].name))
            copy->params[copy->n_params++] =
                (struct operation_param){hf_strdup(op->params[i].name), hf_strdup(op->params[i].value)};
}

void operation_copy(struct operation *copy, const struct operation *op)
{
    operation_copy_with(copy, op, NULL);
}

void operation_clear(struct operation *op)
{
    operation_each_text(op, text_free);
    operation_clear_params(op);
    free(op->userdata);
    *op = (struct operation){0};
}

struct operation *operation_dup(const struct operation *op)
{
    struct operation *copy = hf_calloc(1, sizeof(*copy));

    operation_copy(copy, op);
    return copy;
}

void operation_free(struct operation *op)
{
    if (op != NULL)
        operation_clear(op);
    free(op);
}

void operation_set(const char **member, const char *text)
{
    text_own(&text);
    text_free(member);
    *member = text;
}

/* --- parameters --- */

void operation_add_param(struct operation *op, const char *name, const char *value)
{
    op->params = hf_realloc(op->params, op->n_params + 1, sizeof(*op->params));
    op->params[op->n_params++] = (struct operation_param){hf_strdup(name), hf_strdup(value)};
}

void operation_clear_params(struct operation *op)
{
    for (size_t i = 0; i < op->n_params; i++) {
        text_free(&op->params[i].name);
        text_free(&op->params[i].value);
    }
    free(HF_STEAL(op->params));
    op->n_params = 0;
}

void operation_put_params(struct hf_buf *out, const struct operation *op)
{
    hf_put_u32(out, (uint32_t)op->n_params);
    for (size_t i = 0; i < op->n_params; i++) {
        hf_put_string(out, op->params[i].name);
        hf_put_string(out, op->params[i].value);
    }
}

void operation_get_params(struct hf_reader *in, struct operation *op)
{
    uint32_t count = hf_get_u32(in);

    operation_clear_params(op);
    if (count > PARAMS_MAX || count > in->left / PARAM_BYTES_MIN)
        in->failed = true;
    if (in->failed || count == 0)
        return;
    op->params = hf_calloc(count, sizeof(*op->params));
    op->n_params = count;
    for (size_t i = 0; i < count; i++) {
        op->params[i].name = hf_get_string(in);
        op->params[i].value = hf_get_string(in);
    }
}

/* --- results --- */

struct operation_result operation_result_of(const struct operation *op, int32_t rc, enum runner_status status,
                                            int64_t time)
{
    return (struct operation_result){.op = *op,
                                     .rc = rc,
                                     .status = status,
                                     .reason = "",
                                     .output = "",
                                     .start_time = time,
                                     .rc_change_time = time};
}

bool operation_result_failed(const struct operation_result *result)
{
    if (result->status == RUNNER_DONE)
        return !operation_accepts(&result->op, result->rc);
    return result->status != RUNNER_PENDING && result->status != RUNNER_CANCELLED;
}

void operation_result_copy(struct operation_result *copy, const struct operation_result *result)
{
    *copy = *result;
    operation_copy(&copy->op, &result->op);
    text_own(&copy->reason);
    text_own(&copy->output);
}

void operation_result_clear(struct operation_result *result)
{
    operation_clear(&result->op);
    text_free(&result->reason);
    text_free(&result->output);
    *result = (struct operation_result){0};
}
