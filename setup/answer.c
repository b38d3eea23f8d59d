/* answer.c - see answer.h.
 *
 * Each join has its own process, so that a slow peer delays no other.  Changes to the cluster take turns. */
#include "setup/answer.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "proto/conf/corosync_conf.h"
#include "proto/conf/guard_conf.h"
#include "lib/control.h"
#include "lib/log.h"
#include "setup/arbiter_paths.h"
#include "setup/channel.h"
#include "setup/corosync_key.h"
#include "setup/down_check.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/join.h"
#include "setup/machine.h"
#include "setup/majority.h"
#include "setup/members.h"
#include "setup/rekey.h"
#include "setup/servers.h"
#include "setup/tokens.h"

enum { HELLO_S = 10, PLACED_S = 60, THERE_S = 300, KEY_MAX = 4096, SERVER_TRIES = 60 };

/* --- one request --- */

struct question {
    struct given_tokens tokens;
    const char *key_id; /* of its token */
    char self[FRAME_NAME_MAX + 1];
    struct channel *channel;
    struct channel_word hello;
    struct plan_joiner joiner;
    bool completes; /* this join provides the last lock server that the cluster needs for leases */
    char *known;    /* the joiner's existing name in corosync.conf, or NULL */
};

static struct hf_error *check_token(struct question *question, const struct given_token **result)
{
    const char *role = channel_get(&question->hello, "role");
    const struct given_token *token;

    tokens_load(&question->tokens);
    *result = token = tokens_find(&question->tokens, question->key_id);
    if (token == NULL)
        return hf_error_new(HF_REFUSED, "the token is no longer valid");
    if (token->user[0] != '\0')
        return hf_error_new(HF_REFUSED,
                            "the token was already used by %s\n"
                            "hint: run 'holdfast setup' on %s for a new token",
                            token->user, question->self);
    if (!token_is_open(token, tokens_now()))
        return hf_error_new(HF_REFUSED,
                            "the token is older than an hour and has expired\n"
                            "hint: run 'holdfast setup' on %s for a new token",
                            question->self);
    return *role == '\0' ? NULL : token_check_role(token->role, role);
}

/* --- a new node --- */

static void put_file(struct channel_word *word, const char *name, const char *path)
{
    char bytes[KEY_MAX];
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t got = fd < 0 ? 0 : read(fd, bytes, sizeof(bytes));
    HF_CLEANUP(hf_freep) char *text = hex_write(bytes, got < 0 ? 0 : (size_t)got);

    if (fd >= 0)
        close(fd);
    channel_put(word, name, text);
    explicit_bzero(bytes, sizeof(bytes));
    explicit_bzero(text, strlen(text));
}

/* Sends the message and wipes it. */
static struct hf_error *say(struct question *question, struct channel_word *word)
{
    struct hf_error *error = channel_say(question->channel, word);

    channel_clear(word);
    return error;
}

/* Adds the key that guard.conf names, with its path relative to JOIN_KEYS. */
static struct hf_error *put_key(struct channel_word *plan, const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *key = guard->key == NULL ? NULL : files_read(guard->key);
    size_t folder = strlen(JOIN_KEYS);

    if (guard->certificate != NULL)
        return hf_error_new(HF_REFUSED, GUARD_CONF " uses a certificate, so the new node needs its own\n"
                                                   "hint: set up the node manually; see doc/setup.md");
    if (guard->key == NULL)
        return NULL;
    if (key == NULL || strncmp(guard->key, JOIN_KEYS, folder) != 0)
        return hf_error_new(HF_REFUSED, "the key %s in " GUARD_CONF " is missing or is not under " JOIN_KEYS,
                            guard->key);
    channel_put(plan, "arbiter-key", key);
    channel_put(plan, "key-file", guard->key + folder);
    explicit_bzero(key, strlen(key));
    return NULL;
}

/* Version 0.2.0 refuses a guard.conf with several addresses for one lock server. */
static struct hf_error *adapt_paths(const struct question *question, const struct guard_config *guard,
                                    char **text)
{
    if (strcmp(channel_get(&question->hello, "paths"), "yes") == 0)
        return NULL;
    for (unsigned i = 0; i < guard->server_count; i++)
        if (guard->servers[i].others != NULL)
            return hf_error_new(
                HF_REFUSED,
                "%s needs a newer version of Holdfast, because the lock server %s has several addresses",
                question->joiner.name, guard->servers[i].address);
    if (guard->arbiter_others != NULL) {
        HF_CLEANUP(hf_freep) char *before = *text;

        *text = plan_guard_set(before, "arbiter", guard->arbiter);
    }
    return NULL;
}

/* A new node gets this node's guard.conf settings, because all nodes must decide ownership in the same
 * way. */
static struct hf_error *say_node(struct question *question, const char *cluster, const char *conf)
{
    HF_CLEANUP(hf_freep)
    char *text = files_read(GUARD_CONF), *its = NULL, *key_file = corosync_key_file(conf);
    struct channel_word plan = {0};
    struct guard_config guard;
    struct hf_error *error;

    guard_config_init(&guard);
    error = guard_config_parse(text == NULL ? "" : text, GUARD_CONF, &guard);
    if (error == NULL)
        error = put_key(&plan, &guard);
    if (error == NULL)
        error = adapt_paths(question, &guard, &text);
    guard_config_free(&guard);
    if (error != NULL) {
        channel_clear(&plan);
        return error;
    }
    its = plan_guard_set(text, "node", question->joiner.name);
    channel_put(&plan, "cluster", cluster);
    channel_put(&plan, "corosync-conf", conf);
    channel_put(&plan, "guard-conf", its);
    channel_put(&plan, "completes", question->completes ? "yes" : "no");
    put_file(&plan, "corosync-key", key_file);
    return say(question, &plan);
}

static struct hf_error *say_arbiter(struct question *question, const struct guard_config *guard,
                                    const char *key, const char *moves_to, bool waits)
{
    const char *host = *moves_to != '\0' || guard->arbiter == NULL ? moves_to : guard->arbiter;
    struct channel_word plan = {0};

    channel_put(&plan, "cluster", guard->cluster);
    channel_put(&plan, "arbiter-host", host);
    channel_put(&plan, "arbiter-key", key);
    channel_put(&plan, "completes", question->completes ? "yes" : "no");
    channel_put(&plan, "anew", *moves_to != '\0' ? "yes" : "no");
    channel_put(&plan, "waits", waits ? "yes" : "no");
    channel_put(&plan, "new", access(GUARD_ARRANGED, F_OK) == 0 ? "no" : "yes");
    return say(question, &plan);
}

/* Version 0.2.0 does not state its role, but the step that it reports first shows the role. */
static struct hf_error *hear(struct question *question, const char *step, int seconds)
{
    HF_CLEANUP(channel_clear) struct channel_word word = {0};
    struct hf_error *error = channel_hear(question->channel, seconds, &word);

    if (error == NULL && *channel_get(&word, step) == '\0')
        error = hf_error_new(HF_REFUSED, "the token is for another role");
    return error;
}

static struct hf_error *say_go(struct question *question)
{
    return channel_tell(question->channel, "go", "yes");
}

static struct hf_error *check_name(const struct question *question, const char *conf)
{
    const char *name = question->joiner.name;

    if (strcmp(name, question->self) == 0)
        return hf_error_new(HF_REFUSED,
                            "both machines are called %s\n"
                            "hint: rename this machine with 'hostnamectl hostname NAME'",
                            name);
    if (plan_has(conf, name) && machine_hears(name))
        return hf_error_new(HF_REFUSED,
                            "the cluster already has a running node %s\n"
                            "hint: rename this machine with 'hostnamectl hostname NAME'",
                            name);
    if (plan_has(conf, name) && question->known == NULL)
        return hf_error_new(HF_REFUSED,
                            "the cluster has a node %s at another address\n"
                            "hint: if that node is permanently lost, run 'holdfast replace %s' on %s\n"
                            "hint: otherwise, rename this machine with 'hostnamectl hostname NAME'",
                            name, name, question->self);
    return NULL;
}

static struct hf_error *check_place(const struct question *question, const char *replaced)
{
    if (strcmp(question->joiner.name, replaced) != 0)
        return hf_error_new(HF_REFUSED,
                            "the token is for the replacement of %s, but the new machine is called %s\n"
                            "hint: run 'hostnamectl hostname %s' first",
                            replaced, question->joiner.name, replaced);
    return down_check(replaced);
}

/* Tells the joiner to start, and waits for its confirmation. It has its files, and the other nodes know
 * it. */
static struct hf_error *let_start(struct question *question)
{
    struct hf_error *error = say_go(question);

    return error != NULL ? error : hear(question, "there", THERE_S);
}

/* The old, intermediate and new corosync.conf. Corosync accepts a new address for a node id only after that
 * id was removed. */
struct change {
    char *before, *between /* may be NULL */, *after;
};

static void change_free(struct change *change)
{
    free(change->before);
    free(change->between);
    free(change->after);
}

static struct hf_error *plan_change(struct question *question, const char *replaced, struct change *change)
{
    HF_CLEANUP(hf_freep) char *id = NULL;
    struct plan_addresses own;
    struct hf_error *error;

    if (question->known != NULL)
        return plan_votes(change->before, &change->after);
    if (*replaced != '\0' && plan_has(change->before, replaced) && plan_count(change->before) > 1) {
        error = plan_remove(change->before, replaced, &change->between);
        if (error != NULL)
            return error;
    }
    error = down_find(question->joiner.name, &id);
    if (error != NULL)
        return error;
    machine_addresses(&own);
    question->joiner.id = id;
    error = plan_add(change->between != NULL ? change->between : change->before, &question->joiner, &own,
                     &change->after);
    question->joiner.id = NULL;
    return error;
}

static struct hf_error *perform(const struct change *change, const char *joiner)
{
    struct hf_error *error = NULL;

    if (change->between != NULL)
        error = members_write(change->between, change->before, NULL);
    if (error == NULL)
        error =
            members_write(change->after, change->between != NULL ? change->between : change->before, joiner);
    return error;
}

static void undo(const struct change *change, const char *joiner)
{
    if (change->between != NULL)
        hf_error_free(members_write(change->between, change->after, NULL));
    hf_error_free(
        members_write(change->before, change->between != NULL ? change->between : change->after, joiner));
}

/* Makes the new machine a lock server in place of the old one. Until then, the cluster is one server
 * short. */
static void move_server(const char *conf, const char *name)
{
    for (int i = 0; i < SERVER_TRIES; i++) {
        struct hf_error *error = servers_fill(conf, name);

        if (error == NULL)
            return;
        hf_warn("%s is not yet a lock server: %s", name, hf_error_text(error));
        hf_error_free(error);
        sleep(1);
    }
}

static struct hf_error *join_in(struct question *question, const struct guard_config *guard,
                                struct change *change)
{
    const char *name = question->joiner.name;
    bool is_known = question->known != NULL;
    struct hf_error *error = say_node(question, guard->cluster, change->after);

    if (error == NULL)
        error = hear(question, "placed", PLACED_S);
    if (error != NULL)
        return error;
    /* A known node may be left from an attempt that ended before corosync reloaded the file, so the change is
     * repeated. Errors are then ignored, because another node may be down. */
    error = perform(change, name);
    if (is_known)
        hf_error_free(HF_STEAL(error));
    if (error == NULL)
        error = let_start(question);
    if (error != NULL && !is_known)
        undo(change, name);
    return error;
}

static struct hf_error *check_daemon(const struct question *question)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_control_connect(&control);

    return error == NULL ? NULL
                         : hf_error_new(HF_REFUSED,
                                        "holdfastd is not running on %s\n"
                                        "hint: run 'holdfast cluster start' on %s, then repeat this command",
                                        question->self, question->self);
}

static struct hf_error *take_node(struct question *question, const struct guard_config *guard,
                                  const char *replaced)
{
    struct change change = {.before = machine_conf()};
    struct hf_error *error;

    if (change.before != NULL)
        question->known = machine_find(change.before, &question->joiner.addresses, question->joiner.seen);
    if (question->known != NULL) /* its name there may differ from its host name */
        question->joiner.name = question->known;
    error = change.before == NULL
                ? hf_error_new(HF_REFUSED, COROSYNC_CONF " is missing on %s", question->self)
            : *replaced != '\0' ? check_place(question, replaced)
                                : check_name(question, change.before);

    if (error == NULL)
        error = check_daemon(question);
    if (error == NULL)
        error = plan_change(question, replaced, &change);
    if (error == NULL)
        error = join_in(question, guard, &change);
    if (error == NULL && *replaced != '\0')
        move_server(change.after, replaced);
    change_free(&change);
    return error;
}

/* --- an arbiter --- */

/* The arbiter accepts both keys until the nodes use the new one. */
static struct hf_error *rekey_arbiter(struct question *question, const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *old = files_read(guard->key), *new = rekey_make(guard->cluster);
    HF_CLEANUP(hf_freep) char *both = rekey_add(old == NULL ? "" : old, new);
    struct channel_word word = {0};
    struct hf_error *error = say_arbiter(question, guard, both, "", true);

    if (error == NULL)
        error = hear(question, "there", THERE_S);
    if (error == NULL)
        error = rekey_nodes(new);
    channel_put(&word, "only-key", new);
    if (error == NULL)
        error = channel_say(question->channel, &word);
    channel_clear(&word);
    explicit_bzero(new, strlen(new));
    explicit_bzero(both, strlen(both));
    return error;
}

/* list has the arbiter's addresses if it replaces another one or is added to a running cluster. Otherwise it
 * is "". */
static struct hf_error *take_arbiter(struct question *question, const struct guard_config *guard,
                                     const char *list)
{
    HF_CLEANUP(hf_freep) char *host = hf_strndup(list, strcspn(list, ","));
    HF_CLEANUP(hf_freep)
    char *conf = machine_conf(), *key = files_read(guard->key != NULL ? guard->key : ARBITER_KEY);
    struct hf_error *error = conf == NULL || key == NULL
                                 ? hf_error_new(HF_REFUSED, "%s has no key for an arbiter", question->self)
                                 : NULL;

    /* The token may be an hour old. */
    if (error == NULL && *host != '\0' && guard->is_arranged)
        error = majority_check(conf, guard->arbiter);
    if (error == NULL)
        error = say_arbiter(question, guard, key, host, *host != '\0');
    if (error == NULL)
        error = hear(question, "there", THERE_S);
    if (error == NULL && *host != '\0')
        error = servers_move_arbiter(conf, guard->arbiter, host, key);
    if (error == NULL && strcmp(host, list) != 0)
        error = arbiter_paths_give(conf, host, list);
    if (error == NULL && *host != '\0')
        error = say_go(question);
    if (key != NULL)
        explicit_bzero(key, strlen(key));
    return error;
}

/* --- serving a request --- */

/* The lock is held until the process ends. */
static struct hf_error *await_turn(void)
{
    int fd = open(HF_RUNDIR "/join.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    return fd >= 0 && flock(fd, LOCK_EX) == 0 ? NULL
                                              : hf_error_errno(errno, "cannot lock " HF_RUNDIR "/join.lock");
}

/* The nodes switch to leases once all of them run, and there are three lock servers. */
static bool completes_cluster(const struct question *question, const struct given_token *token,
                              const struct guard_config *guard)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    int nodes = token->role == SETUP_NODE;
    bool has_arbiter = token->role == SETUP_ARBITER;

    if (conf == NULL || guard->server_count > 0 || token->replaced[0] != '\0')
        return false;
    for (size_t i = 0; i < question->tokens.count; i++)
        has_arbiter |=
            question->tokens.list[i].role == SETUP_ARBITER && question->tokens.list[i].user[0] != '\0';
    for (int i = 0; i < plan_count(conf); i++) {
        HF_CLEANUP(hf_freep) char *node = plan_node(conf, i);

        nodes += node != NULL && machine_hears(node);
    }
    return nodes >= plan_count(conf) && nodes + has_arbiter >= 3;
}

static struct hf_error *serve(struct question *question)
{
    const struct given_token *token = NULL;
    struct guard_config guard;
    struct hf_error *error = channel_hear(question->channel, HELLO_S, &question->hello);

    if (error != NULL)
        return error;
    question->joiner.name = channel_get(&question->hello, "name");
    if (!frame_name_ok(question->joiner.name))
        return hf_error_new(HF_REFUSED, "'%s' is not a valid host name", question->joiner.name);
    error = plan_addresses_read(channel_get(&question->hello, "addresses"), &question->joiner.addresses);
    /* Only a valid token may make others wait.  Another machine may use that token during the wait. */
    if (error == NULL)
        error = check_token(question, &token);
    if (error == NULL)
        error = await_turn();
    if (error == NULL)
        error = check_token(question, &token);
    if (error != NULL || token == NULL)
        return error;
    error = machine_guard(&guard);
    question->completes = error == NULL && completes_cluster(question, token, &guard);
    if (error == NULL && token->role == SETUP_NODE) {
        error = take_node(question, &guard, token->replaced);
    } else if (error == NULL) {
        error = strcmp(token->replaced, TOKEN_REKEY) == 0 ? rekey_arbiter(question, &guard)
                                                          : take_arbiter(question, &guard, token->replaced);
    }
    guard_config_free(&guard);
    if (error == NULL)
        error = tokens_use(token->key.id, question->joiner.name);
    /* The guards restart for the switch to leases, which would fail a VIP that the user's next command
     * creates. */
    if (error == NULL && question->completes) {
        servers_await_leases();
        hf_error_free(say_go(question));
    }
    return error;
}

void answer_join(int fd, const char *key_id, const char *address)
{
    struct question question = {.joiner.seen = address, .key_id = key_id, .channel = channel_local(fd)};
    struct hf_error *error = machine_name(question.self);

    if (error == NULL)
        error = serve(&question);
    if (error != NULL) {
        HF_CLEANUP(hf_freep)
        char *text = hf_asprintf("node %s reports: %s", question.self, hf_error_text(error));

        hf_error_free(channel_tell(question.channel, "refused", text));
    }
    channel_free(question.channel);
    if (error != NULL)
        hf_warn("%s (%s) did not join: %s", question.joiner.name != NULL ? question.joiner.name : "somebody",
                address, hf_error_text(error));
    else
        hf_notice("%s (%s) joined", question.joiner.name, address);
    hf_error_free(error);
    free(question.known);
    channel_clear(&question.hello);
}
