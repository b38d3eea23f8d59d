/* leave.c - see leave.h. */
#include "setup/leave.h"

#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/conf/guard_conf.h"
#include "lib/child.h"
#include "lib/log.h"
#include "setup/old_files.h"
#include "setup/corosync_key.h"
#include "setup/down_check.h"
#include "setup/files.h"
#include "setup/machine.h"
#include "setup/majority.h"
#include "setup/members.h"
#include "setup/servers.h"
#include "setup/succession.h"
#include "setup/watchdog.h"

#define PROGRAM HF_LIBEXECDIR "/holdfast-join"
/* The name of the node whose removal left a single node. */
#define LAST_REMOVED HF_STATEDIR "/last-removed"

enum { LOOKS = 2000, LOOK_MS = 1000, TRIES = 60 };

/* Checks that the cluster can continue without the node. */
static struct hf_error *check(const char *conf, const char *node, const char *arbiter, bool force)
{
    HF_CLEANUP(hf_freep) char *servers = files_read(GUARD_ARRANGED);
    struct hf_error *error;

    if (!plan_has(conf, node))
        return hf_error_new(HF_REFUSED, "there is no node '%s'", node);
    if (plan_count(conf) == 1)
        return force ? NULL
                     : hf_error_new(HF_REFUSED,
                                    "%s is the last node\n"
                                    "hint: --force removes it anyway, which stops all services",
                                    node);
    error = servers == NULL ? NULL : succession_leave(servers, conf, node, arbiter, force);
    /* A last node recovers by giving up the lock servers.  Several nodes would stay down. */
    return error != NULL || (force && plan_count(conf) == 2) ? error : majority_check_node(conf, node);
}

/* --- the node that leaves --- */

/* corosync.conf is renamed last, because an interrupted `leave' can be run again while it exists. */
static void put_files_aside(void)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *key = corosync_key_file(conf == NULL ? "" : conf);

    old_files_move(GUARD_CONF);
    old_files_move(WATCHDOG_SOFTDOG_FILE);
    old_files_move(ARBITER_KEY);
    old_files_move(key);
    old_files_move(COROSYNC_CONF);
}

static struct hf_error *end_here(const struct guard_config *guard)
{
    struct hf_error *error = machine_end_daemon();

    if (error == NULL)
        error = servers_end(guard->key);
    if (error != NULL)
        return error;
    /* From here on, the other nodes continue without this one even if a step fails. */
    machine_stop_node(true);
    error = old_files_move_state();
    if (error == NULL)
        put_files_aside();
    return error;
}

struct hf_error *leave_cluster(bool force)
{
    HF_CLEANUP(hf_freep) char *conf = NULL;
    struct guard_config guard;
    struct hf_error *error = machine_node_conf(&conf);

    if (error != NULL)
        return error;
    if (old_files_exist(GUARD_CONF) && !machine_serves_at_boot()) {
        put_files_aside();
        return NULL;
    }
    error = machine_guard(&guard);
    if (error == NULL && machine_serves_at_boot())
        error = check(conf, guard.node, guard.arbiter, force);
    if (error == NULL && machine_serves_at_boot() && plan_count(conf) > 1)
        error = members_ask("write-leave", guard.node, conf, NULL);
    if (error == NULL)
        error = end_here(&guard);
    guard_config_free(&guard);
    return error;
}

/* --- the other nodes --- */

/* Whether self is the first reachable node, apart from the leaving one. */
static bool is_first(const char *conf, const char *leaving, const char *self)
{
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i);

        if (node != NULL && strcmp(node, leaving) != 0 && machine_hears(node))
            return strcmp(node, self) == 0;
    }
    return false;
}

struct hf_error *leave_choose(const char *node, const char *option, const char *question)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    struct guard_config guard;
    struct hf_error *error = machine_guard(&guard);

    if (error == NULL && (conf == NULL || !plan_has(conf, node)))
        error = hf_error_new(HF_REFUSED, "there is no node '%s'", node);
    if (error == NULL && is_first(conf, node, guard.node)) {
        char *argv[] = {(char *)PROGRAM, (char *)option, (char *)question, NULL};
        int number = hf_child_detach(PROGRAM, argv);

        if (number != 0)
            error = hf_error_errno(number, "cannot run %s", PROGRAM);
    }
    guard_config_free(&guard);
    return error;
}

struct hf_error *leave_take(void)
{
    HF_CLEANUP(hf_freep) char *leaving = members_question();

    return leave_choose(leaving, "--forget", leaving);
}

/* Deletes the node from the CIB if it is still there. */
static struct hf_error *delete_once(const char *node)
{
    HF_CLEANUP(hf_freep) char *id = NULL;
    struct hf_error *error = down_find(node, &id);

    return error != NULL || id == NULL ? error : machine_run("holdfast", "node", "delete", node, NULL);
}

/* Changes the lock servers before the node list, so that a majority of the servers is always available. */
static struct hf_error *forget_node(const char *node, bool keeps_servers)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *changed = NULL;
    struct hf_error *error = NULL;

    if (conf == NULL)
        return hf_error_new(HF_REFUSED, "this machine is not in a cluster");
    if (plan_has(conf, node)) {
        error = servers_succeed(conf, node);
        if (error == NULL)
            error = plan_remove(conf, node, &changed);
        if (error == NULL && plan_count(changed) == 1)
            error = files_write(LAST_REMOVED, node, strlen(node), 0644);
        if (error == NULL)
            error = members_write(changed, conf, NULL);
        if (error == NULL && plan_count(changed) == 1 && !keeps_servers)
            error = servers_forget();
    }
    return error;
}

/* A resource with requires=lease cannot run without lock servers. */
static struct hf_error *forget_once(const char *node)
{
    bool needs_locks = false;
    struct hf_error *error = down_find_leases(&needs_locks);

    return error != NULL ? error : forget_node(node, needs_locks && servers_have_majority());
}

/* Retries a step, because another node may be joining, leaving or briefly unreachable. */
static struct hf_error *persist(struct hf_error *(*step)(const char *node), const char *node)
{
    struct hf_error *error = step(node);

    for (int i = 0; i < TRIES && error != NULL; i++) {
        hf_warn("%s has not been removed yet: %s", node, hf_error_text(error));
        hf_error_free(error);
        hf_sleep_ms(LOOK_MS);
        error = step(node);
    }
    return error;
}

static struct hf_error *forget(const char *node)
{
    struct hf_error *error = persist(forget_once, node);

    return error != NULL ? error : persist(delete_once, node);
}

struct hf_error *leave_await(const char *node)
{
    for (int i = 0; members_hear(node); i++) {
        if (i == LOOKS)
            return hf_error_new(HF_TIMED_OUT, "%s asked to leave, but is still a member", node);
        hf_sleep_ms(LOOK_MS);
    }
    return NULL;
}

struct hf_error *leave_forget(const char *node)
{
    struct hf_error *error = leave_await(node);

    return error != NULL ? error : forget(node);
}

/* --- removing a node that is down --- */

/* The node is still in the CIB if its removal was interrupted. */
static struct hf_error *give_up_servers(const char *node)
{
    HF_CLEANUP(hf_freep) char *removed = files_read(LAST_REMOVED);
    struct hf_error *error = removed != NULL && strcmp(removed, node) == 0 ? NULL : down_check(node);

    if (error == NULL)
        error = servers_forget();
    return error != NULL ? error : persist(delete_once, node);
}

/* The removed machine still has its keys.  If it boots, only the locks keep it from starting the resources,
 * so a last node keeps using them unless it is forced not to. */
struct hf_error *leave_for(const char *node, bool force)
{
    HF_CLEANUP(hf_freep) char *conf = NULL;
    struct guard_config guard;
    struct hf_error *error = machine_node_conf(&conf);

    if (error != NULL)
        return error;
    error = machine_guard(&guard);
    if (error == NULL && strcmp(guard.node, node) == 0) {
        guard_config_free(&guard);
        return leave_cluster(force);
    }
    if (error == NULL && plan_has(conf, node))
        error = check(conf, node, guard.arbiter, force);
    guard_config_free(&guard);
    if (error == NULL && force && plan_count(conf) == 1 && access(GUARD_ARRANGED, F_OK) == 0)
        return give_up_servers(node);
    if (error == NULL)
        error = down_check(node);
    if (error != NULL)
        return error;
    error = forget_node(node, !force && servers_have_majority());
    return error != NULL ? error : persist(delete_once, node);
}
