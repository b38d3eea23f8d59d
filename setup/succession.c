/* succession.c - see succession.h. */
#include "setup/succession.h"

#include <string.h>

#include "setup/plan.h"

#define SERVER "server = "

static int index_of(char *const *list, int count, const char *address)
{
    for (int i = 0; i < count; i++)
        if (strcmp(list[i], address) == 0)
            return i;
    return -1;
}

/* Returns the number of servers. The caller frees each address in list. */
static int read_servers(const char *text, char *list[GUARD_SERVERS_MAX])
{
    int count = 0;

    for (const char *at = text; (at = strstr(at, SERVER)) != NULL && count < GUARD_SERVERS_MAX;) {
        at += strlen(SERVER);
        list[count++] = hf_strndup(at, strcspn(at, "\n"));
    }
    return count;
}

static void free_servers(char **list, int count)
{
    for (int i = 0; i < count; i++)
        free(list[i]);
}

bool succession_has(const char *text, const char *address)
{
    char *list[GUARD_SERVERS_MAX];
    int count = read_servers(text, list);
    bool found = index_of(list, count, address) >= 0;

    free_servers(list, count);
    return found;
}

char *succession_swap(const char *text, const char *old, const char *new)
{
    HF_CLEANUP(hf_freep) char *line = hf_asprintf(SERVER "%s\n", old);
    const char *at = strstr(text, line);

    return at == NULL ? hf_strdup(text)
                      : hf_asprintf("%.*s" SERVER "%s\n%s", (int)(at - text), text, new, at + strlen(line));
}

char *succession_next(const char *text, const char *conf, const char *leaving)
{
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *address = plan_address(conf, i);

        if (node != NULL && address != NULL && strcmp(node, leaving) != 0 && !succession_has(text, address))
            return HF_STEAL(address);
    }
    return NULL;
}

char *succession_outsider(const char *text, const char *conf, const char *except)
{
    char *list[GUARD_SERVERS_MAX], *found = NULL;
    int count = read_servers(text, list), nodes = plan_count(conf);

    for (int i = 0; i < count; i++) {
        bool is_node = false;

        for (int k = 0; k < nodes; k++) {
            HF_CLEANUP(hf_freep) char *address = plan_address(conf, k);

            is_node = is_node || (address != NULL && strcmp(address, list[i]) == 0);
        }
        if (!is_node && found == NULL && (except == NULL || strcmp(list[i], except) != 0))
            found = hf_strdup(list[i]);
    }
    free_servers(list, count);
    return found;
}

char *succession_arbiter(const char *text, const char *conf, const char *named, const char *new)
{
    if (succession_has(text, new))
        return hf_strdup(new);
    return named != NULL && succession_has(text, named) ? hf_strdup(named)
                                                        : succession_outsider(text, conf, NULL);
}

struct hf_error *succession_leave(const char *text, const char *conf, const char *leaving,
                                  const char *arbiter, bool force)
{
    HF_CLEANUP(hf_freep) char *next = succession_next(text, conf, leaving);
    char *list[GUARD_SERVERS_MAX];
    int nodes = plan_count(conf), count = read_servers(text, list), left = 0;
    bool is_server = false;

    for (int i = 0; i < nodes; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *address = plan_address(conf, i);
        bool serves = address != NULL && index_of(list, count, address) >= 0;

        if (node != NULL && strcmp(node, leaving) == 0)
            is_server = serves;
        else
            left += serves;
    }
    left += arbiter != NULL && index_of(list, count, arbiter) >= 0;
    free_servers(list, count);
    if (!is_server || next != NULL || nodes <= 2 || left > count / 2 + 1 || (force && left > count / 2))
        return NULL;
    return hf_error_new(
        HF_REFUSED,
        "%s is one of the %d lock servers, and no other node can replace it\n"
        "hint: losing one of the remaining %d would stop the services; add a node first with 'holdfast setup "
        "--nodes %d'%s",
        leaving, count, left, nodes + 1,
        left > count / 2 ? "\nhint: to accept that risk, use --force, then run 'holdfast arbiter move HOST'"
                         : "");
}

/* Returns NULL if the server grants locks. */
static const char *fault_of(const struct guard_server *server, int64_t since)
{
    if (!server->up || server->last_heard < since)
        return "does not answer";
    if (!server->known || server->ready_at > server->last_heard)
        return "grants no locks yet";
    return server->reason[0] != '\0' ? "grants no locks" : NULL;
}

struct hf_error *succession_spare(const struct guard_server *servers, size_t count, size_t gone,
                                  int64_t since)
{
    const struct guard_server *faulty = NULL;
    size_t granting = 0;

    for (size_t i = 0; i < count; i++) {
        if (i == gone)
            continue;
        if (fault_of(&servers[i], since) == NULL)
            granting++;
        else
            faulty = &servers[i];
    }
    if (gone >= count || !servers[gone].up || granting > count / 2)
        return NULL;
    return faulty == NULL
               ? hf_error_new(HF_REFUSED, "there is no other lock server")
               : hf_error_new(HF_REFUSED, "lock server %s %s", faulty->name, fault_of(faulty, since));
}

struct hf_error *succession_check(const char *had, const char *text)
{
    char *before[GUARD_SERVERS_MAX], *after[GUARD_SERVERS_MAX];
    int count = read_servers(had, before), now = read_servers(text, after), others = 0;

    for (int i = 0; i < now; i++)
        others += index_of(before, count, after[i]) < 0;
    free_servers(before, count);
    free_servers(after, now);
    return count == now && others <= 1
               ? NULL
               : hf_error_new(
                     HF_REFUSED,
                     "its list of lock servers differs from the other nodes' by more than one entry");
}
