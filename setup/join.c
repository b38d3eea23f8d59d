/* join.c - the joining machine's side of `holdfast join'; see join.h. */
#include "setup/join.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "arbiter/command.h"
#include "cli/corosync_conf.h"
#include "lib/buf.h"
#include "setup/aside.h"
#include "setup/channel.h"
#include "setup/files.h"
#include "setup/hex.h"
#include "setup/lock_server.h"
#include "setup/machine.h"

enum { CONNECT_MS = 5000, PLAN_S = 120, OTHERS_S = 120 };

/* --- connecting to the listener --- */

static struct hf_error *try_address(const struct addrinfo *at, int *fd)
{
    struct pollfd wait = {.fd = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
                          .events = POLLOUT};
    int failed = 0;
    socklen_t length = sizeof(failed);

    if (wait.fd < 0)
        return hf_error_errno(errno, "no socket");
    if (connect(wait.fd, at->ai_addr, at->ai_addrlen) != 0) {
        failed = errno;
        if (failed == EINPROGRESS) {
            failed = ETIMEDOUT;
            if (poll(&wait, 1, CONNECT_MS) == 1)
                getsockopt(wait.fd, SOL_SOCKET, SO_ERROR, &failed, &length);
        }
    }
    if (failed != 0) {
        close(wait.fd);
        return hf_error_new(HF_FAILED, "%s", strerror(failed));
    }
    *fd = wait.fd;
    return NULL;
}

static struct hf_error *reach(const char *host, uint32_t port, int *fd)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct addrinfo *found;
    struct hf_error *error;
    char number[8];
    int code;

    snprintf(number, sizeof(number), "%u", port);
    code = getaddrinfo(host, number, &hints, &found);
    if (code != 0)
        return hf_error_new(HF_FAILED, "%s", gai_strerror(code));
    error = try_address(found, fd);
    freeaddrinfo(found);
    return error;
}

static struct hf_error *connect_any(const struct setup_token *token, const char *name,
                                    struct channel **channel)
{
    HF_CLEANUP(hf_freep) char *addresses = hf_strdup(token->addresses);
    HF_CLEANUP(hf_buf_free) struct hf_buf why = {0};
    char *rest = addresses, *host;
    struct lock_key key;
    int fd = -1;

    while (fd < 0 && (host = strsep(&rest, ",")) != NULL) {
        struct hf_error *error = reach(host, token->port, &fd);

        if (error != NULL)
            hf_buf_printf(&why, "%s%s: %s", why.length > 0 ? ", " : "", host, hf_error_text(error));
        hf_error_free(error);
    }
    if (fd < 0)
        return hf_error_new(
            HF_REFUSED,
            "nobody answers there at TCP port %u (%s): the token is used up or older than an hour, and "
            "'holdfast setup' there prints a new one; or a firewall is between",
            token->port, hf_buf_text(&why));
    fcntl(fd, F_SETFL, 0); /* use blocking I/O from here on */
    token_key(token->secret, &key);
    return hf_error_wrap(channel_connect(fd, &key, name, channel),
                         "'holdfast setup' there prints a new token");
}

/* --- a node --- */

/* Refuses to overwrite another cluster's files. */
static struct hf_error *check_free(const char *cluster, const char *wanted)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    HF_CLEANUP(hf_freep) char *had = conf == NULL ? NULL : corosync_conf_get(conf, "totem.cluster_name", 0);

    if (conf == NULL || (had != NULL && strcmp(had, cluster) == 0) || plan_agrees(conf, wanted))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "this machine is a node of the cluster '%s' by its " COROSYNC_CONF
                        ": 'systemctl disable --now "
                        "holdfastd corosync' and move the file away, if that cluster is not wanted any more",
                        had == NULL ? "?" : had);
}

static void add(struct files *files, const char *path, const char *text, mode_t mode)
{
    if (*text != '\0')
        files_add(files, path, text, strlen(text), mode);
}

/* key_file: where guard.conf expects its key. */
static struct hf_error *place_files(const struct channel_word *plan, const char *key_file,
                                    struct files *files)
{
    HF_CLEANUP(hf_freep) char *sample = files_read(COROSYNC_CONF), *had = machine_conf();
    size_t length;
    HF_CLEANUP(hf_freep) char *key = hex_read(channel_get(plan, "corosync-key"), &length);

    if (had == NULL && sample != NULL)
        add(files, COROSYNC_CONF ".sample", sample, 0644);
    add(files, COROSYNC_CONF, channel_get(plan, "corosync-conf"), 0644);
    if (length > 0)
        files_add(files, COROSYNC_KEY, key, length, 0400);
    add(files, key_file, channel_get(plan, "arbiter-key"), 0600);
    add(files, GUARD_CONF, channel_get(plan, "guard-conf"), 0644);
    return files_place(files);
}

static struct hf_error *tell(struct channel *channel, const char *name, const char *value)
{
    struct channel_word word = {0};
    struct hf_error *error;

    channel_put(&word, name, value);
    error = channel_say(channel, &word);
    channel_clear(&word);
    return error;
}

static struct hf_error *hear_any(struct channel *channel)
{
    struct channel_word word;
    struct hf_error *error = channel_hear(channel, OTHERS_S, &word);

    if (error == NULL)
        channel_clear(&word);
    return error;
}

static struct hf_error *become_node(struct channel *channel, const struct channel_word *plan)
{
    HF_CLEANUP(hf_freep) char *had = machine_conf();
    bool afresh = had == NULL || !plan_agrees(had, channel_get(plan, "corosync-conf")), cleared = false;
    const char *named = channel_get(plan, "key-file");
    HF_CLEANUP(hf_freep) char *key_file = hf_asprintf(JOIN_KEYS "%s", *named == '\0' ? "arbiter.key" : named);
    struct files files = {0};
    struct hf_error *error = check_free(channel_get(plan, "cluster"), channel_get(plan, "corosync-conf"));

    if (error == NULL && strstr(named, "..") != NULL)
        error = hf_error_new(HF_REFUSED, "the cluster has its key at '%s', expected a place below " JOIN_KEYS,
                             named);
    if (error != NULL)
        return error;
    error = place_files(plan, key_file, &files);
    if (error == NULL) {
        error = tell(channel, "placed", "yes");
        if (error == NULL)
            error = hear_any(channel);
        /* The configuration that this machine had in another cluster might win over this one's. */
        if (error == NULL && had == NULL) {
            error = aside_state();
            cleared = error == NULL;
        }
        if (error == NULL)
            error = machine_start_node(afresh);
        if (error == NULL)
            error = machine_wait(2);
        if (error != NULL) {
            machine_stop_node(had == NULL);
            files_undo(&files);
            if (cleared)
                aside_undo();
        }
    }
    files_free(&files);
    return error;
}

/* --- an arbiter --- */

static struct hf_error *become_arbiter(const struct channel_word *plan, bool *unsupervised)
{
    HF_CLEANUP(hf_freep) char *path = machine_served_key(channel_get(plan, "cluster"));
    struct files files = {0};
    struct hf_error *error = lock_server_start(unsupervised);

    add(&files, path, channel_get(plan, "arbiter-key"), 0600);
    /* Prepare the cluster's record before installing the key that lets nodes connect. */
    if (error == NULL && strcmp(channel_get(plan, "anew"), "yes") == 0 &&
        lock_server_has_record(channel_get(plan, "cluster"))) {
        error = lock_server_reset(channel_get(plan, "cluster"));
        if (error == NULL)
            error = lock_server_start(unsupervised);
    }
    if (error == NULL && strcmp(channel_get(plan, "new"), "yes") == 0)
        error = arbiter_new_cluster(NULL, channel_get(plan, "cluster"));
    if (hf_error_kind(error) == HF_REFUSED) /* it has a record of an earlier attempt */
        hf_error_free(HF_STEAL(error));
    if (error == NULL)
        error = files_place(&files);
    if (error == NULL) {
        error = lock_server_start(unsupervised); /* also lets the lock server's user read the key */
        if (error != NULL)
            files_undo(&files);
    }
    files_free(&files);
    return error;
}

/* --- both roles --- */

static struct hf_error *hello(struct channel *channel, const char *name)
{
    HF_CLEANUP(hf_freep) char *addresses = NULL;
    struct plan_addresses own;
    struct channel_word word = {0};
    struct hf_error *error;

    machine_addresses(&own);
    addresses = plan_addresses_write(&own);
    channel_put(&word, "version", HF_VERSION);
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
    HF_CLEANUP(hf_freep) char *path = machine_served_key(channel_get(plan, "cluster"));
    struct channel_word word = {0};
    struct hf_error *error = channel_hear(channel, OTHERS_S, &word);
    const char *key = channel_get(&word, "only-key");

    if (error == NULL && *key != '\0') {
        error = files_write(path, key, strlen(key), 0600);
        if (error == NULL)
            error = lock_server_start(unsupervised);
    }
    channel_clear(&word);
    return error;
}

static struct hf_error *converse(struct channel *channel, const struct setup_token *token, const char *name)
{
    struct channel_word plan = {0};
    struct hf_error *error = hello(channel, name);
    bool unsupervised = false;

    if (error == NULL)
        error = channel_hear(channel, PLAN_S, &plan);
    if (error != NULL)
        return error;
    error = token->role == SETUP_ARBITER ? become_arbiter(&plan, &unsupervised) : become_node(channel, &plan);
    if (error == NULL)
        error = tell(channel, "there", "yes");
    else
        hf_error_free(tell(channel, "refused", hf_error_text(error)));
    if (error == NULL && strcmp(channel_get(&plan, "waits"), "yes") == 0)
        error = hf_error_wrap(await_nodes(channel, &plan, &unsupervised),
                              "the nodes have not followed yet: say it again");
    if (error == NULL && token->role == SETUP_ARBITER)
        printf("This machine is an arbiter of the cluster %s.\n", channel_get(&plan, "cluster"));
    else if (error == NULL)
        printf("%s is a node of the cluster %s.\n", name, channel_get(&plan, "cluster"));
    if (error == NULL && unsupervised)
        puts("hint: holdfast-arbiterd now runs in the background. Without systemd, you must have it started "
             "at boot.");
    channel_clear(&plan);
    return error;
}

struct hf_error *join_cluster(const struct setup_token *token)
{
    char name[FRAME_NAME_MAX + 1];
    struct channel *channel = NULL;
    struct hf_error *error = machine_check(token->role == SETUP_NODE);

    if (error == NULL)
        error = machine_name(name);
    if (error == NULL)
        error = connect_any(token, name, &channel);
    if (error != NULL)
        return error;
    error = converse(channel, token, name);
    channel_free(channel);
    return error;
}
