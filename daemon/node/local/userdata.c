/* userdata.c - see userdata.h. */
#include "daemon/node/local/userdata.h"

#include <string.h>

#include "daemon/sched/history.h"

enum { USERDATA_VERSION = 3 };

/* Source and target: the scheduler needs them in the history to see how far a migration has come. */
static bool userdata_is_of_migration(const char *name)
{
    return strncmp(name, "CRM_meta_migrate_", strlen("CRM_meta_migrate_")) == 0;
}

static bool userdata_is_of_history(const char *name)
{
    return userdata_is_of_migration(name) || strcmp(name, HISTORY_RELOADS_PROMOTED) == 0 ||
           strcmp(name, HISTORY_STOPS_PROMOTED) == 0 || strcmp(name, RUNNER_START_CALL_PARAM) == 0;
}

bool userdata_keeps(const char *name)
{
    return !operation_is_meta(name) || strcmp(name, "CRM_meta_requires") == 0 ||
           strcmp(name, "CRM_meta_promoted_max") == 0 || userdata_is_of_history(name);
}

void userdata_pack(struct operation *op)
{
    HF_CLEANUP(operation_clear) struct operation kept = {0};
    struct hf_buf out = {0};

    if (op->leased && op->interval_ms == 0)
        operation_copy_with(&kept, op, userdata_keeps);
    else if (operation_param(op, "CRM_meta_migrate_target") != NULL ||
             operation_param(op, HISTORY_RELOADS_PROMOTED) != NULL ||
             operation_param(op, HISTORY_STOPS_PROMOTED) != NULL ||
             operation_param(op, RUNNER_START_CALL_PARAM) != NULL)
        operation_copy_with(&kept, op, userdata_is_of_history);
    hf_put_u8(&out, USERDATA_VERSION);
    hf_put_string(&out, op->transition_key);
    hf_put_string(&out, op->digests.all);
    hf_put_string(&out, op->digests.restart_list);
    hf_put_string(&out, op->digests.restart);
    hf_put_string(&out, op->digests.secure_list);
    hf_put_string(&out, op->digests.secure);
    hf_put_u8(&out, op->digests.of_start);
    hf_put_u8(&out, op->no_record);
    hf_put_u8(&out, op->leased);
    hf_put_u8(&out, op->promotable);
    hf_put_u8(&out, op->everywhere);
    hf_put_u32(&out, op->timeout_ms);
    operation_put_params(&out, &kept);
    free(op->userdata);
    op->userdata_length = out.length;
    op->userdata = hf_buf_take(&out);
}

/* The wire has "" for NULL. */
static void userdata_get_text(struct hf_reader *in, const char **member)
{
    HF_CLEANUP(hf_freep) char *text = hf_get_string(in);

    operation_set(member, NULL);
    if (text != NULL && *text != '\0')
        *member = HF_STEAL(text);
}

static void userdata_get(struct hf_reader *in, struct operation *op)
{
    userdata_get_text(in, &op->transition_key);
    userdata_get_text(in, &op->digests.all);
    userdata_get_text(in, &op->digests.restart_list);
    userdata_get_text(in, &op->digests.restart);
    userdata_get_text(in, &op->digests.secure_list);
    userdata_get_text(in, &op->digests.secure);
    op->digests.of_start = hf_get_u8(in) != 0;
    op->no_record = hf_get_u8(in) != 0;
    op->leased = hf_get_u8(in) != 0;
    op->promotable = hf_get_u8(in) != 0;
    op->everywhere = hf_get_u8(in) != 0;
    op->timeout_ms = hf_get_u32(in);
    operation_get_params(in, op);
}

void userdata_unpack(struct operation *op)
{
    struct hf_reader in = hf_reader(op->userdata, op->userdata_length), nothing = hf_reader(NULL, 0);
    uint8_t version = hf_get_u8(&in);

    userdata_get(&in, op);
    if (version != USERDATA_VERSION || !hf_reader_done(&in))
        userdata_get(&nothing, op);
    free(HF_STEAL(op->userdata));
    op->userdata_length = 0;
}
