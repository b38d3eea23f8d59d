/* explain_agent.c - guesses from an agent's output which parameter is wrong.
 *
 * The OCF and fence agent interfaces have no code for this, and most agents come from other projects.  A
 * guess only selects the hint that is shown.  It never affects a verdict or a decision. */
#include "daemon/sched/explain.h"

/* In 'open() "/var/log/nginx/access.log" failed (2: No such file or directory)', the missing file is the last
 * path before "No such file". */
static bool blames_other_file(const char *reason, const char *value)
{
    const char *said = strstr(reason, "No such file"), *path = said, *found;

    while (path != NULL && path > reason && !(path[0] == '/' && strchr(" \"'`(=:", path[-1]) != NULL))
        path--;
    found = path == NULL || path == reason ? NULL : path;
    return found != NULL && strncmp(found, value, strlen(value)) != 0;
}

/* Whether the reason blames the value itself.  "/etc/web.conf:12" blames the file's content instead. */
static bool blames(const char *reason, const char *value)
{
    size_t length = strlen(value);
    const char *found = length < 2 ? NULL : strstr(reason, value);
    bool whole = found != NULL && (found == reason || strchr(" \t'\"[(=:<`", found[-1]) != NULL);

    if (!whole || strstr(reason, " line ") != NULL || blames_other_file(reason, value))
        return false;
    for (; found != NULL; found = strstr(found + 1, value))
        if (found[length] == ':' && found[length + 1] >= '0' && found[length + 1] <= '9')
            return false;
    return true;
}

const char *sc_blamed_parameter(struct run *run, struct resource *rsc, const struct node *node,
                                const struct status_failure *failure)
{
    static const char *const wrong[] = {
        "not found",      "No such", "not exist", "nvalid",    "ouldn't find", "annot",
        "could not find", "missing", "unknown",   "not valid", "unreachable",  "could not be started"};
    const struct attrs *params = sc_params(run, rsc, node);
    bool is_wrong = failure->rc == OCF_INVALID_PARAM;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(wrong); i++)
        is_wrong = is_wrong || strstr(failure->exit_reason, wrong[i]) != NULL;
    for (int i = 0; is_wrong && i < params->n; i++)
        if (params->at[i].value != NULL && !sc_prefix(params->at[i].name, "CRM_meta_") &&
            blames(failure->exit_reason, params->at[i].value))
            return params->at[i].name;
    /* IPaddr2's words for an address that is in none of the machine's networks. */
    return strstr(failure->exit_reason, "Unable to find nic or netmask") != NULL ? "ip" : NULL;
}

static bool is_login(const char *said)
{
    static const char *const words[] = {"login", "Login", "uthenti", "assword", "denied", "nauthorized"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strstr(said, words[i]) != NULL)
            return true;
    return false;
}

const char *sc_login_remedy(struct run *run, struct resource *device, const char *said)
{
    static const char *const names[] = {"password", "passwd", "passwd_script", "password_script", "username",
                                        "login",    "ip",     "ipaddr"};
    const struct attrs *params = sc_params(run, device, NULL);

    for (size_t i = 0; is_login(said) && i < HF_ARRAY_LENGTH(names); i++)
        if (sc_attr(params, names[i]) != NULL)
            return hf_arena_printf(run->arena, "holdfast resource param %s set %s VALUE", device->xml_id,
                                   names[i]);
    return NULL;
}

bool sc_lacks_fence_agent(const char *said)
{
    return strstr(said, "/fence_") != NULL && strstr(said, "No such file") != NULL;
}
