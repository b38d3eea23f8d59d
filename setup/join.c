/* join.c - the joining machine's side of `holdfast join'; see join.h. */
#include "setup/join.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "proto/lock/command.h"
#include "proto/lock/config.h"
#include "proto/conf/corosync_conf.h"
#include "setup/old_files.h"
#include "setup/corosync_key.h"
#include "setup/dial.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/lock_server.h"
#include "setup/machine.h"
#include "setup/receipt.h"

enum { PLAN_S = 120, OTHERS_S = 120 };

static struct hf_error *read_keys(const struct channel_word *plan, const char *text, struct lock_keys *keys)
{
    struct hf_error *error = lock_keys_parse(text, "the cluster's lock key", keys);

    if (error == NULL && strcmp(keys->cluster, channel_get(plan, "cluster")) != 0)
        error = hf_error_new(HF_REFUSED, "the lock key that the node sent is for another cluster, %s",
                             keys->cluster);
    return error;
}

/* --- a node --- */

/* The name alone does not identify a cluster.  It must also have the same key, or another node in common. */
static bool is_same_cluster(const char *conf, const struct channel_word *plan)
{
    const char *wanted = channel_get(plan, "corosync-conf");
    HF_CLEANUP(hf_freep) char *path = corosync_key_file(conf), *key = files_hex(path);
    bool same = key != NULL && strcmp(key, channel_get(plan, "corosync-key")) == 0;
    HF_CLEANUP(hf_freep) char *self = NULL;
    struct plan_addresses own;

    machine_addresses(&own);
    self = machine_find(conf, &own, "");
    for (int i = 0; i < plan_count(conf) && !same; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *here = plan_address(conf, i);
        HF_CLEANUP(hf_freep) char *there = here == NULL ? NULL : plan_address_of(wanted, node);

        same = there != NULL && strcmp(here, there) == 0 && (self == NULL || strcmp(node, self) != 0);
    }
    return same;
}

/* Refuses to overwrite another cluster's files. */
static struct hf_error *check_free(const struct channel_word *plan)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    HF_CLEANUP(hf_freep) char *had = conf == NULL ? NULL : corosync_conf_get(conf, "totem.cluster_name", 0);
    bool same_name = had != NULL && strcmp(had, channel_get(plan, "cluster")) == 0;

    if (conf == NULL || (same_name && is_same_cluster(conf, plan)) ||
        plan_agrees(conf, channel_get(plan, "corosync-conf")))
        return NULL;
    if (same_name)
        return hf_error_new(HF_REFUSED,
                            "this machine is a node of another cluster called %s\n"
                            "hint: run 'holdfast leave' here to remove it from that cluster",
                            had);
    return hf_error_new(HF_REFUSED,
                        "this machine is a node of the cluster '%s' according to " COROSYNC_CONF
                        "\nhint: to abandon that cluster, run 'systemctl disable --now holdfastd corosync' "
                        "and move the file away",
                        had == NULL ? "?" : had);
}

/* A cluster that was set up by hand may keep its nodes' key in the lock server's directory. */
static struct hf_error *check_key_file(const struct channel_word *plan, const char *key_file)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    HF_CLEANUP(hf_freep)
    char *parent = hf_strdup(key_file), *directory = realpath(dirname(parent), NULL), *served = NULL;
    struct hf_error *error;
    bool is_own;

    arbiter_config_here(&config);
    served = realpath(config.key_dir, NULL);
    if (directory == NULL || served == NULL || strcmp(directory, served) != 0)
        return NULL;
    error = read_keys(plan, channel_get(plan, "arbiter-key"), &keys);
    if (error == NULL)
        error = keydir_claim(config.key_dir, NULL, &keys, &entry);
    if (error != NULL)
        return error;
    is_own = access(key_file, F_OK) != 0 || strcmp(strrchr(entry.path, '/'), strrchr(key_file, '/')) == 0;
    if (is_own && strcmp(entry.keys.identity, keys.identity) == 0)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s would displace the key of another cluster on this machine\n"
                        "hint: if that cluster no longer uses this machine, remove its key from %s",
                        key_file, config.key_dir);
}

static void add(struct files *files, const char *path, const char *text, mode_t mode)
{
    if (*text != '\0')
        files_add(files, path, text, strlen(text), mode);
}

/* key_file: where guard.conf expects its key. */
static struct hf_error *place_files(const struct channel_word *plan, const char *key_file,
                                    const char *corosync_key, struct files *files)
{
    HF_CLEANUP(hf_freep) char *sample = files_read(COROSYNC_CONF), *had = machine_conf();
    size_t length;
    HF_CLEANUP(hf_freep) char *key = hex_read(channel_get(plan, "corosync-key"), &length);

    if (had == NULL && sample != NULL)
        add(files, COROSYNC_CONF ".sample", sample, 0644);
    add(files, COROSYNC_CONF, channel_get(plan, "corosync-conf"), 0644);
    if (length > 0)
        files_add(files, corosync_key, key, length, 0400);
    add(files, key_file, channel_get(plan, "arbiter-key"), 0600);
    add(files, GUARD_CONF, channel_get(plan, "guard-conf"), 0644);
    return files_place(files);
}

static struct hf_error *hear_any(struct channel *channel)
{
    struct channel_word word;
    struct hf_error *error = channel_hear(channel, OTHERS_S, &word);

    if (error == NULL)
        channel_clear(&word);
    return error;
}

static struct hf_error *check_not_arbiter(const struct channel_word *plan)
{
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *unreadable = NULL;
    char host[256], port[8];

    guard_config_init(&guard);
    unreadable = guard_config_parse(channel_get(plan, "guard-conf"), GUARD_CONF, &guard);
    if (unreadable != NULL || guard.arbiter == NULL || !arbiter_address_parse(guard.arbiter, host, port) ||
        !machine_is_host(host))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "this token is for a node, but this machine is the arbiter %s\n"
                        "hint: use the token that begins with arbiter@ here",
                        host);
}

static struct hf_error *become_node(struct channel *channel, const struct channel_word *plan,
                                    join_adapter *adapt, char **note)
{
    HF_CLEANUP(hf_freep) char *had = machine_conf();
    bool afresh = had == NULL || !plan_agrees(had, channel_get(plan, "corosync-conf")), cleared = false;
    const char *named = channel_get(plan, "key-file");
    HF_CLEANUP(hf_freep) char *key_file = hf_asprintf(JOIN_KEYS "%s", *named == '\0' ? "arbiter.key" : named);
    HF_CLEANUP(hf_freep) char *corosync_key = corosync_key_file(channel_get(plan, "corosync-conf"));
    struct files files = {0};
    struct hf_error *error = check_free(plan);

    if (error == NULL && strstr(named, "..") != NULL)
        error = hf_error_new(HF_REFUSED, "the cluster's key file '%s' is not under " JOIN_KEYS, named);
    if (error == NULL)
        error = check_not_arbiter(plan);
    if (error == NULL)
        error = check_key_file(plan, key_file);
    if (error != NULL)
        return error;
    error = place_files(plan, key_file, corosync_key, &files);
    if (error == NULL) {
        error = channel_tell(channel, "placed", "yes");
        if (error == NULL)
            error = hear_any(channel);
        /* The configuration that this machine had in another cluster might win over this one's. */
        if (error == NULL && had == NULL) {
            error = old_files_move_state();
            cleared = error == NULL;
        }
        if (error == NULL && adapt != NULL)
            *note = adapt();
        if (error == NULL)
            error = machine_start_node(afresh);
        if (error == NULL)
            error = machine_wait(2);
        if (error != NULL) {
            machine_stop_node(had == NULL);
            files_undo(&files);
            if (cleared)
                old_files_undo();
        }
    }
    files_free(&files);
    return error;
}

/* --- an arbiter --- */

/* Records from an earlier time as this cluster's arbiter are removed, but never those of another cluster. */
static struct hf_error *prepare_records(const struct channel_word *plan, const struct keydir_entry *entry,
                                        const char *status_socket, bool *unsupervised)
{
    struct hf_error *error = NULL;

    if (strcmp(channel_get(plan, "anew"), "yes") == 0 && lock_server_has_record(entry)) {
        error = lock_server_reset(entry);
        if (error == NULL)
            error = lock_server_start(unsupervised);
    }
    if (error == NULL && strcmp(channel_get(plan, "new"), "yes") == 0)
        error = arbiter_new_cluster(status_socket, lock_keys_identity(&entry->keys));
    if (hf_error_kind(error) == HF_REFUSED) /* The server keeps the record that it has. */
        hf_error_free(HF_STEAL(error));
    return error;
}

/* What the user is told after an arbiter has joined. */
struct arbiter_result {
    char identity[FRAME_NAME_MAX + 1]; /* "": the cluster's name */
    char *key_file;
    bool unsupervised;
};

/* The nodes may reach the arbiter through NAT, so an address in another network proves nothing. */
static struct hf_error *check_machine(const char *arbiter)
{
    char host[256], port[8];

    if (!arbiter_address_parse(arbiter, host, port) || host[0] == '\0' || !machine_has_neighbour(host))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "this token is for the arbiter %s, which is another machine\n"
                        "hint: run the command there",
                        host);
}

static struct hf_error *become_arbiter(const struct channel_word *plan, struct arbiter_result *result)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    struct hf_error *error = read_keys(plan, channel_get(plan, "arbiter-key"), &keys);
    bool is_new;

    arbiter_config_here(&config);
    if (error == NULL)
        error = check_machine(channel_get(plan, "arbiter-host"));
    if (error == NULL)
        error = lock_server_start(&result->unsupervised);
    if (error == NULL)
        error = keydir_claim(config.key_dir, config.status_socket, &keys, &entry);
    /* Prepare the cluster's record before installing the key that lets nodes connect. */
    if (error == NULL)
        error = prepare_records(plan, &entry, config.status_socket, &result->unsupervised);
    if (error != NULL)
        return error;
    is_new = entry.keys.count == 0;
    error = keydir_add(&entry, &keys);
    if (error == NULL)
        error = lock_server_start(&result->unsupervised); /* also lets the lock server's user read the key */
    if (error != NULL && is_new)
        unlink(entry.path);
    result->key_file = hf_strdup(entry.path);
    memcpy(result->identity, entry.keys.identity, sizeof(result->identity));
    return error;
}

static struct hf_error *keep_only(const struct channel_word *plan, const char *key)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    struct hf_error *error = read_keys(plan, key, &keys);

    arbiter_config_here(&config);
    if (error == NULL)
        error = keydir_claim(config.key_dir, NULL, &keys, &entry);
    if (error == NULL && entry.keys.count == 0)
        error = hf_error_new(HF_REFUSED, "the nodes chose a key that this arbiter was not given");
    return error != NULL ? error : keydir_replace(&entry, &keys);
}

/* --- both roles --- */

static struct hf_error *hello(struct channel *channel, enum setup_role role, const char *name)
{
    HF_CLEANUP(hf_freep) char *addresses = NULL;
    struct plan_addresses own;
    struct channel_word word = {0};
    struct hf_error *error;

    machine_addresses(&own);
    addresses = plan_addresses_write(&own);
    channel_put(&word, "version", HF_VERSION);
    channel_put(&word, "role", setup_role_name(role));
    channel_put(&word, "name", name);
    channel_put(&word, "paths", "yes"); /* guard.conf may list several addresses of a lock server */
    channel_put(&word, "addresses", addresses);
    error = channel_say(channel, &word);
    channel_clear(&word);
    return error;
}

/* The arbiter waits until the nodes have switched over. After a key change, it then drops the old key. */
static struct hf_error *await_nodes(struct channel *channel, const struct channel_word *plan,
                                    bool *unsupervised)
{
    struct channel_word word = {0};
    struct hf_error *error = channel_hear(channel, OTHERS_S, &word);
    const char *key = channel_get(&word, "only-key");

    if (error == NULL && *key != '\0') {
        error = keep_only(plan, key);
        if (error == NULL)
            error = lock_server_start(unsupervised);
    }
    channel_clear(&word);
    return error;
}

static struct hf_error *converse(struct channel *channel, const struct setup_token *token, const char *name,
                                 join_adapter *adapt)
{
    HF_CLEANUP(hf_freep) char *note = NULL;
    struct channel_word plan = {0};
    struct hf_error *error = hello(channel, token->role, name);
    struct arbiter_result arbiter = {0};

    if (error == NULL)
        error = channel_hear(channel, PLAN_S, &plan);
    if (hf_error_kind(error) == HF_FAILED)
        return hf_error_wrap(error, "no answer from the node at %s", token->addresses);
    if (error != NULL)
        return error;
    /* A node of version 0.2.0 does not check the role, but its plan shows what the token is for. */
    error = token_check_role(*channel_get(&plan, "corosync-conf") != '\0' ? SETUP_NODE : SETUP_ARBITER,
                             setup_role_name(token->role));
    if (error == NULL)
        error = token->role == SETUP_ARBITER ? become_arbiter(&plan, &arbiter)
                                             : become_node(channel, &plan, adapt, &note);
    if (error == NULL)
        error = channel_tell(channel, "there", "yes");
    else
        hf_error_free(channel_tell(channel, "refused", hf_error_text(error)));
    if (error == NULL && strcmp(channel_get(&plan, "waits"), "yes") == 0)
        error = hf_error_wrap(await_nodes(channel, &plan, &arbiter.unsupervised),
                              "the nodes have not applied the change yet\n"
                              "hint: run the command again");
    /* The machine has joined even if these two steps fail. */
    if (error == NULL)
        hf_error_free(receipt_add(token, channel_get(&plan, "cluster"),
                                  token->role == SETUP_NODE ? GUARD_CONF : arbiter.key_file));
    if (error == NULL && strcmp(channel_get(&plan, "completes"), "yes") == 0)
        hf_error_free(hear_any(channel));
    free(arbiter.key_file);
    if (error == NULL && token->role == SETUP_ARBITER)
        printf("This machine is an arbiter of the cluster %s.\n", channel_get(&plan, "cluster"));
    else if (error == NULL)
        printf("%s is a node of the cluster %s.\n", name, channel_get(&plan, "cluster"));
    if (error == NULL && note != NULL)
        puts(note);
    if (error == NULL && arbiter.identity[0] != '\0')
        printf("That name is already in use here, so 'holdfast arbiter status' lists this cluster as %s.\n",
               arbiter.identity);
    if (error == NULL && arbiter.unsupervised)
        puts("hint: holdfast-arbiterd now runs in the background. Without systemd, you must have it started "
             "at boot.");
    channel_clear(&plan);
    return error;
}

/* After Ctrl-C, the earlier holdfast-join finishes in the background. The lock is held until this process
 * ends. */
static void await_earlier_join(void)
{
    int fd = open("/run/holdfast-joining.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    if (fd >= 0)
        flock(fd, LOCK_EX);
}

static bool report_earlier_join(const struct setup_token *token)
{
    HF_CLEANUP(hf_freep) char *cluster = receipt_find(token);

    if (cluster != NULL)
        printf("This machine is already %s of the cluster %s. Nothing changed.\n",
               token->role == SETUP_NODE ? "a node" : "an arbiter", cluster);
    return cluster != NULL;
}

struct hf_error *join_cluster(const struct setup_token *token, join_adapter *adapt)
{
    char name[FRAME_NAME_MAX + 1];
    HF_CLEANUP(dial_end) struct dial dial = {0};
    struct hf_error *error = machine_check(token->role == SETUP_NODE);

    if (error == NULL)
        error = machine_name(name);
    if (error != NULL)
        return error;
    await_earlier_join();
    if (report_earlier_join(token))
        return NULL;
    error = dial_begin(token, name, &dial);
    return error != NULL ? error : converse(dial.channel, token, name, adapt);
}
