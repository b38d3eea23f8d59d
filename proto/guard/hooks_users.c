/* hooks_users.c - see hooks_users.h. */
#include "proto/guard/hooks_users.h"

#include "lib/user.h"
#include "proto/guard/hooks_options.h"

struct hf_error *hooks_check_user(const char *parameter, const char *value)
{
    struct hf_child_user user;
    struct hook hook;
    struct hf_error *error = hook_parse(parameter, value, &hook);

    if (error != NULL || hook.user[0] == '\0')
        return error;
    return hf_error_wrap(hf_user_find(hook.user, &user), "%s", parameter);
}

struct hf_error *hooks_check_users(char *const *words, int count)
{
    HF_CLEANUP(hook_set_clear) struct hook_set set = {0};
    struct hf_error *error = NULL;

    for (int i = 0; i < count; i++)
        hook_set_take(&set, words[i]);
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES && error == NULL; state++)
            if (set.values[scope][state] != NULL)
                error = hooks_check_user(hook_parameter(scope, state), set.values[scope][state]);
    return error;
}
