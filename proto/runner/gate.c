/* gate.c - see gate.h. */
#include "proto/runner/gate.h"

#include <string.h>

#include "lib/buf.h"

static const char *const step_names[] = {
    [GATE_NONE] = "",
    [GATE_START] = "start",
    [GATE_START_REPLICA] = "start-replica",
    [GATE_START_OUTSIDE] = "start-outside",
    [GATE_PROMOTE] = "promote",
    [GATE_DEMOTE] = "demote",
    [GATE_STOP] = "stop",
    [GATE_PROBE] = "probe",
    [GATE_MONITOR] = "monitor",
    [GATE_MONITOR_PROMOTABLE] = "monitor-promotable",
    [GATE_MONITOR_REMNANT] = "monitor-remnant",
    [GATE_ENTER] = "enter",
};

static bool is_task(const struct operation *call, const char *task)
{
    return strcmp(call->task, task) == 0;
}

enum gate_step gate_step_for(const struct operation *call, bool has_gate)
{
    bool gated = operation_param(call, GATE_PARAM) != NULL;
    bool promotable = operation_param(call, "CRM_meta_promoted_max") != NULL;

    if ((!gated && !has_gate) || is_task(call, "meta-data") || is_task(call, "validate-all"))
        return GATE_NONE;
    if (is_task(call, "stop"))
        return GATE_STOP;
    if (is_task(call, "demote"))
        return GATE_DEMOTE;
    if (!gated && is_task(call, "monitor"))
        return GATE_MONITOR_REMNANT;
    if (!gated)
        return is_task(call, "start") ? GATE_START_OUTSIDE : GATE_ENTER;
    if (is_task(call, "start"))
        return promotable ? GATE_START_REPLICA : GATE_START;
    if (is_task(call, "promote"))
        return GATE_PROMOTE;
    if (!is_task(call, "monitor"))
        return GATE_ENTER;
    if (call->interval_ms == 0)
        return GATE_PROBE;
    return promotable ? GATE_MONITOR_PROMOTABLE : GATE_MONITOR;
}

const char *gate_step_name(enum gate_step step)
{
    return step_names[step];
}

enum gate_step gate_step_parse(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(step_names); i++)
        if (strcmp(name, step_names[i]) == 0)
            return (enum gate_step)i;
    return GATE_NONE;
}

/* Escapes as systemd does.  In the name of a slice, a hyphen would begin another level. */
static char *escaped(const char *before, const char *resource, const char *after)
{
    struct hf_buf name = {0};

    hf_buf_puts(&name, before);
    for (const char *at = resource; *at != '\0'; at++) {
        if ((*at >= 'a' && *at <= 'z') || (*at >= 'A' && *at <= 'Z') || (*at >= '0' && *at <= '9') ||
            *at == '_')
            hf_buf_add(&name, at, 1);
        else
            hf_buf_printf(&name, "\\x%02x", (unsigned char)*at);
    }
    hf_buf_puts(&name, after);
    return hf_buf_take(&name);
}

char *gate_record_path(const char *resource)
{
    return escaped(HF_RUNDIR "/gates/", resource, "");
}

char *gate_slice(const char *resource)
{
    return escaped("holdfast-", resource, ".slice");
}

char *gate_service(const char *resource)
{
    return escaped(GATE_SERVICE_PREFIX, resource, ".service");
}
