/* bgp_watch.c - see bgp_watch.h.  The watcher learns about the VIPs from the guard's file of orders, which it
 * can read even while the guard hangs. */
#include "daemon/guardd/bgp_watch.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/guardd/bgp_daemon.h"
#include "daemon/guardd/network.h"
#include "daemon/guardd/orders_file.h"
#include "lib/child.h"
#include "lib/clock.h"
#include "lib/log.h"
#include "lib/socket.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/agent_client.h"

enum {
    POLL_MS = 250,     /* between questions about the sessions */
    REPORT_MS = 1000,  /* a restarted guard has forgotten the conditions, so they are sent again */
    GUARD_MS = 500,    /* for an answer from the guard */
    SILENCE_MS = 1000, /* after the lease of a silent guard, until its routes are withdrawn */
    STRIKES = 3,       /* failed checks of the export in a row; a new route needs time to get there */
};

struct watched {
    enum bgp_condition readiness;
    enum bgp_condition export; /* the result of the last check */
    unsigned strikes;
};

struct watcher {
    const char *socket;
    struct guard_config config;
    struct orders orders;
    struct stat file;     /* of the orders, when they were read */
    struct watched *vips; /* one for each VIP in the orders */
    int64_t report_ms;
    int64_t silent_since_ms; /* 0 while the guard answers */
    bool withdrawn;
};

/* --- the VIPs --- */

/* `holdfast lease' changes guard.conf while the watcher runs.  The guard reports errors in that file. */
static void watcher_read_config(struct watcher *watcher)
{
    guard_config_free(&watcher->config);
    guard_config_init(&watcher->config);
    hf_error_free(guard_config_read(GUARD_CONFIG, &watcher->config));
}

static const struct watched *watcher_find(const struct watcher *watcher, const char *id)
{
    for (size_t i = 0; i < watcher->orders.vip_count; i++)
        if (strcmp(watcher->orders.vips[i].id, id) == 0)
            return &watcher->vips[i];
    return NULL;
}

static void watcher_take_orders(struct watcher *watcher, const struct orders *orders)
{
    struct watched *vips = hf_calloc(orders->vip_count + 1, sizeof(*vips));

    for (size_t i = 0; i < orders->vip_count; i++) {
        const struct watched *known = watcher_find(watcher, orders->vips[i].id);

        if (known != NULL)
            vips[i] = *known;
    }
    orders_clear(&watcher->orders);
    free(watcher->vips);
    watcher->orders = *orders;
    watcher->vips = vips;
}

/* Reads the orders if they have changed.  Returns whether any VIP uses BGP. */
static bool watcher_read_orders(struct watcher *watcher)
{
    uint8_t boot[ORDERS_BOOT_BYTES];
    struct orders orders = {0};
    struct stat file = {0};

    stat(watcher->config.orders, &file);
    if (file.st_ino != watcher->file.st_ino || file.st_size != watcher->file.st_size ||
        memcmp(&file.st_mtim, &watcher->file.st_mtim, sizeof(file.st_mtim)) != 0) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = orders_boot(boot);

        if (error == NULL)
            error = orders_load(watcher->config.orders, boot, &orders);
        if (error == NULL) {
            watcher_take_orders(watcher, &orders);
            watcher->file = file;
        }
    }
    for (size_t i = 0; i < watcher->orders.vip_count; i++)
        if (vip_uses_bgp(&watcher->orders.vips[i]))
            return true;
    return false;
}

static struct watcher watcher_new(const char *socket)
{
    struct watcher watcher = {.socket = socket};

    watcher_read_config(&watcher);
    return watcher;
}

static void watcher_free(struct watcher *watcher)
{
    guard_config_free(&watcher->config);
    orders_clear(&watcher->orders);
    free(watcher->vips);
}

/* --- reports --- */

static struct hf_error *post_condition(struct guard_agent *agent, const char *id,
                                       enum bgp_condition condition)
{
    struct guard_frame frame = {.type = GUARD_VIP_TRACK,
                                .vip_order = {.track = BGP_TRACK, .up = true, .amount = (int32_t)condition}};

    guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), id);
    return guard_agent_post(agent, &frame);
}

/* Returns whether the readiness of a VIP has changed. */
static bool watcher_check_sessions(struct watcher *watcher, const struct bgp_daemon *daemon)
{
    bool changed = false;

    for (size_t i = 0; i < watcher->orders.vip_count; i++) {
        const struct vip_config *vip = &watcher->orders.vips[i];
        enum bgp_condition readiness = vip_uses_bgp(vip) ? bgp_daemon_readiness(daemon, vip) : BGP_READY;

        changed = changed || readiness != watcher->vips[i].readiness;
        watcher->vips[i].readiness = readiness;
    }
    return changed;
}

/* tokens has the token of each VIP, or 0 if this node is not its owner. */
static void watcher_check_exports(struct watcher *watcher, struct bgp_daemon *daemon, const uint64_t *tokens)
{
    for (size_t i = 0; i < watcher->orders.vip_count; i++) {
        const struct vip_config *vip = &watcher->orders.vips[i];
        struct watched *watched = &watcher->vips[i];

        watched->export = tokens[i] != 0 && vip->announce == VIP_ANNOUNCE_BGP
                              ? bgp_daemon_export(daemon, vip, tokens[i])
                              : BGP_READY;
        watched->strikes = watched->export == BGP_READY ? 0 : watched->strikes + (watched->strikes < STRIKES);
    }
}

static enum bgp_condition watched_condition(const struct watched *watched)
{
    return watched->readiness == BGP_READY && watched->strikes == STRIKES ? watched->export
                                                                          : watched->readiness;
}

/* Fills in tokens.  Returns false if the guard does not answer. */
static bool watcher_report(const struct watcher *watcher, uint64_t *tokens)
{
    struct guard_agent *agent = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = guard_agent_open(watcher->socket, NULL, GUARD_MS, &agent);

    if (error != NULL)
        return false;
    for (size_t i = 0; i < watcher->orders.vip_count && error == NULL; i++) {
        const struct vip_state *state = guard_agent_vip(agent, watcher->orders.vips[i].id);

        if (state == NULL || !vip_uses_bgp(&watcher->orders.vips[i]))
            continue;
        tokens[i] = state->token;
        error = post_condition(agent, state->id, watched_condition(&watcher->vips[i]));
    }
    if (error == NULL)
        hf_error_free(guard_agent_post(agent, NULL)); /* The next report repeats everything. */
    guard_agent_close(agent);
    return true;
}

/* --- a silent guard --- */

/* FRR exports the address itself, so the address is removed too. */
static void withdraw_vip(struct network *network, const struct vip_config *vip)
{
    struct network_interface interface;
    bool found = network_find(network, vip->interface, &interface);

    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct vip_address *address = vip_address_at(vip, i);

        hf_error_free(network_unexport(network, &address->address));
        if (found)
            hf_error_free(network_unassign(network, interface.ifindex, &address->address, address->prefix));
    }
}

/* The gates of a guard that hangs or has died close by themselves, but the routing daemon would export its
 * routes for ever.  If the guard is only slow to answer, it restores them. */
static void watcher_note_silence(struct watcher *watcher, int64_t now)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct network *network = NULL;

    if (watcher->silent_since_ms == 0) {
        watcher->silent_since_ms = now;
        watcher->withdrawn = false;
        watcher_read_config(watcher);
    }
    if (watcher->withdrawn || now < watcher->silent_since_ms + watcher->config.lease_ms + SILENCE_MS)
        return;
    hf_warn("the guard does not answer; withdrawing the routes of this node's VIPs");
    error = network_new(&network);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
    for (size_t i = 0; i < watcher->orders.vip_count && error == NULL; i++)
        if (vip_uses_bgp(&watcher->orders.vips[i]))
            withdraw_vip(network, &watcher->orders.vips[i]);
    watcher->withdrawn = true;
    network_free(network);
}

/* --- the process --- */

static void watcher_turn(struct watcher *watcher)
{
    struct bgp_daemon *daemon = bgp_daemon_open();
    int64_t now = hf_monotonic_ms();

    if (watcher_check_sessions(watcher, daemon) || now >= watcher->report_ms) {
        HF_CLEANUP(hf_freep) uint64_t *tokens = hf_calloc(watcher->orders.vip_count, sizeof(*tokens));

        if (watcher_report(watcher, tokens)) {
            watcher->silent_since_ms = 0;
            watcher->report_ms = now + REPORT_MS;
            watcher_check_exports(watcher, daemon, tokens);
        } else {
            watcher->report_ms = now;
            watcher_note_silence(watcher, now);
        }
    }
    bgp_daemon_close(daemon);
}

/* *lock is -1 if another process is the watcher. */
static struct hf_error *watcher_claim(const struct watcher *watcher, int *lock)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s.bgp", watcher->config.orders);
    bool taken;

    return hf_socket_claim(path, lock, &taken);
}

/* The watcher's command line, and the file that it runs. */
struct program {
    char path[PATH_MAX];
    char *words[5];
    struct stat file;
};

static struct hf_error *program_find(const char *socket, struct program *program)
{
    *program = (struct program){.words = {program->path, (char *)"bgp-watch",
                                          socket != NULL ? (char *)"--socket" : NULL, (char *)socket}};
    if (readlink("/proc/self/exe", program->path, sizeof(program->path) - 1) < 0 ||
        stat(program->path, &program->file) != 0)
        return hf_error_errno(errno, "cannot find the program holdfast-vip");
    return NULL;
}

/* After an upgrade, only the new program is certain to understand the guard's orders. */
static void program_follow_upgrade(const struct program *program)
{
    struct stat file;

    if (stat(program->path, &file) == 0 && file.st_ino != program->file.st_ino)
        execv(program->path, program->words);
}

/* The orders are read again after the lock is released, because an agent that has just started a VIP may have
 * found the lock taken. */
struct hf_error *bgp_watch_run(const char *socket)
{
    HF_CLEANUP(watcher_free) struct watcher watcher = watcher_new(socket);
    struct program program;
    struct hf_error *error = program_find(socket, &program);

    while (error == NULL && watcher_read_orders(&watcher)) {
        int lock;

        error = watcher_claim(&watcher, &lock);
        if (lock < 0)
            break;
        for (; watcher_read_orders(&watcher); hf_sleep_ms(POLL_MS)) {
            program_follow_upgrade(&program);
            watcher_turn(&watcher);
        }
        close(lock);
    }
    return error;
}

struct hf_error *bgp_watch_ensure(const char *socket)
{
    HF_CLEANUP(watcher_free) struct watcher watcher = watcher_new(socket);
    struct program program;
    int lock, number;
    struct hf_error *error = watcher_claim(&watcher, &lock);

    if (lock < 0)
        return error;
    close(lock);
    error = program_find(socket, &program);
    if (error != NULL)
        return error;
    number = hf_child_detach(program.path, program.words);
    return number == 0 ? NULL : hf_error_errno(number, "cannot start the BGP watcher");
}

struct hf_error *bgp_watch_report(const char *socket, const char *id)
{
    HF_CLEANUP(watcher_free) struct watcher watcher = watcher_new(socket);
    struct bgp_daemon *daemon = bgp_daemon_open();
    struct guard_agent *agent = NULL;
    const struct watched *watched;
    struct hf_error *error;

    watcher_read_orders(&watcher);
    watcher_check_sessions(&watcher, daemon);
    bgp_daemon_close(daemon);
    watched = watcher_find(&watcher, id);
    if (watched == NULL)
        return hf_error_new(HF_REFUSED, "there is no VIP %s here", id);
    error = guard_agent_open(socket, id, GUARD_MS, &agent);
    if (error == NULL)
        error = post_condition(agent, id, watched->readiness);
    if (error == NULL)
        error = guard_agent_post(agent, NULL);
    guard_agent_close(agent);
    return error;
}
