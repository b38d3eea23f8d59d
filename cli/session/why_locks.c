/* why_locks.c - see why_locks.h. */
#include "cli/session/why_locks.h"

#include <string.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "cli/config/hosts.h"
#include "lib/error_hint.h"
#include "proto/conf/guard_conf.h"
#include "proto/phrases.h"
#include "proto/lock/fault.h"

/* Characters that need no quoting in a shell. */
#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@%"

enum { GUARD_ANSWERS_MS = 700 };

static bool is_well(const struct guard_server *server)
{
    return server->up && server->reason[0] == '\0';
}

/* A lock server's address without the port. */
static bool find_host(const struct guard_server *server, char host[256])
{
    char port[8];

    return arbiter_address_parse(server->name, host, port) && host[0] != '\0' &&
           host[strspn(host, PLAIN ":")] == '\0';
}

/* Whether host is this machine, without asking a name server: there may be no network to ask it. */
static bool is_here(const char *host)
{
    char name[256] = "", interface[IFNAMSIZ];
    size_t length;

    if (gethostname(name, sizeof(name) - 1) != 0)
        return false;
    length = strcspn(name, ".");
    return hosts_interface(host, interface) ||
           (length > 0 && strncmp(host, name, length) == 0 && strchr(".", host[length]) != NULL);
}

/* Returns the command that copies the key from a lock server that rejects ours, and reloads the local
 * daemons. */
static char *copy_key(const char *host, const char *key)
{
    bool ipv6 = strchr(host, ':') != NULL;

    return hf_asprintf("scp -p root@%s%s%s:%s %s && "
                       "systemctl try-reload-or-restart holdfast-guard holdfast-arbiterd",
                       ipv6 ? "[" : "", host, ipv6 ? "]" : "", key, key);
}

static enum lock_fault fault_of(const struct guard_status *status, size_t server)
{
    if (status->link_faults[server] != LOCK_FAULT_UNREPORTED)
        return status->link_faults[server];
    switch (phrase_decode(PHRASE_IN_LOCK_FAULT, status->servers[server].reason).code) {
    case PHRASE_LOCK_SERVER_STOPPED:
        return LOCK_FAULT_NOT_LISTENING;
    case PHRASE_LOCK_KEY_REFUSED:
        return LOCK_FAULT_KEY_REFUSED;
    default:
        return LOCK_FAULT_OTHER;
    }
}

static char *first_hint(const struct guard_status *status)
{
    for (size_t i = 0; i < status->server_count; i++) {
        const char *hint = hf_hint_of(status->servers[i].reason);

        if (hint != NULL)
            return hf_asprintf("lock server %s: %s", status->servers[i].name, hint);
    }
    return NULL;
}

/* A rejected key takes priority, because newly started servers would reject it too. */
static char *find_remedy(const struct guard_status *status, const char *key)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf start = {0};
    char host[256];

    for (size_t i = 0; i < status->server_count; i++) {
        const struct guard_server *server = &status->servers[i];
        bool is_down = fault_of(status, i) == LOCK_FAULT_NOT_LISTENING;
        bool refuses = fault_of(status, i) == LOCK_FAULT_KEY_REFUSED;

        if ((!is_down && !refuses) || !find_host(server, host))
            continue;
        bool here = is_here(host);
        if (is_down)
            hf_buf_printf(&start, "%s%s%s%ssystemctl start holdfast-arbiterd", start.length > 0 ? " && " : "",
                          here ? "" : "ssh root@", here ? "" : host, here ? "" : " ");
        else if (!here && key != NULL && key[strspn(key, PLAIN)] == '\0')
            return copy_key(host, key);
    }
    return start.length > 0 ? hf_buf_take(&start) : first_hint(status);
}

struct why_locks why_locks_read(const struct guard_status *status, const char *key)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    size_t well = 0;

    for (size_t i = 0; i < status->server_count; i++) {
        const struct guard_server *server = &status->servers[i];
        const char *reason = server->reason[0] != '\0' ? server->reason : "does not answer";

        if (is_well(server))
            well++;
        else
            hf_buf_printf(&text, "%s%s: %.*s", text.length > 0 ? "; " : "", server->name,
                          hf_length_before_hint(reason), reason);
    }
    if (text.length == 0 || well * 2 > status->server_count)
        return (struct why_locks){0};
    return (struct why_locks){.said = hf_buf_take(&text), .remedy = find_remedy(status, key)};
}

struct why_locks why_locks_ask(void)
{
    struct guard_config config;
    struct guard_status status = {0};
    struct why_locks locks = {0};
    struct hf_error *error;

    if (access(GUARD_CONFIG, F_OK) != 0)
        return locks;
    guard_config_init(&config);
    hf_error_free(guard_config_read(GUARD_CONFIG, &config)); /* the guard reports such errors */
    error = guard_ask(NULL, GUARD_ANSWERS_MS, &status);
    if (error == NULL)
        locks = why_locks_read(&status, config.key);
    else
        locks = (struct why_locks){
            .said = hf_asprintf("%.*s", hf_length_before_hint(hf_error_text(error)), hf_error_text(error)),
            .remedy = hf_strdup("systemctl start holdfast-guard")};
    hf_error_free(error);
    guard_status_clear(&status);
    guard_config_free(&config);
    return locks;
}

void why_locks_clear(struct why_locks *locks)
{
    free(locks->said);
    free(locks->remedy);
    *locks = (struct why_locks){0};
}
