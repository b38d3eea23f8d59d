/* guard_conf_resolve.c - resolves the host names of lock servers; see guard_conf.h. */
#include "proto/conf/guard_conf.h"

#include <netdb.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "proto/conf/server_paths.h"
#include "lib/log.h"

enum { SPARE_PATIENCE_S = 5 }; /* for a name of a server that has other addresses */

static int look_up(const char *host, const char *port, int flags, struct addrinfo **found)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags | AI_NUMERICSERV};

    return getaddrinfo(host, port, &hints, found);
}

static char *address_of(const struct addrinfo *found, const char *port)
{
    char host[NI_MAXHOST] = "";

    if (getnameinfo(found->ai_addr, found->ai_addrlen, host, sizeof(host), NULL, 0, NI_NUMERICHOST) != 0)
        return NULL;
    return hf_asprintf(found->ai_family == AF_INET6 ? "[%s]:%s" : "%s:%s", host, port);
}

/* Sets *address to the numeric address, or NULL.  *patience is the remaining time for retries, in seconds. */
static struct hf_error *resolve(const char *given, const char *host, const char *port, unsigned *patience,
                                char **address)
{
    struct addrinfo *found = NULL;
    int failed = look_up(host, port, 0, &found);

    while (failed != 0 && *patience > 0) {
        if (*patience % 10 == 0)
            hf_warn("lock server %s: %s; trying again", given, gai_strerror(failed));
        sleep(1);
        --*patience;
        failed = look_up(host, port, 0, &found);
    }
    if (failed != 0)
        return hf_error_new(HF_FAILED,
                            "lock server %s: %s\n"
                            "hint: use an IP address to avoid depending on DNS",
                            given, gai_strerror(failed));
    *address = address_of(found, port);
    freeaddrinfo(found);
    return NULL;
}

/* Replaces *given if it is a name. */
static struct hf_error *resolve_path(char **given, unsigned *patience)
{
    char host[256], port[8], *address = NULL;
    struct addrinfo *found = NULL;
    struct hf_error *error;

    if (!arbiter_address_parse(*given, host, port) || host[0] == '\0')
        return NULL; /* link_new() says what is wrong with it */
    if (look_up(host, port, AI_NUMERICHOST, &found) == 0) {
        freeaddrinfo(found);
        return NULL;
    }
    error = resolve(*given, host, port, patience, &address);
    if (address != NULL) {
        free(*given);
        *given = address;
    }
    return error;
}

/* The name server may be on the network that has failed, so one address is enough.  Two names that have the
 * same address become one path. */
static struct hf_error *resolve_paths(struct server_paths *paths, unsigned *patience, unsigned *spare,
                                      struct server_paths *resolved)
{
    bool found = false;

    for (unsigned i = 0; i < paths->count; i++) {
        bool needed = !found && i + 1 == paths->count;
        struct hf_error *error = resolve_path(&paths->addresses[i], needed ? patience : spare);

        if (error != NULL && needed)
            return error;
        found = found || error == NULL;
        hf_error_free(error);
        if (!server_paths_have(resolved, paths->addresses[i]))
            resolved->addresses[resolved->count++] = HF_STEAL(paths->addresses[i]);
    }
    return NULL;
}

struct hf_error *guard_config_resolve(struct guard_config *config, unsigned patience)
{
    unsigned spare = patience < SPARE_PATIENCE_S ? patience : SPARE_PATIENCE_S;

    for (unsigned i = 0; i < config->server_count; i++) {
        char **given = &config->servers[i].address, **others = &config->servers[i].others;
        char *list HF_CLEANUP(hf_freep) = guard_config_addresses(*given, *others), host[256], port[8];
        struct server_paths paths HF_CLEANUP(server_paths_free), resolved HF_CLEANUP(server_paths_free) = {0};
        struct hf_error *error = server_paths_parse(list, &paths);

        if (error == NULL)
            error = resolve_paths(&paths, &patience, &spare, &resolved);
        if (error != NULL)
            return error;
        if (config->servers[i].name == NULL && arbiter_address_parse(*given, host, port))
            config->servers[i].name = hf_strdup(host);
        free(*given);
        free(*others);
        *others = server_paths_join(&resolved, 1);
        *given = HF_STEAL(resolved.addresses[0]);
    }
    return NULL;
}
