/* explain_agent.c - guesses from an agent's output which parameter is wrong.
 *
 * The OCF and fence agent interfaces have no code for this, and most agents come from other projects.  A
 * guess only selects the hint that is shown.  It never affects a verdict or a decision. */
#include "daemon/sched/explain.h"

enum complaint { BAD_VALUE, NO_FILE, BAD_CONTENT, NO_NETWORK, BAD_LOGIN, FENCE_AGENT };

/* Returns where an agent's output makes this complaint, or NULL.  This table has all the words that Holdfast
 * recognizes in the output of other projects' agents. */
static const char *find_complaint(const char *output, enum complaint complaint)
{
    static const struct {
        enum complaint complaint;
        const char *words;
    } agent_phrases[] = {
        {BAD_VALUE, "not found"},
        {BAD_VALUE, "No such"},
        {BAD_VALUE, "not exist"},
        {BAD_VALUE, "nvalid"},
        {BAD_VALUE, "ouldn't find"},
        {BAD_VALUE, "annot"},
        {BAD_VALUE, "could not find"},
        {BAD_VALUE, "missing"},
        {BAD_VALUE, "unknown"},
        {BAD_VALUE, "not valid"},
        {BAD_VALUE, "unreachable"},
        {BAD_VALUE, "could not be started"},
        {NO_FILE, "No such file"},
        {BAD_CONTENT, " line "},
        /* IPaddr2's words for an address that is in none of the machine's networks. */
        {NO_NETWORK, "Unable to find nic or netmask"},
        {BAD_LOGIN, "login"},
        {BAD_LOGIN, "Login"},
        {BAD_LOGIN, "uthenti"},
        {BAD_LOGIN, "assword"},
        {BAD_LOGIN, "denied"},
        {BAD_LOGIN, "nauthorized"},
        {FENCE_AGENT, "/fence_"},
    };
    const char *found = NULL;

    for (size_t i = 0; found == NULL && i < HF_ARRAY_LENGTH(agent_phrases); i++)
        if (agent_phrases[i].complaint == complaint)
            found = strstr(output, agent_phrases[i].words);
    return found;
}

/* In 'open() "/var/log/nginx/access.log" failed (2: No such file or directory)', the missing file is the last
 * path before "No such file". */
static bool blames_other_file(const char *reason, const char *value)
{
    const char *said = find_complaint(reason, NO_FILE), *path = said, *found;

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

    if (!whole || find_complaint(reason, BAD_CONTENT) != NULL || blames_other_file(reason, value))
        return false;
    for (; found != NULL; found = strstr(found + 1, value))
        if (found[length] == ':' && found[length + 1] >= '0' && found[length + 1] <= '9')
            return false;
    return true;
}

const char *sc_blamed_parameter(struct run *run, struct resource *rsc, const struct node *node,
                                const struct status_failure *failure)
{
    const struct attrs *params = sc_params(run, rsc, node);
    bool is_wrong =
        failure->rc == OCF_INVALID_PARAM || find_complaint(failure->exit_reason, BAD_VALUE) != NULL;

    for (int i = 0; is_wrong && i < params->n; i++)
        if (params->at[i].value != NULL && !sc_prefix(params->at[i].name, "CRM_meta_") &&
            blames(failure->exit_reason, params->at[i].value))
            return params->at[i].name;
    return find_complaint(failure->exit_reason, NO_NETWORK) != NULL ? "ip" : NULL;
}

const char *sc_login_remedy(struct run *run, struct resource *device, const char *said)
{
    static const char *const names[] = {"password", "passwd", "passwd_script", "password_script", "username",
                                        "login",    "ip",     "ipaddr"};
    const struct attrs *params = sc_params(run, device, NULL);

    for (size_t i = 0; find_complaint(said, BAD_LOGIN) != NULL && i < HF_ARRAY_LENGTH(names); i++)
        if (sc_attr(params, names[i]) != NULL)
            return hf_arena_printf(run->arena, "holdfast resource param %s set %s VALUE", device->xml_id,
                                   names[i]);
    return NULL;
}

bool sc_lacks_fence_agent(const char *said)
{
    return find_complaint(said, FENCE_AGENT) != NULL && find_complaint(said, NO_FILE) != NULL;
}
