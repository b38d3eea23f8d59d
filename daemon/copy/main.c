/* main.c - holdfast-copy, which stores the configuration on a majority of the lock servers.
 *
 * holdfastd starts it if there are lock servers, and sends orders on its standard input (orders.h).  It exits
 * when that input is closed.  It starts early so that the servers' names are resolved before they are needed.
 * It is a separate program so that holdfastd does not need TLS.  It gives up root before it connects, and
 * gets its files through opener.h.
 *
 * keeper.h makes the decisions.  This file handles the connections and the configuration. */
#include <errno.h>
#include <malloc.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/lock/copy_frame.h"
#include "daemon/copy/keeper.h"
#include "daemon/copy/opener.h"
#include "proto/copy/orders.h"
#include "daemon/copy/remote.h"
#include "proto/conf/guard_conf.h"
#include "proto/conf/server_paths.h"
#include "lib/log.h"
#include "lib/privilege.h"
#include "lib/program.h"
#include "lib/random.h"

#define NAME "holdfast-copy" /* of the program and of its user */

enum { PAUSE_MS = 50, NAMES_MS = 5000, DAEMON = 0 };

_Static_assert((int)GUARD_SERVERS_MAX <= (int)KEEPER_SERVERS_MAX, "the keeper has room for all servers");

struct copy {
    struct opener opener;
    char *text;     /* guard.conf when last read; NULL: not read yet */
    char *networks; /* the text of GUARD_NETWORKS that the servers follow */
    struct guard_config config;
    struct tls_client_config tls;
    struct remote *servers[GUARD_SERVERS_MAX];
    unsigned count;
    struct keeper *keeper;
    struct keeper_updates updates; /* to be done */
    struct hf_buf in, out;
};

/* --- guard.conf --- */

static void drop_remotes(struct copy *copy)
{
    keeper_servers(copy->keeper, NULL, 0, "there is no lock server");
    for (unsigned i = 0; i < copy->count; i++)
        remote_free(HF_STEAL(copy->servers[i]));
    copy->count = 0;
}

static void forget_servers(struct copy *copy)
{
    drop_remotes(copy);
    guard_config_free(&copy->config);
    free(HF_STEAL(copy->text));
}

/* A name that could not be resolved is left out, unless the server has no other address. */
static struct hf_error *take_server(struct copy *copy, unsigned index, const char *networks)
{
    struct server_paths paths HF_CLEANUP(server_paths_free) =
        server_paths_find(&copy->config, index, networks);
    struct remote **remote = &copy->servers[index];
    struct hf_error *error = NULL;

    for (unsigned i = 0; i < paths.count; i++) {
        hf_error_free(error);
        error = *remote == NULL
                    ? remote_new(&copy->tls, paths.addresses[i], copy->config.servers[index].name, remote)
                    : remote_add_path(*remote, paths.addresses[i]);
    }
    if (*remote != NULL)
        hf_error_free(HF_STEAL(error));
    return error;
}

static struct hf_error *take_servers(struct copy *copy)
{
    const struct guard_config *config = &copy->config;
    const char *names[GUARD_SERVERS_MAX];

    copy->tls = (struct tls_client_config){.cluster = config->cluster,
                                           .node = config->node,
                                           .key_file = config->key,
                                           .certificate = config->certificate,
                                           .private_key = config->private_key,
                                           .ca = config->ca};
    for (unsigned i = 0; i < config->server_count; i++) {
        struct hf_error *error = take_server(copy, i, copy->networks);

        if (error != NULL)
            return error;
        remote_set_tls_factory(copy->servers[i], opener_new_tls, &copy->opener);
        names[i] = remote_name(copy->servers[i]);
        copy->count++;
    }
    keeper_servers(copy->keeper, names, copy->count, NULL);
    return NULL;
}

/* Reads the configuration as the guard does.  Names are resolved when the configuration changes, not when a
 * machine is lost, because that machine may have been the name server. */
static struct hf_error *read_config(struct copy *copy)
{
    HF_CLEANUP(hf_freep) char *configured = NULL, *arranged = NULL, *text = NULL;
    struct guard_config config;
    struct hf_error *error = opener_read(&copy->opener, copy->opener.config, false, &configured);

    if (error == NULL)
        error = opener_read(&copy->opener, GUARD_ARRANGED, true, &arranged);
    if (error != NULL)
        return error;
    text = hf_asprintf("%s%s", configured, arranged);
    if (copy->text != NULL && strcmp(copy->text, text) == 0)
        return NULL;
    guard_config_init(&config);
    error = guard_config_take(configured, copy->opener.config, arranged, &config);
    if (error == NULL)
        error = guard_config_resolve(&config);
    if (error != NULL) {
        guard_config_free(&config);
        return error;
    }
    forget_servers(copy);
    copy->config = config;
    error = take_servers(copy);
    if (error == NULL)
        copy->text = HF_STEAL(text);
    return error;
}

/* --- what the keeper wants --- */

static void perform(struct copy *copy)
{
    const struct keeper_updates *updates = &copy->updates;

    for (size_t i = 0; i < updates->count; i++) {
        const struct keeper_update *update = &updates->items[i];
        struct remote *remote = copy->servers[update->server];

        if (update->action == KEEPER_CONNECT)
            remote_connect(remote);
        else if (update->action == KEEPER_CLOSE)
            remote_close(remote, update->why);
        else if (remote_state(remote) == REMOTE_UP)
            remote_send(remote, updates->bytes.data + update->offset, update->length);
    }
    hf_buf_add(&copy->out, updates->news.data, updates->news.length);
    keeper_updates_reset(&copy->updates);
}

static void hear_servers(struct copy *copy)
{
    static const enum keeper_link links[] = {[REMOTE_DOWN] = KEEPER_DOWN,
                                             [REMOTE_CONNECTING] = KEEPER_CONNECTING,
                                             [REMOTE_UP] = KEEPER_UP,
                                             [REMOTE_OLD] = KEEPER_OLD};

    for (unsigned i = 0; i < copy->count; i++) {
        struct remote *remote = copy->servers[i];
        const char *message;
        size_t length;

        while (remote_state(remote) == REMOTE_UP && remote_next(remote, &message, &length)) {
            keeper_answer(copy->keeper, i, message, length, &copy->updates);
            perform(copy);
        }
        keeper_link(copy->keeper, i, links[remote_state(remote)], remote_why(remote));
    }
}

/* --- holdfastd's orders --- */

/* Names are not looked up again for this. */
static struct hf_error *read_networks(struct copy *copy)
{
    HF_CLEANUP(hf_freep) char *before = HF_STEAL(copy->networks);

    hf_error_free(opener_read(&copy->opener, GUARD_NETWORKS, true, &copy->networks));
    if (copy->networks == NULL)
        copy->networks = hf_strdup("");
    if (copy->text == NULL || strcmp(before, copy->networks) == 0)
        return NULL;
    drop_remotes(copy);
    return take_servers(copy);
}

static void refresh_config(struct copy *copy)
{
    struct hf_error *error = read_networks(copy);

    if (error == NULL)
        error = read_config(copy);
    if (error != NULL && copy->text != NULL)
        hf_warn("keeping the previous lock servers: %s", hf_error_text(error));
    else if (error != NULL)
        keeper_servers(copy->keeper, NULL, 0, hf_error_text(error));
    hf_error_free(error);
}

static void take_order(struct copy *copy, const char *bytes, size_t length)
{
    if (length > 0 && bytes[0] == COPY_ORDER_OPEN)
        refresh_config(copy);
    keeper_order(copy->keeper, hf_monotonic_ms(), bytes, length, &copy->updates);
    perform(copy);
}

/* False when holdfastd is gone. */
static bool take_orders(struct copy *copy)
{
    char bytes[64 * 1024];
    ssize_t got;
    size_t at = 0;
    int64_t size;

    while ((got = recv(DAEMON, bytes, sizeof(bytes), MSG_DONTWAIT)) > 0)
        hf_buf_add(&copy->in, bytes, (size_t)got);
    if (got == 0 || (errno != EAGAIN && errno != EINTR))
        return false;
    while ((size = copy_size(copy->in.data + at, copy->in.length - at)) > 0 &&
           (size_t)size <= copy->in.length - at) {
        take_order(copy, copy->in.data + at + COPY_HEAD, (size_t)size - COPY_HEAD);
        at += (size_t)size;
    }
    if (at > 0) {
        memmove(copy->in.data, copy->in.data + at, copy->in.length - at);
        copy->in.length -= at;
    }
    return size >= 0;
}

static bool send_news(struct copy *copy)
{
    ssize_t sent = send(DAEMON, copy->out.data, copy->out.length, MSG_DONTWAIT | MSG_NOSIGNAL);

    if (sent < 0)
        return errno == EAGAIN || errno == EINTR;
    memmove(copy->out.data, copy->out.data + sent, copy->out.length - (size_t)sent);
    copy->out.length -= (size_t)sent;
    return true;
}

static int next_look(const struct copy *copy)
{
    return keeper_is_open(copy->keeper) ? PAUSE_MS : copy->text == NULL ? NAMES_MS : -1;
}

static void serve(struct copy *copy)
{
    for (bool there = true; there;) {
        struct pollfd polls[GUARD_SERVERS_MAX + 2];

        if (copy->text == NULL)
            hf_error_free(read_config(copy)); /* errors are reported when a copy is opened */
        polls[copy->count] =
            (struct pollfd){.fd = DAEMON, .events = (short)(POLLIN | (copy->out.length > 0 ? POLLOUT : 0))};
        for (unsigned i = 0; i < copy->count; i++)
            polls[i] = remote_poll(copy->servers[i]);
        polls[copy->count + 1] = (struct pollfd){.fd = copy->opener.channel};
        if (poll(polls, copy->count + 2, next_look(copy)) < 0 && errno != EINTR)
            return;
        if (polls[copy->count + 1].revents != 0) {
            hf_error_log("exiting because holdfast-keys has ended");
            return;
        }
        for (unsigned i = 0; i < copy->count; i++)
            if (polls[i].fd >= 0)
                remote_step(copy->servers[i], polls[i].revents);
        if ((polls[copy->count].revents & ~POLLOUT) != 0)
            there = take_orders(copy);
        hear_servers(copy);
        keeper_step(copy->keeper, hf_monotonic_ms(), &copy->updates);
        perform(copy);
        if (there && copy->out.length > 0)
            there = send_news(copy);
    }
}

static uint64_t seed(void)
{
    uint64_t number;

    hf_random(&number, sizeof(number));
    return number;
}

int main(int argc, char **argv)
{
    struct copy copy = {0};
    struct hf_error *error;

    closefrom(STDERR_FILENO + 1);          /* holdfastd's libraries may have left privileged sockets open. */
    mallopt(M_MMAP_THRESHOLD, 256 * 1024); /* Buffers for a large configuration go back to the system. */
    hf_daemon_begin(NAME, false, false);
    error = opener_start(&copy.opener, argc > 1 ? argv[1] : GUARD_CONFIG);
    if (error == NULL)
        error = hf_privilege_drop(NAME);
    if (error != NULL)
        return hf_daemon_fail(NAME, error);
    copy.keeper = keeper_new(seed());
    hf_error_free(read_networks(&copy));
    serve(&copy);
    opener_stop(&copy.opener);
    free(copy.networks);
    forget_servers(&copy);
    keeper_free(copy.keeper);
    keeper_updates_free(&copy.updates);
    hf_buf_free(&copy.in);
    hf_buf_free(&copy.out);
    hf_log_close();
    return 0;
}
