/* address.c - see address.h. */
#include "setup/address.h"

#include <string.h>
#include <unistd.h>

#include "proto/conf/guard_conf.h"
#include "lib/local_address.h"
#include "lib/log.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/leave.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/servers.h"

enum { TRIES = 60 };

/* --- the node itself --- */

static struct hf_error *check(const char *conf, const char *node, const char *address)
{
    HF_CLEANUP(hf_freep) char *had = plan_address_of(conf, node);

    if (had == NULL || plan_count(conf) < 2)
        return hf_error_new(HF_REFUSED,
                            "there is no other node in " COROSYNC_CONF
                            "\nhint: change the address in that file, then run 'systemctl restart corosync'");
    return hf_is_local_address(address)
               ? NULL
               : hf_error_new(HF_REFUSED,
                              "%s is not on this machine\n"
                              "hint: add it to an interface first, and keep the old address "
                              "until the change is complete",
                              address);
}

static struct hf_error *restart_with(const char *changed)
{
    struct files files = {0};
    struct hf_error *error;

    files_add(&files, COROSYNC_CONF, changed, strlen(changed), 0644);
    error = files_place(&files);
    if (error == NULL)
        error = machine_pause_node();
    if (error == NULL)
        error = machine_start_node(true);
    if (error == NULL)
        error = machine_wait(2);
    if (error != NULL) {
        files_undo(&files);
        hf_error_free(machine_start_node(true));
    }
    files_free(&files);
    return error;
}

struct hf_error *address_change(const char *address)
{
    HF_CLEANUP(hf_freep) char *conf = NULL, *changed = NULL, *bytes = NULL, *question = NULL;
    struct plan_addresses own;
    struct guard_config guard;
    struct hf_error *error = machine_node_conf(&conf);

    if (error != NULL)
        return error;
    machine_addresses(&own);
    error = machine_guard(&guard);
    if (error == NULL)
        error = check(conf, guard.node, address);
    if (error == NULL)
        error = plan_move(conf, guard.node, address, &own, &changed);
    if (error == NULL && changed != NULL && strcmp(changed, conf) != 0) {
        bytes = hex_write(changed, strlen(changed));
        question = hf_asprintf("%s %s", guard.node, bytes);
        error = members_ask("write-address", question, conf, NULL);
    }
    if (error == NULL && changed != NULL)
        error = restart_with(changed);
    guard_config_free(&guard);
    return error;
}

/* --- the other nodes --- */

struct hf_error *address_take(void)
{
    HF_CLEANUP(hf_freep)
    char *question = members_question(), *node = hf_strndup(question, strcspn(question, " "));

    return leave_choose(node, "--follow", question);
}

/* Removes the node from corosync.conf, and adds it again. */
static struct hf_error *change(const char *node, const char *changed)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *between = NULL;
    struct hf_error *error = conf == NULL ? hf_error_new(HF_REFUSED, "this machine is not in a cluster")
                                          : plan_remove(conf, node, &between);

    if (error == NULL)
        error = members_write(between, conf, NULL);
    if (error != NULL)
        return error;
    error = members_write(changed, between, node);
    if (error != NULL)
        hf_error_free(members_write(conf, between, node)); /* roll back */
    return error;
}

struct hf_error *address_follow(const char *question)
{
    HF_CLEANUP(hf_freep) char *node = hf_strndup(question, strcspn(question, " ")), *changed = NULL;
    HF_CLEANUP(hf_freep)
    char *conf = machine_conf(), *old = conf == NULL ? NULL : plan_address_of(conf, node);
    HF_CLEANUP(hf_freep) char *new = NULL;
    size_t length;
    struct hf_error *error = leave_await(node);

    changed = hex_read(question + strlen(node) + 1, &length);
    if (error == NULL && (length == 0 || old == NULL))
        error = hf_error_new(HF_REFUSED, "there is no node '%s'", node);
    if (error == NULL)
        error = change(node, changed);
    if (error != NULL)
        return error;
    /* The same lock server, at another address. */
    new = plan_address_of(changed, node);
    for (int i = 0; i < TRIES; i++) {
        error = servers_rename(changed, old, new);
        if (error == NULL || i == TRIES - 1)
            break;
        hf_warn("%s is not yet a lock server at %s: %s", node, new, hf_error_text(error));
        hf_error_free(error);
        sleep(1);
    }
    return error;
}
