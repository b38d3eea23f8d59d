/* server_networks.c - adds the corosync links of a node to the paths of its lock server; see server_paths.h.
 */
#include "proto/conf/server_paths.h"

#include <arpa/inet.h>
#include <string.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "lib/ini.h"

#define BLANKS " \t"

enum { NETWORKS_FILE_MAX = 128 * 1024 };

char *server_paths_read_networks(void)
{
    char *text = NULL;

    if (access(GUARD_NETWORKS, F_OK) == 0)
        hf_error_free(hf_ini_read(GUARD_NETWORKS, NETWORKS_FILE_MAX, &text));
    return text != NULL ? text : hf_strdup("");
}

/* An IPv6 address has many spellings. */
static bool is_same_host(const char *one, const char *other)
{
    struct in6_addr a, b;

    if (inet_pton(AF_INET6, one, &a) == 1 && inet_pton(AF_INET6, other, &b) == 1)
        return memcmp(&a, &b, sizeof(a)) == 0;
    return strcmp(one, other) == 0;
}

static bool leads_to(const struct server_paths *paths, const char *host, const char *port)
{
    char its_host[256], its_port[8];

    for (unsigned i = 0; i < paths->count; i++)
        if (arbiter_address_parse(paths->addresses[i], its_host, its_port) && is_same_host(its_host, host) &&
            strcmp(its_port, port) == 0)
            return true;
    return false;
}

static struct server_paths configured_paths(const struct guard_config *config, unsigned server)
{
    struct server_paths paths;
    char *list HF_CLEANUP(hf_freep) =
        guard_config_addresses(config->servers[server].address, config->servers[server].others);

    hf_error_free(server_paths_parse(list, &paths)); /* it was checked when it was read */
    return paths;
}

/* An address that guard.conf gives to another server must not become a path to this one. */
static bool is_configured(const struct guard_config *config, const char *host, const char *port)
{
    for (unsigned i = 0; i < config->server_count; i++) {
        struct server_paths paths HF_CLEANUP(server_paths_free) = configured_paths(config, i);

        if (leads_to(&paths, host, port))
            return true;
    }
    return false;
}

static bool line_has(const char *line, const struct server_paths *paths, const char *port)
{
    char *copy HF_CLEANUP(hf_freep) = hf_strdup(line), *rest = NULL;

    for (char *host = strtok_r(copy, BLANKS, &rest); host != NULL; host = strtok_r(NULL, BLANKS, &rest))
        if (leads_to(paths, host, port))
            return true;
    return false;
}

static void add_line(const struct guard_config *config, char *line, const char *port,
                     struct server_paths *paths)
{
    char *rest = NULL;

    for (char *host = strtok_r(line, BLANKS, &rest); host != NULL; host = strtok_r(NULL, BLANKS, &rest)) {
        char **address = &paths->addresses[paths->count];

        if (paths->count == PATHS_MAX || leads_to(paths, host, port) || is_configured(config, host, port))
            continue;
        if (strtol(port, NULL, 10) == ARBITER_PORT)
            *address = hf_strdup(host);
        else
            *address = hf_asprintf(strchr(host, ':') != NULL ? "[%s]:%s" : "%s:%s", host, port);
        paths->count++;
    }
}

struct server_paths server_paths_find(const struct guard_config *config, unsigned server,
                                      const char *networks)
{
    struct server_paths paths = configured_paths(config, server);
    char *copy HF_CLEANUP(hf_freep) = hf_strdup(networks), *rest = NULL;
    char host[256], port[8];

    if (paths.count == 0 || !arbiter_address_parse(paths.addresses[0], host, port))
        return paths;
    for (char *line = strtok_r(copy, "\n", &rest); line != NULL; line = strtok_r(NULL, "\n", &rest)) {
        if (line_has(line, &paths, port)) {
            add_line(config, line, port, &paths);
            break;
        }
    }
    return paths;
}
