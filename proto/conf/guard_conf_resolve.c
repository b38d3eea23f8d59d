/* guard_conf_resolve.c - resolves the host names of lock servers; see guard_conf.h. */
#include "proto/conf/guard_conf.h"

#include "proto/conf/known_hosts.h"
#include "proto/conf/server_paths.h"
#include "proto/lock/config.h"

enum {
    KNOWN_MS =
        50, /* for a name that has had an address; a guard that restarts must be back within its lease */
    UNKNOWN_MS = 3000,
};

/* Replaces *given if it is a name. */
static struct hf_error *resolve_path(char **given, const char *known_hosts, int *patience_ms)
{
    HF_CLEANUP(hf_freep) char *known = NULL, *address = NULL;
    char host[256], port[8];
    struct hf_error *error;

    if (!arbiter_address_parse(*given, host, port) || host[0] == '\0' || !host_is_name(host))
        return NULL; /* link_new() says what is wrong with it */
    known = known_hosts_find(known_hosts, host);
    error = host_look_up(host, known != NULL ? KNOWN_MS : *patience_ms, &address);
    if (error != NULL && known == NULL) {
        HF_CLEANUP(hf_error_freep) struct hf_error *cause = error;

        *patience_ms = KNOWN_MS;
        return hf_error_new(HF_FAILED,
                            "lock server %s: %s\n"
                            "hint: use an IP address to avoid depending on DNS",
                            *given, hf_error_text(cause));
    }
    hf_error_free(error);
    free(*given);
    *given = host_with_port(address != NULL ? address : known, port);
    return NULL;
}

/* The name server may be on the network that has failed, so one address is enough.  Two names that have the
 * same address become one path. */
static struct hf_error *resolve_paths(struct server_paths *paths, const char *known_hosts, int *patience_ms,
                                      struct server_paths *resolved)
{
    struct hf_error *error = NULL;
    bool found = false;

    for (unsigned i = 0; i < paths->count; i++) {
        hf_error_free(error);
        error = resolve_path(&paths->addresses[i], known_hosts, patience_ms);
        found = found || error == NULL;
        if (!server_paths_have(resolved, paths->addresses[i]))
            resolved->addresses[resolved->count++] = HF_STEAL(paths->addresses[i]);
    }
    if (found)
        hf_error_free(HF_STEAL(error));
    return error;
}

struct hf_error *guard_config_resolve(struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *known_hosts = known_hosts_read();
    struct hf_error *first = NULL;
    int patience_ms = UNKNOWN_MS;

    for (unsigned i = 0; i < config->server_count; i++) {
        char **given = &config->servers[i].address, **others = &config->servers[i].others;
        char *list HF_CLEANUP(hf_freep) = guard_config_addresses(*given, *others), host[256], port[8];
        struct server_paths paths HF_CLEANUP(server_paths_free), resolved HF_CLEANUP(server_paths_free) = {0};
        HF_CLEANUP(hf_error_freep) struct hf_error *error = server_paths_parse(list, &paths);

        if (error == NULL)
            error = resolve_paths(&paths, known_hosts, &patience_ms, &resolved);
        if (first == NULL)
            first = HF_STEAL(error);
        if (resolved.count == 0)
            continue;
        if (config->servers[i].name == NULL && arbiter_address_parse(*given, host, port))
            config->servers[i].name = hf_strdup(host);
        free(*given);
        free(*others);
        *others = server_paths_join(&resolved, 1);
        *given = HF_STEAL(resolved.addresses[0]);
    }
    return first;
}
