/* slips.c - see slips.h. */
#include "cli/files/slips.h"

#include <string.h>

#include "cli/config/dead_servers.h"
#include "cli/files/store.h"
#include "daemon/cib/unbound.h"
#include "lib/print.h"
#include "lib/process/program.h"
#include "proto/haproxy/listeners.h"

enum { OPENSSL_MS = 5000, OPENSSL_BYTES = 4096 };

/* The command does not link OpenSSL.  Without the program, only the health report notices. */
static bool has_expired(const char *contents)
{
    const char *certificate = strstr(contents, "-----BEGIN CERTIFICATE-----");
    HF_CLEANUP(hf_freep) char *program = certificate != NULL ? program_find("openssl") : NULL;
    char *argv[] = {program, (char *)"x509", (char *)"-noout", (char *)"-checkend", (char *)"0", NULL};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (program == NULL)
        return false;
    error = program_run(&(struct hf_child_spec){.path = program, .argv = argv, .input = certificate},
                        OPENSSL_MS, OPENSSL_BYTES, &result);
    return error == NULL && result.code == 1 &&
           result.output.length > 0; /* an unreadable one prints nothing */
}

static bool is_covered(const char *listener, const char *listeners)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, " ,")) != NULL;)
        if (cib_listener_covers(word, listener))
            return true;
    return false;
}

static bool warn_of_lost_listeners(const char *path, const char *before, const char *after)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf old = {0}, new = {0};
    bool has_warned = false;

    haproxy_listeners_add(&old, before);
    haproxy_listeners_add(&new, after);
    for (char *rest = old.data, *word; (word = strsep(&rest, " ,")) != NULL;) {
        if (*word == '\0' || is_covered(word, hf_buf_text(&new)))
            continue;
        has_warned = true;
        hf_print_message("holdfast: warning: %s no longer has 'bind %s'\n"
                         "hint: if clients still use that, run 'holdfast file restore %s --to previous'\n",
                         path, word, path);
    }
    return has_warned;
}

static bool is_dead_end(const struct haproxy_clients *clients, const char *backend)
{
    return haproxy_clients_is_disabled(clients, backend) || haproxy_clients_awaits_servers(clients, backend);
}

static bool warn_of_dead_ends(const char *path, const struct haproxy_route *route,
                              const struct haproxy_clients *old, const struct haproxy_clients *new)
{
    HF_CLEANUP(hf_freep) char *names = hf_strdup(route->backends);
    bool has_warned = false;

    for (char *rest = names, *name; (name = strsep(&rest, " ")) != NULL;) {
        if (!is_dead_end(new, name) || is_dead_end(old, name))
            continue;
        has_warned = true;
        hf_print_message("holdfast: warning: frontend %s in %s uses backend %s, which %s\n"
                         "hint: if clients still need it, run 'holdfast file restore %s --to previous'\n",
                         route->name, path, name,
                         haproxy_clients_is_disabled(new, name) ? "is disabled" : "has no server", path);
    }
    return has_warned;
}

static bool warn_of_lost_routes(const char *path, const char *before, const char *after)
{
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients old = {0}, new = {0};
    bool has_warned = false;

    haproxy_clients_add(&old, before);
    haproxy_clients_add(&new, after);
    for (size_t i = 0; i < new.n_routes; i++) {
        const struct haproxy_route *was = haproxy_clients_route(&old, new.routes[i].name);

        if (was != NULL)
            has_warned |= warn_of_dead_ends(path, &new.routes[i], &old, &new);
        if (was == NULL || !was->has_default || new.routes[i].has_default)
            continue;
        has_warned = true;
        hf_print_message("holdfast: warning: frontend %s in %s no longer has a default backend\n"
                         "hint: if clients still need it, run 'holdfast file restore %s --to previous'\n",
                         was->name, path, path);
    }
    return has_warned;
}

bool slips_warn(const char *path, const struct file_entry *old, const struct hf_buf *contents)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf before = {0};
    HF_CLEANUP(hf_freep) char *outage = NULL;
    bool is_expired, lacks_route;

    if (old != NULL)
        hf_error_free(store_get(FILES_STORE, old->digest, &before));
    if (contents->length == 0 || strcmp(hf_buf_text(&before), hf_buf_text(contents)) == 0)
        return false;
    is_expired = has_expired(hf_buf_text(contents));
    if (is_expired)
        hf_print_message("holdfast: warning: the certificate in %s has expired\n", path);
    outage = dead_servers_find_in_file(hf_buf_text(&before), hf_buf_text(contents));
    if (outage != NULL)
        hf_print_message("holdfast: warning: %s: %s\n", path, outage);
    lacks_route = warn_of_lost_routes(path, hf_buf_text(&before), hf_buf_text(contents));
    return warn_of_lost_listeners(path, hf_buf_text(&before), hf_buf_text(contents)) || lacks_route ||
           is_expired || outage != NULL;
}
