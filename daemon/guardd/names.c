/* names.c - addresses of lock servers that were given by name; see config.h. */
#include "daemon/guardd/config.h"

#include <netdb.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "arbiter/config.h"
#include "lib/log.h"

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

/* The address, NULL if it is none; seconds: how long it may take. */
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
        return hf_error_new(HF_FAILED, "lock server %s: %s; an IP address needs no name service", given,
                            gai_strerror(failed));
    *address = address_of(found, port);
    freeaddrinfo(found);
    return NULL;
}

struct hf_error *guard_config_resolve(struct guard_config *config, unsigned patience)
{
    for (unsigned i = 0; i < config->server_count; i++) {
        char host[256], port[8], *address = NULL;
        char **given = &config->servers[i].address, **name = &config->servers[i].name;
        struct addrinfo *found = NULL;
        struct hf_error *error;

        if (!arbiter_address_parse(*given, host, port) || host[0] == '\0')
            continue; /* link_new() says what is wrong with it */
        if (look_up(host, port, AI_NUMERICHOST, &found) == 0) {
            freeaddrinfo(found);
            continue;
        }
        error = resolve(*given, host, port, &patience, &address);
        if (error != NULL)
            return error;
        if (*name == NULL)
            *name = hf_strdup(host);
        free(*given);
        *given = address;
    }
    return NULL;
}
