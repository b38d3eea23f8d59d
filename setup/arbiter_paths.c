/* arbiter_paths.c - see arbiter_paths.h. */
#include "setup/arbiter_paths.h"

#include <netdb.h>
#include <string.h>

#include "proto/lock/config.h"
#include "proto/conf/server_paths.h"
#include "setup/files.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/servers.h"

/* Enough for names, IPv6 addresses with a zone, and ports.  The list is sent inside XML. */
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:[]%"

static struct hf_error *check_host(const char *address)
{
    char host[256], port[8];

    if (strlen(address) < sizeof(host) && address[strspn(address, HOST_CHARACTERS)] == '\0' &&
        arbiter_address_parse(address, host, port))
        return NULL;
    return hf_error_new(HF_USAGE, "'%s' is not a valid host name or address", address);
}

struct hf_error *arbiter_paths_read(const char *text, char **list)
{
    struct server_paths paths HF_CLEANUP(server_paths_free);
    struct hf_error *wrong HF_CLEANUP(hf_error_freep) = server_paths_parse(text, &paths);
    struct hf_error *error =
        wrong == NULL ? NULL : hf_error_new(HF_USAGE, "arbiter: %s", hf_error_text(wrong));

    for (unsigned i = 0; i < paths.count && error == NULL; i++)
        error = check_host(paths.addresses[i]);
    if (error == NULL)
        *list = server_paths_join(&paths, 0);
    return error;
}

char *arbiter_paths_unresolved(const char *list)
{
    struct server_paths paths HF_CLEANUP(server_paths_free) = {0};

    hf_error_free(server_paths_parse(list, &paths));
    for (unsigned i = 0; i < paths.count; i++) {
        HF_CLEANUP(hf_error_freep) struct hf_error *invalid = check_host(paths.addresses[i]);
        struct addrinfo *found;
        char host[256], port[8];

        if (invalid != NULL || !arbiter_address_parse(paths.addresses[i], host, port))
            continue;
        if (getaddrinfo(host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found) != 0)
            return hf_strdup(host);
        freeaddrinfo(found);
    }
    return NULL;
}

bool arbiter_paths_overlap(const char *list, const struct guard_config *guard)
{
    struct server_paths wanted HF_CLEANUP(server_paths_free) = {0},
                               present HF_CLEANUP(server_paths_free) = {0};
    char *known HF_CLEANUP(hf_freep) = NULL;

    if (guard->arbiter == NULL)
        return false;
    known = guard_config_addresses(guard->arbiter, guard->arbiter_others);
    hf_error_free(server_paths_parse(list, &wanted));
    hf_error_free(server_paths_parse(known, &present));
    for (unsigned i = 0; i < wanted.count; i++)
        if (server_paths_have(&present, wanted.addresses[i]))
            return true;
    return false;
}

static struct hf_error *give_each(const char *conf, const char *list)
{
    struct hf_error *error = NULL;
    int count = plan_count(conf);

    for (int i = 0; i < count && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *question = hf_asprintf("%s %s", node, list);

        error = members_have("write-arbiter-paths", question, conf, NULL);
    }
    return error;
}

/* Until GUARD_ARRANGED has another address, guard.conf must keep the present one to identify the arbiter. */
struct hf_error *arbiter_paths_give(const char *conf, const char *present, const char *list)
{
    struct server_paths paths HF_CLEANUP(server_paths_free);
    struct hf_error *error = server_paths_parse(list, &paths);

    if (error == NULL && !server_paths_have(&paths, present)) {
        HF_CLEANUP(hf_freep) char *both = guard_config_addresses(present, list);

        error = give_each(conf, both);
        if (error == NULL)
            error = servers_rename(conf, present, paths.addresses[0]);
    }
    return error != NULL ? error : give_each(conf, list);
}

struct hf_error *arbiter_paths_take(void)
{
    HF_CLEANUP(hf_freep) char *question = members_question(), *text = files_read(GUARD_CONF);
    HF_CLEANUP(hf_freep) char *list = NULL, *changed = NULL;
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    struct hf_error *error = machine_guard(&guard);
    char *rest = question;
    const char *node = strsep(&rest, " ");

    if (error != NULL || text == NULL || strcmp(node, guard.node) != 0)
        return error;
    error = arbiter_paths_read(rest == NULL ? "" : rest, &list);
    if (error != NULL)
        return error;
    changed = plan_guard_set(text, "arbiter", list);
    error = files_write(GUARD_CONF, changed, strlen(changed), 0644);
    return error != NULL || !guard.is_arranged ? error : servers_restart_guard();
}
