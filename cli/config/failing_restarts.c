/* failing_restarts.c - see failing_restarts.h. */
#include "cli/config/failing_restarts.h"

#include <string.h>
#include <unistd.h>

#include "cli/config/agents.h"
#include "cli/config/changed.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

static const char *parameter_or_empty(const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name);

    return value != NULL ? value : "";
}

static bool needs_restart(const xmlNode *old, const xmlNode *proxy)
{
    static const char *const names[] = {"config", "binary", "options"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(parameter_or_empty(old, names[i]), parameter_or_empty(proxy, names[i])) != 0)
            return true;
    return false;
}

static bool runs_here(const char *type, const char *id)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/run/resource-agents/holdfast-%s-%s/pid", type, id);

    return access(path, R_OK) == 0;
}

/* Returns NULL if the agent accepts the parameters, or cannot tell.  The caller frees the result. */
static char *ask_agent(const xmlNode *proxy, const char *type, const char *id)
{
    HF_CLEANUP(cib_values_free) struct cib_values values = {0};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep) char **pairs = NULL;

    for (const xmlNode *owner = proxy; !hf_xml_is(owner, "resources"); owner = owner->parent)
        cib_values_add(&values, owner, CIB_PARAMETERS, NULL);
    pairs = hf_calloc(values.count + 1, sizeof(*pairs));
    for (size_t i = 0; i < values.count; i++)
        pairs[i] = hf_asprintf("%s=%s", values.at[i].name, values.at[i].value);
    error = agent_call(&(struct agent_name){"ocf", "holdfast", type}, "validate-all", id, pairs, values.count,
                       &result);
    for (size_t i = 0; i < values.count; i++)
        free(pairs[i]);
    if (error != NULL || result.code == 0)
        return NULL;
    return agent_exit_reason(hf_buf_text(&result.errors), "its agent rejects the parameters");
}

static struct hf_error *examine(void *context, const xmlNode *old, const xmlNode *proxy)
{
    HF_CLEANUP(hf_freep) char *reason = NULL;
    const char *type = resource_is_own(proxy, "nginx") ? "nginx" : "haproxy";
    const char *id = hf_xml_get_or(proxy, "id", "");
    char **found = context;

    if (*found == NULL && old != NULL && resource_is_own(proxy, type) && needs_restart(old, proxy) &&
        runs_here(type, id))
        reason = ask_agent(proxy, type, id);
    if (reason != NULL)
        *found =
            hf_asprintf("%s may be stopped on all nodes, and cannot start again on this one: %s", id, reason);
    return NULL;
}

char *failing_restarts_find(const xmlNode *before, const xmlNode *after)
{
    char *found = NULL;

    hf_error_free(changed_each_primitive(before, after, examine, &found));
    return found;
}
