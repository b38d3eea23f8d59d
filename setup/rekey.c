/* rekey.c - see rekey.h. */
#include "setup/rekey.h"

#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "proto/lock/command.h"
#include "proto/lock/key.h"
#include "proto/conf/guard_conf.h"
#include "lib/buf.h"
#include "setup/corosync_key.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/lock_server.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/servers.h"

#define KEY_LINE "\nkey "

enum { COROSYNC_KEY_BYTES = 256 };

/* --- texts --- */

static char *random_hex(size_t length)
{
    unsigned char bytes[COROSYNC_KEY_BYTES];
    char *text;

    if (getentropy(bytes, length) != 0)
        abort(); /* a key that can be guessed is worse than none */
    text = hex_write(bytes, length);
    explicit_bzero(bytes, sizeof(bytes));
    return text;
}

/* The format must match daemon/holdfastd/lockfiles.c, which compares this text with its own. */
char *rekey_make(const char *cluster)
{
    HF_CLEANUP(hf_freep) char *secret = random_hex(LOCK_KEY_BYTES);

    return hf_asprintf("# Made by holdfastd, the same on all nodes.\ncluster %s" KEY_LINE "%s\n", cluster,
                       secret);
}

char *rekey_add(const char *old, const char *new)
{
    const char *key = strstr(new, KEY_LINE);
    size_t length = strlen(old);

    if (key == NULL || strstr(old, key + 1) != NULL)
        return hf_strdup(old);
    return hf_asprintf("%s%s%s", old, length > 0 && old[length - 1] == '\n' ? "" : "\n", key + 1);
}

/* --- the requesting node --- */

static struct hf_error *give(const char *what, const char *word, const char *new, const char *conf)
{
    HF_CLEANUP(hf_freep)
    char *bytes = hex_write(new, strlen(new)), *question = hf_asprintf("%s %s", word, bytes);
    struct hf_error *error = members_have(what, question, conf, NULL);

    explicit_bzero(bytes, strlen(bytes));
    explicit_bzero(question, strlen(question));
    return error;
}

/* Version 0.2.0 always writes the default file.  For any other file, use a request that it rejects. */
static struct hf_error *give_corosync(const char *conf, const char *key)
{
    HF_CLEANUP(hf_freep) char *path = corosync_key_file(conf);
    const char *what = strcmp(path, COROSYNC_KEY) == 0 ? "write-corosync-key" : "write-corosync-keyfile";
    struct hf_error *error = members_have(what, key, conf, NULL);

    if (error == NULL)
        error = machine_run("corosync-cfgtool", "-R", NULL);
    return error != NULL ? error : members_have("corosync-nodes", "", conf, NULL);
}

static struct hf_error *rekey_corosync(const char *conf)
{
    HF_CLEANUP(hf_freep) char *path = corosync_key_file(conf);
    HF_CLEANUP(hf_freep) char *new = random_hex(COROSYNC_KEY_BYTES), *old = files_hex(path);
    struct hf_error *error = NULL;

    /* Some builds of corosync encrypt by default, so a key file is replaced even if it seems to be unused. */
    if (old != NULL || corosync_key_is_used(conf))
        error = give_corosync(conf, new);
    if (error != NULL && old != NULL)
        hf_error_free(give_corosync(conf, old));
    explicit_bzero(new, strlen(new));
    if (old != NULL)
        explicit_bzero(old, strlen(old));
    return error;
}

struct hf_error *rekey_nodes(const char *new)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    struct hf_error *error = NULL;
    int count;

    if (conf == NULL)
        return hf_error_new(HF_REFUSED, "this machine is not in a cluster");
    count = plan_count(conf);
    error = corosync_key_check(conf);
    if (error == NULL && access(GUARD_ARRANGED, F_OK) == 0) {
        error = give("write-lock-key", "add", new, conf);
        for (int i = 0; i < count && error == NULL; i++) {
            HF_CLEANUP(hf_freep) char *node = plan_node(conf, i), *word = hf_asprintf("use@%s", node);

            error = give("write-lock-key", word, new, conf);
        }
        if (error == NULL)
            error = give("write-lock-key", "only", new, conf);
    }
    return error == NULL ? rekey_corosync(conf) : error;
}

/* --- each node --- */

struct hf_error *rekey_take_corosync(void)
{
    HF_CLEANUP(hf_freep)
    char *question = members_question(), *key = NULL, *conf = machine_conf(), *path = NULL;
    struct hf_error *error;
    size_t length;

    key = hex_read(question, &length);
    if (length == 0)
        return hf_error_new(HF_REFUSED, "the request contains no valid key");
    if (conf == NULL)
        return hf_error_new(HF_REFUSED, "this machine is not in a cluster");
    path = corosync_key_file(conf);
    error = corosync_key_check(conf);
    if (error == NULL)
        error = files_write(path, key, length, 0400);
    explicit_bzero(key, length);
    return error;
}

static struct hf_error *accept_key(const char *key_file, const char *new, bool only)
{
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    HF_CLEANUP(hf_freep) char *used = key_file == NULL ? NULL : files_read(key_file);
    /* The key in use identifies the cluster's file, so it must stay however often a change is interrupted. */
    HF_CLEANUP(hf_freep) char *text = only || used == NULL ? hf_strdup(new) : rekey_add(used, new);
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    struct hf_error *error = lock_keys_parse(text, "the new lock key", &keys);

    explicit_bzero(text, strlen(text));
    if (error == NULL)
        error = lock_server_claim(key_file, &entry);
    if (error == NULL)
        error = only ? keydir_replace(&entry, &keys) : keydir_add(&entry, &keys);
    if (error == NULL) /* let the lock server's user read the key */
        error = machine_run("systemd-tmpfiles", "--create", "holdfast-arbiter.conf", NULL);
    return error != NULL ? error : arbiter_reload(NULL);
}

/* Also rewrites the list of lock servers, which makes holdfastd notice the change. */
static struct hf_error *use_key(const char *new)
{
    HF_CLEANUP(hf_freep) char *servers = files_read(GUARD_ARRANGED);
    struct hf_error *error;

    if (servers == NULL)
        return hf_error_new(HF_REFUSED, "the node has no list of lock servers yet");
    error = files_write(ARRANGED_KEY, new, strlen(new), 0600);
    if (error == NULL && access(ARBITER_KEY, F_OK) == 0)
        error = files_write(ARBITER_KEY, new, strlen(new), 0600);
    if (error == NULL)
        error = files_write(GUARD_ARRANGED, servers, strlen(servers), 0644);
    return error != NULL ? error : servers_restart_guard();
}

/* "add HEX", "use@NODE HEX" or "only HEX". */
struct hf_error *rekey_take_lock(void)
{
    HF_CLEANUP(hf_freep) char *question = members_question(), *new = NULL;
    char *rest = question;
    const char *word = strsep(&rest, " ");
    struct guard_config guard;
    struct hf_error *error;
    size_t length;

    new = hex_read(rest == NULL ? "" : rest, &length);
    if (length == 0)
        return hf_error_new(HF_REFUSED, "the request contains no valid key");
    error = machine_guard(&guard);
    if (error == NULL && strncmp(word, "use@", 4) != 0)
        error = accept_key(guard.key, new, strcmp(word, "only") == 0);
    else if (error == NULL && strcmp(word + 4, guard.node) == 0)
        error = use_key(new);
    guard_config_free(&guard);
    explicit_bzero(new, length);
    return error;
}
