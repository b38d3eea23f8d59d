/* servers.c - see servers.h. */
#include "setup/servers.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/lock/config.h"
#include "lib/process/program.h"
#include "proto/conf/guard_conf.h"
#include "lib/buf.h"
#include "lib/child.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/lock_server.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/succession.h"
#include "proto/guard/report.h"

#define NOBODY "127.0.0.1:1" /* placeholder for a retired server until it is replaced */

enum { RUN_MS = 10000, SPARE_MS = 1000, LOOKS = 20, LOOK_MS = 100 };

/* --- the requesting node --- */

/* Waits until all leases from the old server have expired. */
static struct hf_error *wait_for_leases(void)
{
    struct guard_config guard;
    struct hf_error *error = machine_guard(&guard);

    if (error == NULL)
        hf_sleep_ms(2 * (guard.lease_ms + guard.drain_ms) + SPARE_MS);
    guard_config_free(&guard);
    return error;
}

/* Installs the server list on one node at a time, so that only one guard restarts at once. Nodes that already
 * have it do nothing, so a retry from any node completes an interrupted change. */
static struct hf_error *give_all(const char *conf, const char *text)
{
    HF_CLEANUP(hf_freep) char *bytes = hex_write(text, strlen(text));
    struct hf_error *error = NULL;
    int count = plan_count(conf);

    for (int i = 0; i < count && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *question = hf_asprintf("%s %s", node, bytes);

        error = members_have("write-lock-servers", question, conf, NULL);
    }
    return error;
}

/* Replaces the server old with new on all nodes, if old is in the list. */
static struct hf_error *swap_all(const char *conf, const char *old, const char *new)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED);
    HF_CLEANUP(hf_freep) char *changed = text == NULL ? NULL : succession_swap(text, old, new);

    return changed == NULL ? NULL : give_all(conf, changed);
}

struct hf_error *servers_rename(const char *conf, const char *old, const char *new)
{
    return swap_all(conf, old, new);
}

/* Replaces a server that has stopped. */
static struct hf_error *servers_move(const char *conf, const char *old, const char *new)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED);
    struct hf_error *error = NULL;

    if (text == NULL || succession_has(text, new))
        return text == NULL ? NULL : give_all(conf, text);
    if (succession_has(text, old))
        error = wait_for_leases();
    if (error == NULL && succession_has(text, old))
        error = members_have("write-lock-server-blank", new, conf, NULL);
    return error != NULL ? error : swap_all(conf, old, new);
}

/* The old arbiter may still grant leases, so no node may use it once the new one is in use. All nodes
 * therefore run without either first. */
struct hf_error *servers_move_arbiter(const char *conf, const char *named, const char *new, const char *key)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED);
    HF_CLEANUP(hf_freep) char *old = text == NULL ? NULL : succession_arbiter(text, conf, named, new);
    HF_CLEANUP(hf_freep)
    char *bytes = hex_write(key, strlen(key)), *question = hf_asprintf("%s %s", new, bytes);
    struct hf_error *error = old == NULL ? NULL : swap_all(conf, old, NOBODY);

    if (error == NULL && old != NULL)
        error = wait_for_leases();
    if (error == NULL && old != NULL)
        error = swap_all(conf, NOBODY, new);
    if (error == NULL)
        error = members_have("write-arbiter", question, conf, NULL);
    explicit_bzero(bytes, strlen(bytes));
    explicit_bzero(question, strlen(question));
    return error;
}

/* Returns a lock server whose machine is gone, unless node is already a server. The caller frees the
 * result. */
static char *vacancy_for(const char *conf, const char *node)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED), *own = plan_address_of(conf, node);
    struct guard_config guard;
    struct hf_error *error = machine_guard(&guard);
    char *vacant = NULL;

    if (error == NULL && text != NULL && own != NULL && !succession_has(text, own))
        vacant = succession_outsider(text, conf, guard.arbiter);
    hf_error_free(error);
    guard_config_free(&guard);
    return vacant;
}

bool servers_have_vacancy(const char *conf, const char *node)
{
    HF_CLEANUP(hf_freep) char *vacant = vacancy_for(conf, node);

    return vacant != NULL;
}

/* After an interrupted attempt, nodes may have different servers in the vacant slot. It is therefore cleared
 * on all nodes first. */
struct hf_error *servers_fill(const char *conf, const char *node)
{
    HF_CLEANUP(hf_freep) char *vacant = vacancy_for(conf, node), *own = plan_address_of(conf, node);
    struct hf_error *error = vacant == NULL ? NULL : swap_all(conf, vacant, NOBODY);

    return error != NULL || own == NULL ? error : servers_move(conf, NOBODY, own);
}

struct hf_error *servers_succeed(const char *conf, const char *gone)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED), *old = plan_address_of(conf, gone);
    HF_CLEANUP(hf_freep) char *next = NULL, *others = NULL;
    struct hf_error *error;

    if (text == NULL || old == NULL)
        return NULL;
    error = plan_remove(conf, gone, &others);
    if (error != NULL)
        return error;
    if (succession_has(text, old))
        next = succession_next(text, conf, gone);
    return next == NULL ? give_all(others, text) : servers_move(others, old, next);
}

/* A guard without lock servers keeps a VIP only if holdfastd confirms quorum before the last lease ends.  A
 * daemon that has used lock servers never does, so it restarts first.  SIGKILL leaves the resources running.
 */
struct hf_error *servers_forget(void)
{
    struct hf_error *error;

    if (access(GUARD_ARRANGED, F_OK) != 0)
        return NULL;
    error = machine_run("holdfast-guard", "--check", NULL);
    if (error != NULL)
        return error;
    unlink(GUARD_ARRANGED);
    error = machine_run("systemctl", "kill", "--kill-who=main", "--signal=KILL", "holdfastd", NULL);
    if (error == NULL)
        error = machine_wait(1);
    hf_error_free(error); /* The guard must follow even if holdfastd is not running. */
    return machine_run("systemctl", "try-restart", "holdfast-guard", NULL);
}

/* --- each node --- */

static struct hf_error *blank_here(const struct guard_config *guard)
{
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    struct hf_error *error = lock_server_claim(guard->key, &entry);

    if (error != NULL || !lock_server_has_record(&entry))
        return error;
    error = lock_server_reset(&entry);
    return error != NULL ? error : machine_run("systemctl", "start", "holdfast-arbiterd", NULL);
}

struct hf_error *servers_blank(void)
{
    HF_CLEANUP(hf_freep) char *address = members_question(), *conf = machine_conf(), *own = NULL;
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED);
    struct guard_config guard;
    struct hf_error *error = machine_guard(&guard);

    if (error == NULL && conf != NULL)
        own = plan_address_of(conf, guard.node);
    /* On a repeated request this node may already be a lock server, and must then keep its records. */
    if (error == NULL && own != NULL && strcmp(own, address) == 0 && text != NULL &&
        !succession_has(text, own))
        error = blank_here(&guard);
    guard_config_free(&guard);
    return error;
}

enum { GUARD_ANSWERS_MS = 2000, SWITCH_MS = 30000 };

static bool reaches_all_servers(void)
{
    struct guard_status status = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = guard_ask(NULL, GUARD_ANSWERS_MS, &status);
    bool all = error == NULL && status.server_count > 0;

    for (size_t i = 0; i < status.server_count; i++)
        all = all && status.servers[i].up;
    guard_status_clear(&status);
    return all;
}

void servers_await_leases(void)
{
    for (int64_t end = hf_monotonic_ms() + SWITCH_MS; !reaches_all_servers() && hf_monotonic_ms() < end;)
        hf_sleep_ms(LOOK_MS);
}

/* Describes why this node cannot get a lock, or returns NULL. The caller frees the result. */
static char *locks_trouble(void)
{
    struct guard_status status = {0};
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;
    size_t up = 0;
    char *said = NULL;

    if (access(HF_SYSCONFDIR "/holdfast/guard.conf", F_OK) != 0)
        return NULL;
    error = guard_ask(NULL, GUARD_ANSWERS_MS, &status);
    for (size_t i = 0; i < status.server_count; i++)
        up += status.servers[i].up;
    if (error != NULL)
        said = hf_strdup(hf_error_text(error));
    else if (status.server_count > 0 && up * 2 <= status.server_count)
        said = hf_asprintf("%zu of %zu lock servers answer: not enough to hold or get a lock", up,
                           status.server_count);
    guard_status_clear(&status);
    return said;
}

bool servers_have_majority(void)
{
    HF_CLEANUP(hf_freep) char *trouble = locks_trouble();

    return trouble == NULL;
}

/* The restarted guard resumes its locks before their leases expire. */
struct hf_error *servers_restart_guard(void)
{
    struct hf_error *error = machine_run("systemctl", "restart", "holdfast-guard", NULL);

    for (int i = 0; i < LOOKS && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *trouble = locks_trouble();

        if (trouble == NULL)
            break;
        hf_sleep_ms(LOOK_MS);
    }
    return error;
}

/* Whether the guard started after its server list was written. An earlier attempt may have stopped between
 * the two steps. */
static bool guard_has_read(const struct guard_config *guard)
{
    struct stat servers, socket;

    return stat(GUARD_ARRANGED, &servers) == 0 && stat(guard->socket, &socket) == 0 &&
           (socket.st_mtim.tv_sec > servers.st_mtim.tv_sec ||
            (socket.st_mtim.tv_sec == servers.st_mtim.tv_sec &&
             socket.st_mtim.tv_nsec > servers.st_mtim.tv_nsec));
}

/* The request is "NODE SERVERS". Only the named node acts. */
struct hf_error *servers_take(void)
{
    HF_CLEANUP(hf_freep) char *question = members_question(), *had = files_read(GUARD_ARRANGED), *text = NULL;
    struct guard_config guard;
    struct hf_error *error = machine_guard(&guard);
    char *rest = question;
    const char *node = strsep(&rest, " ");
    bool is_meant = error == NULL && strcmp(node, guard.node) == 0, is_read = guard_has_read(&guard);
    size_t length;

    guard_config_free(&guard);
    if (!is_meant)
        return error;
    text = hex_read(rest == NULL ? "" : rest, &length);
    if (length == 0)
        return hf_error_new(HF_REFUSED, "the request names no lock servers");
    if (had == NULL)
        return hf_error_new(HF_REFUSED, "the node has no list of lock servers yet");
    if (strcmp(had, text) == 0)
        return is_read ? NULL : servers_restart_guard();
    error = succession_check(had, text);
    if (error == NULL)
        error = files_write(GUARD_ARRANGED, text, length, 0644);
    return error != NULL ? error : servers_restart_guard();
}

/* The request is "HOST KEY". The arbiter is written to guard.conf, so that nodes that join later get it too.
 * If the cluster has no leases yet, holdfastd must restart to set them up. */
struct hf_error *servers_take_arbiter(void)
{
    char *again[] = {(char *)"sh", (char *)"-c", (char *)"sleep 2; exec sh " HF_LIBEXECDIR "/restart", NULL};
    HF_CLEANUP(hf_freep) char *question = members_question(), *text = files_read(GUARD_CONF);
    HF_CLEANUP(hf_freep) char *named = NULL, *whole = NULL, *key = NULL;
    char *rest = question;
    const char *host = strsep(&rest, " ");
    struct hf_error *error = NULL;
    size_t length;
    int number = 0;

    key = hex_read(rest == NULL ? "" : rest, &length);
    if (text == NULL || length == 0)
        return hf_error_new(HF_REFUSED, "there is no " GUARD_CONF ", or the request names no arbiter");
    named = plan_guard_set(text, "arbiter", host);
    whole = plan_guard_set(named, "key", "arbiter.key");
    error = files_write(ARBITER_KEY, key, length, 0600);
    explicit_bzero(key, length);
    if (error == NULL)
        error = files_write(GUARD_CONF, whole, strlen(whole), 0644);
    if (error == NULL && access(GUARD_ARRANGED, F_OK) != 0 && strcmp(whole, text) != 0)
        number = hf_child_detach("/bin/sh", again);
    return number == 0 ? error : hf_error_errno(number, "cannot run " HF_LIBEXECDIR "/restart");
}

struct hf_error *servers_end(const char *key_file)
{
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    struct hf_error *error;

    /* A last node that has given up its lock servers no longer names their key. */
    hf_error_free(lock_server_claim(key_file != NULL ? key_file : ARRANGED_KEY, &entry));
    if (entry.keys.count == 0)
        return NULL;
    error = lock_server_reset(&entry);
    unlink(entry.path);
    if (error == NULL)
        return machine_run("systemctl", "disable", "holdfast-arbiterd", NULL);
    hf_error_free(error); /* the server keeps running for other clusters */
    return machine_run("systemctl", "try-reload-or-restart", "holdfast-arbiterd", NULL);
}
