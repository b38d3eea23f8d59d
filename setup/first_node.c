/* first_node.c - see first_node.h. */
#include "setup/first_node.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "proto/conf/corosync_conf.h"
#include "proto/conf/guard_conf.h"
#include "lib/buf.h"
#include "setup/arbiter_paths.h"
#include "setup/old_files.h"
#include "setup/corosync_key.h"
#include "setup/down_check.h"
#include "setup/files.h"
#include "setup/machine.h"
#include "setup/majority.h"
#include "setup/members.h"
#include "setup/rekey.h"
#include "setup/servers.h"
#include "setup/succession.h"
#include "setup/tokens.h"

/* Exists from the time that the files are written until the node runs. It contains NEW_COROSYNC if corosync
 * must be restarted for a new configuration. */
#define UNFINISHED HF_SYSCONFDIR "/holdfast/setup.unfinished"
#define NEW_COROSYNC "new\n"

enum { COROSYNC_KEY_BYTES = 256, USUAL_NODES = 2 };

/* --- the first node --- */

static void add_text(struct files *files, const char *path, const char *text, mode_t mode)
{
    files_add(files, path, text, strlen(text), mode);
}

static void add_corosync_key(struct files *files)
{
    unsigned char key[COROSYNC_KEY_BYTES];

    if (getentropy(key, sizeof(key)) != 0)
        abort(); /* a key that can be guessed is worse than none */
    files_add(files, COROSYNC_KEY, key, sizeof(key), 0400);
    explicit_bzero(key, sizeof(key));
}

/* Finds this machine's node name in an existing corosync.conf. */
static struct hf_error *find_self(const char *conf, const char *host, const struct plan_addresses *own,
                                  char **node)
{
    *node = machine_find(conf, own, "");
    if (*node == NULL && plan_has(conf, host))
        *node = hf_strdup(host);
    return *node != NULL
               ? NULL
               : hf_error_new(HF_REFUSED,
                              COROSYNC_CONF " does not list this machine (%s) as a node\n"
                                            "hint: correct the file, or move it away to create a new cluster",
                              host);
}

/* Checks that an existing corosync.conf has the sections that Holdfast needs. */
static struct hf_error *check_conf(const char *conf)
{
    HF_CLEANUP(hf_freep) char *provider = corosync_conf_get(conf, "quorum.provider", 0);
    struct hf_error *error = corosync_conf_check(conf);

    if (error != NULL)
        return hf_error_wrap(error, COROSYNC_CONF);
    if (plan_count(conf) == 0)
        return hf_error_new(
            HF_REFUSED, COROSYNC_CONF
            " has no nodelist\n"
            "hint: add one (see corosync.conf(5)), or move the file away to create a new cluster");
    return provider != NULL ? NULL
                            : hf_error_new(HF_REFUSED, COROSYNC_CONF
                                           " has no quorum provider\n"
                                           "hint: on all nodes, add 'quorum { provider: corosync_votequorum "
                                           "}' as three lines, and restart corosync");
}

/* Corosync cannot read a byte order mark or UTF-16, so such a file is rewritten as plain text. */
static void add_readable(struct files *files, const char *conf)
{
    char first = '\0';
    int fd = open(COROSYNC_CONF, O_RDONLY | O_CLOEXEC);

    if (fd < 0)
        return;
    if (read(fd, &first, 1) == 1 && (first & 0x80) != 0)
        add_text(files, COROSYNC_CONF, conf, 0644);
    close(fd);
}

/* Postpones Ctrl-C and similar signals during steps that must happen together. */
static sigset_t hold_signals(void)
{
    sigset_t held, before;

    sigemptyset(&held);
    sigaddset(&held, SIGINT);
    sigaddset(&held, SIGQUIT);
    sigaddset(&held, SIGTERM);
    sigaddset(&held, SIGHUP);
    sigprocmask(SIG_BLOCK, &held, &before);
    return before;
}

static void release_signals(const sigset_t *before)
{
    sigprocmask(SIG_SETMASK, before, NULL);
}

static struct hf_error *install(struct files *files, const char *cluster, bool has_arbiter, bool afresh)
{
    sigset_t signals = hold_signals();
    struct hf_error *error = files_place(files);

    if (error == NULL && has_arbiter) {
        unlink(ARBITER_KEY);
        error = lock_key_new(ARBITER_KEY, cluster);
    }
    if (error == NULL && afresh)
        error = old_files_move_state();
    if (error != NULL && files->placed > 0) {
        unlink(ARBITER_KEY);
        files_undo(files);
    }
    release_signals(&signals);
    return error;
}

static void uninstall(struct files *files, bool afresh)
{
    sigset_t signals = hold_signals();

    machine_stop_node(afresh);
    if (afresh)
        old_files_undo();
    unlink(ARBITER_KEY);
    files_undo(files);
    release_signals(&signals);
}

static struct hf_error *start_services(bool afresh)
{
    struct hf_error *error = machine_start_node(afresh);

    if (error == NULL)
        error = machine_wait(1);
    if (error == NULL)
        unlink(UNFINISHED);
    return error;
}

static struct hf_error *start(struct files *files, const char *cluster, bool has_arbiter, bool afresh)
{
    struct hf_error *error = install(files, cluster, has_arbiter, afresh);

    if (error == NULL) {
        error = start_services(afresh);
        if (error != NULL)
            uninstall(files, afresh);
    }
    return hf_error_wrap(error, "nothing was changed");
}

/* Completes an interrupted setup. A node that has come up in the meantime may run resources, so it is not
 * restarted. */
static struct hf_error *resume(const char *node)
{
    HF_CLEANUP(hf_freep) char *unfinished = files_read(UNFINISHED);

    if (unfinished == NULL)
        return NULL;
    if (!machine_serves_at_boot() || !machine_hears(node))
        return start_services(strcmp(unfinished, NEW_COROSYNC) == 0);
    unlink(UNFINISHED);
    return machine_wait(1);
}

static struct hf_error *make(const struct setup_wish *wish, const char *had)
{
    HF_CLEANUP(hf_freep) char *named = had == NULL ? NULL : corosync_conf_get(had, "totem.cluster_name", 0);
    HF_CLEANUP(hf_freep) char *conf = NULL, *node = NULL, *guard = NULL, *sample = NULL;
    const char *cluster = wish->cluster != NULL ? wish->cluster : named;
    struct plan_addresses own;
    char host[FRAME_NAME_MAX + 1];
    struct files files = {0};
    struct hf_error *error = machine_name(host);

    machine_addresses(&own);
    if (error == NULL && (cluster == NULL || !frame_name_ok(cluster)))
        error = hf_error_new(HF_USAGE, "the cluster name is missing or invalid\n"
                                       "hint: use letters and digits, as in 'holdfast setup web'");
    if (error == NULL && named != NULL && strcmp(named, cluster) != 0)
        error = hf_error_new(
            HF_REFUSED,
            COROSYNC_CONF
            " already defines the cluster '%s'\n"
            "hint: run 'holdfast setup %s' to adopt it, or move the file away to create a new cluster",
            named, named);
    if (error == NULL && own.count == 0)
        error = hf_error_new(HF_REFUSED, "this machine has no address that other machines can reach\n"
                                         "hint: check 'ip address'");
    if (error == NULL && had != NULL)
        error = check_conf(had);
    if (error == NULL && had != NULL)
        error = find_self(had, host, &own, &node);
    if (error != NULL)
        return error;
    add_text(&files, UNFINISHED, had == NULL ? NEW_COROSYNC : "adopted\n", 0644);
    if (had == NULL) {
        conf = plan_conf(cluster, host, &own);
        sample = files_read(COROSYNC_CONF);
        if (sample != NULL)
            add_text(&files, COROSYNC_CONF ".sample", sample, 0644);
        add_text(&files, COROSYNC_CONF, conf, 0644);
        add_corosync_key(&files);
    } else {
        add_readable(&files, had);
    }
    guard = plan_guard(cluster, node != NULL ? node : host, wish->arbiter, wish->lease_ms);
    add_text(&files, GUARD_CONF, guard, 0644);
    error = start(&files, cluster, wish->arbiter != NULL, had == NULL);
    files_free(&files);
    return error;
}

/* --- the other machines --- */

static char *list_nodes(const char *conf)
{
    struct hf_buf text = {0};
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i);

        hf_buf_printf(&text, "%s%s", i == 0 ? "" : ", ", node);
    }
    return hf_buf_take(&text);
}

static char *asked_at(const struct setup_wish *wish)
{
    struct plan_addresses own;
    struct hf_buf text = {0};

    if (wish->addresses != NULL)
        return hf_strdup(wish->addresses);
    machine_addresses(&own);
    for (size_t i = 0; i < own.count; i++)
        hf_buf_printf(&text, "%s%s", i == 0 ? "" : ",", own.list[i].text);
    return hf_buf_take(&text);
}

static void give(struct setup_state *state, struct given_tokens *tokens, const char *addresses,
                 enum setup_role role, const char *on, const char *place, int skip)
{
    struct setup_token token = {.role = role, .addresses = (char *)addresses, .port = tokens->port};

    memcpy(token.secret, tokens_give(tokens, role, place, skip)->secret, sizeof(token.secret));
    state->joins[state->count].role = role;
    state->joins[state->count].on = on == NULL ? NULL : hf_strndup(on, strcspn(on, ","));
    state->joins[state->count++].token = token_write(&token);
    explicit_bzero(&token, sizeof(token));
}

/* The nodes arrange their lock servers as soon as the arbiter's port is open.  On an arbiter that serves
 * other clusters, that can happen before it has joined this one. */
static bool arbiter_came(const struct given_tokens *tokens)
{
    bool is_invited = false;

    for (size_t i = 0; i < tokens->count; i++) {
        const struct given_token *token = &tokens->list[i];

        if (token->role == SETUP_ARBITER && token->user[0] != '\0')
            return true;
        is_invited |= token->role == SETUP_ARBITER && token->replaced[0] == '\0';
    }
    return !is_invited && access(GUARD_ARRANGED, F_OK) == 0;
}

/* Issues tokens for the nodes of an existing cluster that run corosync but not holdfastd. Returns their
 * number. */
static size_t invite_known(struct setup_state *state, struct given_tokens *tokens, const char *addresses,
                           const char *conf)
{
    int count = plan_count(conf);
    size_t found = 0;

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i);

        if (node != NULL && !machine_hears(node) && members_hear(node))
            give(state, tokens, addresses, SETUP_NODE, node, "", (int)found++);
    }
    return found;
}

static struct hf_error *open_port(uint32_t port, bool moves)
{
    HF_CLEANUP(hf_error_freep)
    struct hf_error *failed = machine_run("systemctl", moves ? "restart" : "start", "holdfast-join", NULL);

    if (failed == NULL)
        return NULL;
    return hf_error_new(
        HF_FAILED,
        "cannot accept joins on TCP port %u\n"
        "hint: see 'journalctl -u holdfast-join'; if the port is in use, run 'holdfast setup --port N'",
        port);
}

static struct hf_error *invite(const struct setup_wish *wish, const char *conf, struct setup_state *state)
{
    HF_CLEANUP(hf_freep) char *addresses = asked_at(wish);
    int wanted = wish->nodes == 0 ? USUAL_NODES : (int)wish->nodes, present = plan_count(conf);
    size_t known = 0;
    struct given_tokens tokens;
    struct hf_error *error;
    bool moves;

    tokens_load(&tokens);
    moves = wish->port != 0 && wish->port != tokens.port;
    if (moves)
        tokens.port = wish->port;
    if (wish->replaced != NULL)
        give(state, &tokens, addresses, SETUP_NODE, wish->replaced, wish->replaced, 0);
    if (wish->moved_to != NULL)
        give(state, &tokens, addresses, SETUP_ARBITER, wish->moved_to, wish->moved_to, 0);
    if (wish->rekeys)
        give(state, &tokens, addresses, SETUP_ARBITER, state->arbiter, TOKEN_REKEY, 0);
    if (state->count == 0)
        known = invite_known(state, &tokens, addresses, conf);
    for (int i = 0; i < wanted - present && state->count == known; i++, known++)
        give(state, &tokens, addresses, SETUP_NODE, NULL, "", (int)known);
    if (*state->arbiter != '\0' && wish->moved_to == NULL && !wish->rekeys && !arbiter_came(&tokens))
        give(state, &tokens, addresses, SETUP_ARBITER, state->arbiter, "", 0);
    if (state->count == 0)
        return NULL;
    error = tokens_save(&tokens);
    if (error == NULL)
        error = open_port(tokens.port, moves);
    explicit_bzero(&tokens, sizeof(tokens));
    return error;
}

/* --- the command --- */

static char *list_arbiter(const struct guard_config *guard)
{
    return guard_config_addresses(guard->arbiter != NULL ? guard->arbiter : "", guard->arbiter_others);
}

static bool names_other_arbiter(const struct setup_wish *wish, const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *arbiter = list_arbiter(guard);

    return wish->arbiter != NULL && strcmp(wish->arbiter, arbiter) != 0 &&
           (guard->arbiter == NULL || strcmp(wish->arbiter, guard->arbiter) != 0);
}

/* The arbiter's name is only a line in guard.conf until a second node has joined. */
static bool can_correct_arbiter(const struct setup_wish *wish, const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();

    return *wish->arbiter != '\0' && guard->arbiter != NULL && guard->server_count == 0 && conf != NULL &&
           plan_count(conf) == 1;
}

static struct hf_error *correct_arbiter(const char *list, struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *old = files_read(GUARD_CONF), *text = NULL;
    struct hf_error *error;
    sigset_t signals;

    if (old == NULL)
        return hf_error_new(HF_FAILED, "cannot read " GUARD_CONF);
    text = plan_guard_set(old, "arbiter", list);
    signals = hold_signals();
    /* The new name may belong to another machine, which then needs a token. */
    error = tokens_forget_used(SETUP_ARBITER);
    if (error == NULL)
        error = files_write(GUARD_CONF, text, strlen(text), 0644);
    if (error == NULL)
        error = machine_run("sh", HF_LIBEXECDIR "/restart", NULL);
    release_signals(&signals);
    if (error != NULL)
        return error;
    guard_config_free(guard);
    return machine_guard(guard);
}

/* Rejects options that conflict with the existing setup. */
static struct hf_error *compare(const struct setup_wish *wish, const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *arbiter = list_arbiter(guard);

    if (wish->cluster != NULL && guard->cluster != NULL && strcmp(wish->cluster, guard->cluster) != 0)
        return hf_error_new(HF_REFUSED, "this machine is already a node of the cluster '%s'", guard->cluster);
    if (wish->lease_ms != 0 && wish->lease_ms != guard->lease_ms)
        return hf_error_new(HF_REFUSED,
                            "the cluster '%s' already has a lease of %u ms\n"
                            "hint: to change it, run 'holdfast lease %ums'",
                            guard->cluster, guard->lease_ms, wish->lease_ms);
    if (names_other_arbiter(wish, guard) && !can_correct_arbiter(wish, guard))
        return hf_error_new(HF_REFUSED,
                            "the cluster '%s' has %s%s%s\n"
                            "hint: to change that, run 'holdfast arbiter move HOST'",
                            guard->cluster, *arbiter == '\0' ? "no arbiter" : "the arbiter '", arbiter,
                            *arbiter == '\0' ? "" : "'");
    return NULL;
}

/* Checks a request for a new arbiter, which may be a two-node cluster's first one. */
static struct hf_error *check_move(const struct setup_wish *wish, const char *conf,
                                   const struct guard_config *guard)
{
    if (wish->moved_to == NULL)
        return NULL;
    if (strlen(wish->moved_to) >= TOKEN_PLACE_MAX)
        return hf_error_new(HF_USAGE, "the arbiter's addresses are longer than %d characters",
                            TOKEN_PLACE_MAX - 1);
    if (guard->arbiter != NULL && guard->arbiter_others == NULL &&
        strcmp(guard->arbiter, wish->moved_to) == 0)
        return hf_error_new(
            HF_REFUSED,
            "%s is already the arbiter\n"
            "hint: if that machine was reinstalled, run 'holdfast rekey' to let it join again",
            wish->moved_to);
    if (guard->server_count > 0 && !guard->is_arranged)
        return hf_error_new(HF_REFUSED,
                            GUARD_CONF " lists the lock servers explicitly\n"
                                       "hint: stop all nodes, then change the lock servers in that file");
    if (guard->arbiter == NULL && plan_count(conf) > 2)
        return hf_error_new(HF_REFUSED, "the nodes are lock servers for each other, and need no arbiter");
    return guard->key != NULL || access(ARBITER_KEY, F_OK) == 0 ? NULL
                                                                : lock_key_new(ARBITER_KEY, guard->cluster);
}

/* Without an arbiter, the keys are replaced at once, and no token is needed. */
static struct hf_error *rekey(const struct guard_config *guard, const char *conf, bool *done)
{
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_ARRANGED), *new = NULL;
    HF_CLEANUP(hf_freep) char *outsider = text == NULL ? NULL : succession_outsider(text, conf, NULL);
    struct hf_error *error;

    *done = outsider == NULL;
    if (guard->server_count > 0 && !guard->is_arranged)
        return hf_error_new(HF_REFUSED, GUARD_CONF " lists the lock servers and their key explicitly\n"
                                                   "hint: change the key with 'holdfast lock-key add'");
    error = corosync_key_check(conf);
    if (error != NULL || outsider != NULL)
        return error;
    new = rekey_make(guard->cluster);
    error = rekey_nodes(new);
    explicit_bzero(new, strlen(new));
    return error;
}

/* A replacement that has joined but is not yet a lock server needs no token. Its setup is completed here. */
static struct hf_error *replace(const char *conf, const char *node, bool *done)
{
    struct hf_error *error;

    *done = machine_hears(node) && servers_have_vacancy(conf, node);
    if (*done)
        return servers_fill(conf, node);
    error = down_check(node);
    return error != NULL ? error : majority_check_node(conf, node);
}

/* The arbiter stays the same machine, so that nothing has to be run there. */
static struct hf_error *readdress(const char *list, const char *conf, struct guard_config *guard)
{
    struct hf_error *error = arbiter_paths_give(conf, guard->arbiter, list);

    guard_config_free(guard);
    return error != NULL ? error : machine_guard(guard);
}

static struct hf_error *begin(const struct setup_wish *wish, struct setup_state *state)
{
    HF_CLEANUP(hf_freep) char *had = NULL, *conf = NULL;
    struct guard_config guard;
    struct hf_error *error = machine_check(true);
    bool done = false;

    if (error != NULL)
        return error;
    had = machine_conf();
    if ((wish->replaced != NULL || wish->moved_to != NULL || wish->rekeys) &&
        (had == NULL || access(GUARD_CONF, F_OK) != 0))
        error =
            hf_error_new(HF_REFUSED, "this machine is not in a cluster that was created by 'holdfast setup'");
    else if (wish->replaced != NULL)
        error = replace(had, wish->replaced, &done);
    if (error != NULL)
        return error;
    state->made = had == NULL || access(GUARD_CONF, F_OK) != 0;
    if (state->made)
        error = make(wish, had);
    guard_config_init(&guard);
    if (error == NULL)
        error = guard_config_read(GUARD_CONF, &guard);
    if (error == NULL)
        error = compare(wish, &guard);
    if (error == NULL)
        error = resume(guard.node);
    if (error == NULL && names_other_arbiter(wish, &guard))
        error = correct_arbiter(wish->arbiter, &guard);
    if (error == NULL)
        error = check_move(wish, had, &guard);
    if (error == NULL && wish->moved_to != NULL && arbiter_paths_overlap(wish->moved_to, &guard)) {
        error = readdress(wish->moved_to, had, &guard);
        done = true;
    }
    if (error == NULL && wish->moved_to != NULL && !done && guard.is_arranged)
        error = majority_check(had, guard.arbiter);
    if (error == NULL && wish->rekeys)
        error = rekey(&guard, had, &done);
    if (error == NULL) {
        conf = machine_conf();
        state->cluster = hf_strdup(guard.cluster);
        state->arbiter = list_arbiter(&guard);
        state->nodes = list_nodes(conf);
        state->has_corosync_key = corosync_key_is_used(conf);
        state->has_lock_key = guard.is_arranged;
        error = done ? NULL : invite(wish, conf, state);
    }
    guard_config_free(&guard);
    return error;
}

struct hf_error *setup_begin(const struct setup_wish *wish, struct setup_state *state)
{
    HF_CLEANUP(hf_freep) char *arbiter = NULL, *moved_to = NULL;
    struct setup_wish checked = *wish;
    struct hf_error *error = NULL;

    *state = (struct setup_state){0};
    if (wish->arbiter != NULL && *wish->arbiter != '\0') {
        error = arbiter_paths_read(wish->arbiter, &arbiter);
        checked.arbiter = arbiter;
    }
    if (error == NULL && wish->moved_to != NULL) {
        error = arbiter_paths_read(wish->moved_to, &moved_to);
        checked.moved_to = moved_to;
    }
    return error != NULL ? error : begin(&checked, state);
}

void setup_state_free(struct setup_state *state)
{
    free(state->cluster);
    free(state->arbiter);
    free(state->nodes);
    for (size_t i = 0; i < state->count; i++) {
        free(state->joins[i].token);
        free(state->joins[i].on);
    }
    *state = (struct setup_state){0};
}
