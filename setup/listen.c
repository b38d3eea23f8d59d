/* listen.c - the listening node's side of `holdfast join'; see join.h.
 *
 * Each request has its own process, so that a slow connection delays no other. Changes to corosync.conf are
 * serialized. */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/corosync_conf.h"
#include "daemon/guardd/config.h"
#include "lib/log.h"
#include "setup/arbiter_paths.h"
#include "setup/channel.h"
#include "setup/down.h"
#include "setup/files.h"
#include "setup/hex.h"
#include "setup/join.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/rekey.h"
#include "setup/servers.h"
#include "setup/tokens.h"

enum {
    LOOK_MS = 1000,
    HELLO_S = 10,
    PLACED_S = 60,
    THERE_S = 300,
    QUESTIONS_MAX = 8,
    BACKLOG = 16,
    KEY_MAX = 4096,
    SERVER_TRIES = 60
};

/* --- one request --- */

struct question {
    struct given_tokens tokens;
    struct lock_keys found; /* by find() */
    char self[FRAME_NAME_MAX + 1];
    struct channel *channel;
    struct channel_word hello;
    struct plan_joiner joiner;
    char *known; /* the joiner's existing name in corosync.conf, or NULL */
};

static const struct lock_keys *find(void *context, const char *cluster, const char *key_id)
{
    struct question *question = context;

    for (size_t i = 0; i < question->tokens.count; i++) {
        if (strcmp(question->tokens.list[i].key.id, key_id) != 0)
            continue;
        question->found.count = 1;
        question->found.keys[0] = question->tokens.list[i].key;
        return &question->found;
    }
    return NULL;
}

static struct hf_error *check_token(const struct question *question, const struct given_token **result)
{
    const char *id = channel_identity(question->channel);

    for (size_t i = 0; i < question->tokens.count; i++) {
        const struct given_token *token = &question->tokens.list[i];

        if (strcmp(token->key.id, id) != 0)
            continue;
        *result = token;
        if (token->user[0] != '\0')
            return hf_error_new(
                HF_REFUSED,
                "the token was used by %s, and is good for one machine: 'holdfast setup' on %s "
                "prints another",
                token->user, question->self);
        if (!token_is_open(token, tokens_now()))
            return hf_error_new(HF_REFUSED,
                                "the token is older than an hour: 'holdfast setup' on %s prints another",
                                question->self);
        return NULL;
    }
    return hf_error_new(HF_REFUSED, "the token is not known any more");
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
        return hf_error_new(HF_REFUSED,
                            GUARD_CONF " here names a certificate, and a new node needs one of its own: "
                                       "set it up by hand, see doc/setup.md");
    if (guard->key == NULL)
        return NULL;
    if (key == NULL || strncmp(guard->key, JOIN_KEYS, folder) != 0)
        return hf_error_new(HF_REFUSED,
                            "there is no key %s, which " GUARD_CONF " names, expected one below " JOIN_KEYS,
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
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_CONF), *its = NULL;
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
    put_file(&plan, "corosync-key", COROSYNC_KEY);
    return say(question, &plan);
}

static struct hf_error *say_arbiter(struct question *question, const struct guard_config *guard,
                                    const char *key, bool moves, bool waits)
{
    struct channel_word plan = {0};

    channel_put(&plan, "cluster", guard->cluster);
    channel_put(&plan, "arbiter-key", key);
    channel_put(&plan, "anew", moves ? "yes" : "no");
    channel_put(&plan, "waits", waits ? "yes" : "no");
    channel_put(&plan, "new", access(GUARD_ARRANGED, F_OK) == 0 ? "no" : "yes");
    return say(question, &plan);
}

static struct hf_error *hear(struct question *question, int seconds)
{
    struct channel_word word;
    struct hf_error *error = channel_hear(question->channel, seconds, &word);

    if (error == NULL)
        channel_clear(&word);
    return error;
}

static struct hf_error *say_go(struct question *question)
{
    struct channel_word word = {0};

    channel_put(&word, "go", "yes");
    return say(question, &word);
}

static struct hf_error *check_name(const struct question *question, const char *conf)
{
    const char *name = question->joiner.name;

    if (strcmp(name, question->self) == 0)
        return hf_error_new(HF_REFUSED,
                            "both machines are called %s: 'hostnamectl hostname NAME' gives this one another "
                            "name",
                            name);
    if (plan_has(conf, name) && machine_hears(name))
        return hf_error_new(
            HF_REFUSED,
            "the cluster has a node %s, which is there: 'hostnamectl hostname NAME' gives this "
            "machine another name",
            name);
    if (plan_has(conf, name) && question->known == NULL)
        return hf_error_new(
            HF_REFUSED,
            "the cluster has a node %s at another address: 'holdfast replace %s' on %s, if that one "
            "is gone for good; else 'hostnamectl hostname NAME' gives this machine another name",
            name, name, question->self);
    return NULL;
}

static struct hf_error *check_place(const struct question *question, const char *replaced)
{
    if (strcmp(question->joiner.name, replaced) != 0)
        return hf_error_new(
            HF_REFUSED,
            "the token is for who takes the place of %s, and this machine is called %s: 'hostnamectl "
            "hostname %s' first",
            replaced, question->joiner.name, replaced);
    return down_check(replaced);
}

/* Tells the joiner to start, and waits for its confirmation. It has its files, and the other nodes know
 * it. */
static struct hf_error *let_start(struct question *question)
{
    struct hf_error *error = say_go(question);

    return error != NULL ? error : hear(question, THERE_S);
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
        hf_warn("%s is no lock server yet: %s", name, hf_error_text(error));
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
        error = hear(question, PLACED_S);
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

static struct hf_error *take_node(struct question *question, const struct guard_config *guard,
                                  const char *replaced)
{
    struct change change = {.before = machine_conf()};
    struct hf_error *error;

    if (change.before != NULL)
        question->known = machine_find(change.before, &question->joiner.addresses, question->joiner.seen);
    if (question->known != NULL) /* its name there may differ from its host name */
        question->joiner.name = question->known;
    error = change.before == NULL ? hf_error_new(HF_REFUSED, COROSYNC_CONF " of %s is gone", question->self)
            : *replaced != '\0'   ? check_place(question, replaced)
                                  : check_name(question, change.before);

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
    struct hf_error *error = say_arbiter(question, guard, both, false, true);

    if (error == NULL)
        error = hear(question, THERE_S);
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
                                 : say_arbiter(question, guard, key, *host != '\0', *host != '\0');

    if (error == NULL)
        error = hear(question, THERE_S);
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

static struct hf_error *serve(struct question *question)
{
    const struct given_token *token = NULL;
    struct guard_config guard;
    struct hf_error *error = channel_hear(question->channel, HELLO_S, &question->hello);

    if (error != NULL)
        return error;
    question->joiner.name = channel_get(&question->hello, "name");
    if (!frame_name_ok(question->joiner.name))
        return hf_error_new(HF_REFUSED, "'%s' is no name for a machine", question->joiner.name);
    error = plan_addresses_read(channel_get(&question->hello, "addresses"), &question->joiner.addresses);
    tokens_load(&question->tokens); /* they may have changed while this request waited */
    if (error == NULL)
        error = check_token(question, &token);
    if (error != NULL || token == NULL)
        return error;
    error = machine_guard(&guard);
    if (error == NULL && token->role == SETUP_NODE) {
        error = take_node(question, &guard, token->replaced);
    } else if (error == NULL) {
        error = strcmp(token->replaced, TOKEN_REKEY) == 0 ? rekey_arbiter(question, &guard)
                                                          : take_arbiter(question, &guard, token->replaced);
    }
    guard_config_free(&guard);
    return error != NULL ? error : tokens_use(token->key.id, question->joiner.name);
}

static void answer(int fd, const char *seen)
{
    struct question question = {.joiner.seen = seen};
    int turn = open(HF_RUNDIR "/join.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct hf_error *error = machine_name(question.self);

    tokens_load(&question.tokens);
    if (error == NULL)
        error = channel_accept(fd, find, &question, &question.channel);
    if (error == NULL) {
        flock(turn, LOCK_EX);
        error = serve(&question);
        if (error != NULL) {
            struct channel_word word = {0};

            channel_put(&word, "refused", hf_error_text(error));
            hf_error_free(channel_say(question.channel, &word));
            channel_clear(&word);
        }
        channel_free(question.channel);
    }
    if (error != NULL)
        hf_warn("%s (%s) did not join: %s", question.joiner.name != NULL ? question.joiner.name : "somebody",
                seen, hf_error_text(error));
    else
        hf_notice("%s (%s) joined", question.joiner.name, seen);
    hf_error_free(error);
    free(question.known);
    channel_clear(&question.hello);
}

/* --- the listener --- */

static bool any_open(void)
{
    struct given_tokens tokens;
    int64_t now = tokens_now();
    bool found = false;

    tokens_load(&tokens);
    for (size_t i = 0; i < tokens.count; i++)
        found = found || token_is_open(&tokens.list[i], now);
    return found;
}

static struct hf_error *open_port(int *result)
{
    const int yes = 1, no = 0;
    struct given_tokens tokens;
    struct sockaddr_in6 both = {.sin6_family = AF_INET6};
    struct sockaddr_in old = {.sin_family = AF_INET};
    int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool six = fd >= 0;

    tokens_load(&tokens);
    both.sin6_port = old.sin_port = htons((uint16_t)tokens.port);
    if (!six)
        fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
    if (six)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
    if (fd < 0 || bind(fd, six ? (void *)&both : (void *)&old, six ? sizeof(both) : sizeof(old)) != 0 ||
        listen(fd, BACKLOG) != 0)
        return hf_error_errno(errno, "cannot listen at TCP port %u ('holdfast setup --port' takes another)",
                              tokens.port);
    *result = fd;
    return NULL;
}

static void take_question(int fd, int *running)
{
    struct sockaddr_storage from = {0};
    socklen_t length = sizeof(from);
    int asked = accept4(fd, (void *)&from, &length, SOCK_CLOEXEC);
    char seen[INET6_ADDRSTRLEN] = "";
    pid_t child;

    if (asked < 0)
        return;
    if (from.ss_family == AF_INET)
        inet_ntop(AF_INET, &((struct sockaddr_in *)&from)->sin_addr, seen, sizeof(seen));
    else
        inet_ntop(AF_INET6, &((struct sockaddr_in6 *)&from)->sin6_addr, seen, sizeof(seen));
    child = *running < QUESTIONS_MAX ? fork() : -1;
    if (child == 0) {
        close(fd);
        answer(asked, strncmp(seen, "::ffff:", 7) == 0 ? seen + 7 : seen);
        _exit(0);
    }
    if (child > 0)
        ++*running;
    close(asked);
}

struct hf_error *join_listen(void)
{
    struct pollfd wait = {.events = POLLIN};
    struct hf_error *error = open_port(&wait.fd);
    int running = 0;

    while (error == NULL && (running > 0 || any_open())) {
        if (poll(&wait, 1, LOOK_MS) == 1)
            take_question(wait.fd, &running);
        while (running > 0 && waitpid(-1, NULL, WNOHANG) > 0)
            running--;
    }
    return error;
}
