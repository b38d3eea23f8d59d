/* hooks_users.c - see hooks_users.h. */
#include "proto/guard/hooks_users.h"

#include <string.h>
#include <unistd.h>

#include "lib/user.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/step_options.h"

struct hf_error *hooks_check_user(const char *parameter, const char *value)
{
    struct hf_child_user user;
    struct hook hook;
    struct hf_error *error = hook_parse(parameter, value, &hook);

    if (error != NULL || hook.user[0] == '\0')
        return error;
    return hf_error_wrap(hf_user_find(hook.user, &user), "%s", parameter);
}

static struct hf_error *check_program(const struct step *step)
{
    HF_CLEANUP(hf_freep) char *path = step_program(step);

    if (path == NULL || access(path, X_OK) == 0)
        return NULL;
    if (step->command == NULL)
        return hf_error_new(HF_REFUSED, "the agent ocf:%s:%s is not installed", step->provider, step->type);
    return hf_error_new(HF_REFUSED, "%s is missing or not executable", path);
}

struct hf_error *hooks_check_step(enum step_kind kind, const char *value)
{
    struct hf_child_user user;
    struct step step;
    struct hf_error *error = step_parse(kind, value, &step);

    if (error != NULL)
        return error;
    if (step.user[0] != '\0')
        error = hf_user_find(step.user, &user);
    return hf_error_wrap(error != NULL ? error : check_program(&step), "%s", step_parameter_name(kind));
}

struct hf_error *hooks_check_users(char *const *words, int count)
{
    HF_CLEANUP(hook_set_clear) struct hook_set set = {0};
    HF_CLEANUP(step_set_clear) struct step_set steps = {0};
    struct hf_error *error = NULL;

    for (int i = 0; i < count; i++)
        if (!hook_set_take(&set, words[i]))
            step_set_take(&steps, words[i]);
    for (enum step_kind kind = 0; kind < STEP_KINDS && error == NULL; kind++)
        if (steps.values[kind] != NULL)
            error = hooks_check_step(kind, steps.values[kind]);
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES && error == NULL; state++)
            if (set.values[scope][state] != NULL)
                error = hooks_check_user(hook_parameter(scope, state), set.values[scope][state]);
    return error;
}
