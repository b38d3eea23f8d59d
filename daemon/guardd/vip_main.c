/* vip_main.c - holdfast-vip, the local guard's client for the agent ocf:holdfast:VIP and for administrators.
 *
 * It uses OCF exit codes.  The first line on standard error gives the reason for a failure. */
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/duration.h"
#include "lib/error_hint.h"
#include "proto/guard/agent_client.h"
#include "daemon/guardd/bgp_watch.h"
#include "daemon/guardd/hooks_client.h"
#include "proto/guard/hooks_users.h"
#include "proto/guard/report.h"
#include "daemon/guardd/tracked.h"
#include "daemon/guardd/watch.h"
#include "proto/guard/vip_options.h"
#include "lib/log.h"
#include "lib/print.h"
#include "lib/program.h"
#include "lib/secret.h"

/* OCF 1.1, "Exit status codes" */
enum {
    OCF_SUCCESS = 0,
    OCF_ERR_GENERIC = 1,
    OCF_ERR_ARGS = 2,
    OCF_ERR_INSTALLED = 5,
    OCF_ERR_CONFIGURED = 6,
    OCF_NOT_RUNNING = 7,
    OCF_RUNNING_PROMOTED = 8,
    OCF_FAILED_PROMOTED = 9,
};

enum { CHECK_MS = 1000 /* timeout of optional checks */ };
enum { RETRY_MS = 100 };
/* Makes a node with a fault the last choice. */
enum { POOR_WEIGHT = -1000 };

struct command {
    const char *socket;
    const char *successor;
    int timeout_ms;
    bool json;
    const char *id;
    char **words; /* the arguments after the id */
    int count;
};

static const char usage_text[] =
    "usage: holdfast-vip [--socket PATH] [--timeout SECONDS] [--successor NODE] COMMAND ID [WORD...]\n"
    "       start ID NAME=VALUE...      start a VIP as BACKUP, with parameters of ocf:holdfast:VIP\n"
    "       stop ID                     demote the VIP, and remove it from this node's guard\n"
    "       promote ID                  become MASTER\n"
    "       demote ID [ID=NODE...]      resign as MASTER, and hand the lock to NODE or to any node\n"
    "       monitor ID                  exit with 0 (BACKUP), 8 (MASTER), 7 (stopped), 9 (failed MASTER)\n"
    "       role ID                     print owner, entitled (may become the owner now) or backup\n"
    "       check ID NAME=VALUE...      report the parameters that start would refuse\n"
    "       validate ID NAME=VALUE...   like check, and test whether this machine can run the VIP\n"
    "       track ID WHAT up|down       tell the guard whether a tracked script or attribute is up\n"
    "       watch start|keep|stop|list|check   manage tracked scripts on behalf of the agent\n"
    "       bgp ID start|keep           run the BGP watcher; start also checks the VIP's sessions now\n"
    "       bgp-watch                   be the BGP watcher\n"
    "       status [--json]             print the guard's full status\n"
    "With --environment, each WORD is a NAME, and its value is that of the variable OCF_RESKEY_NAME.\n"
    "Example: holdfast-vip monitor vip\n";

/* The agent takes the last line for its exit reason, so a hint stays on that line. */
static int complain(int code, struct hf_error *error)
{
    char *line HF_CLEANUP(hf_freep) = hf_hints_inline(hf_error_text(error), '\n');

    hf_print_message("%s\n", line);
    hf_error_free(error);
    return code;
}

/* --- what depends on this machine's interfaces --- */

static bool same_network(const struct sockaddr *own, const struct sockaddr *mask,
                         const struct gate_address *address, uint8_t *prefix)
{
    const uint8_t *a, *m, *b;
    size_t length;

    if (own == NULL || mask == NULL ||
        own->sa_family != (guard_address_is_ipv4(address) ? AF_INET : AF_INET6))
        return false;
    if (own->sa_family == AF_INET) {
        a = (const uint8_t *)&((const struct sockaddr_in *)(const void *)own)->sin_addr;
        m = (const uint8_t *)&((const struct sockaddr_in *)(const void *)mask)->sin_addr;
        b = &address->bytes[12];
        length = 4;
    } else {
        a = (const uint8_t *)&((const struct sockaddr_in6 *)(const void *)own)->sin6_addr;
        m = (const uint8_t *)&((const struct sockaddr_in6 *)(const void *)mask)->sin6_addr;
        b = address->bytes;
        length = 16;
    }
    *prefix = 0;
    for (size_t i = 0; i < length; i++) {
        if ((a[i] & m[i]) != (b[i] & m[i]))
            return false;
        *prefix = (uint8_t)(*prefix + __builtin_popcount(m[i]));
    }
    return *prefix > 0 && *prefix < length * 8;
}

/* Finds the interface whose subnet contains address, and that subnet's prefix.  nic limits the search unless
 * "". */
static bool find_network(const struct ifaddrs *all, const struct gate_address *address, const char *nic,
                         const char **found, uint8_t *prefix)
{
    for (const struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
        if (*nic != '\0' && strcmp(nic, one->ifa_name) != 0)
            continue;
        if (!same_network(one->ifa_addr, one->ifa_netmask, address, prefix))
            continue;
        *found = one->ifa_name;
        return true;
    }
    return false;
}

/* Derives a missing nic from the first address's subnet, and missing netmasks from the nic.  A missing
 * interface is not an error, because it may appear later. */
static struct hf_error *complete(struct vip_options *options)
{
    struct vip_config *vip = &options->vip;
    struct ifaddrs *all = NULL;

    if (getifaddrs(&all) != 0)
        return hf_error_errno(errno, "cannot list the network interfaces");
    for (unsigned i = 0; i < vip->address_count; i++) {
        struct vip_address *address = vip_options_address(options, i);
        const char *nic;
        uint8_t prefix;
        bool found = find_network(all, &address->address, vip->interface, &nic, &prefix);

        if (!found && vip->interface[0] == '\0')
            guard_copy(vip->interface, sizeof(vip->interface), VIP_ANY_INTERFACE);
        if (found && vip->interface[0] == '\0')
            guard_copy(vip->interface, sizeof(vip->interface), nic);
        if (found && !options->prefix_given[i])
            address->prefix = prefix;
    }
    freeifaddrs(all);
    return NULL;
}

/* Parses and completes the parameters.  On failure, *code is the OCF exit code. */
static struct hf_error *read_options(const struct command *command, struct vip_options *options, int *code)
{
    struct hf_error *error = vip_options_parse(command->id, command->words, command->count, options);

    *code = OCF_ERR_CONFIGURED;
    if (error != NULL)
        return error;
    *code = OCF_ERR_GENERIC;
    return complete(options);
}

/* --- commands --- */

/* Repeats the order if the guard restarts before it answers.  Every order names a state, so that is safe. */
static struct hf_error *deliver(const struct command *command, const struct guard_frame *frame,
                                char **refusal)
{
    int64_t until = hf_monotonic_ms() + command->timeout_ms;

    for (int left = command->timeout_ms;;) {
        struct guard_agent *agent = NULL;
        struct hf_error *error = guard_agent_open(command->socket, command->id, left, &agent);

        if (error != NULL)
            return error;
        error = guard_agent_order(agent, frame, left, refusal);
        guard_agent_close(agent);
        left = (int)(until - hf_monotonic_ms()) - RETRY_MS;
        if (error == NULL || hf_error_kind(error) != HF_FAILED || left <= 0)
            return error;
        hf_error_free(error);
        hf_sleep_ms(RETRY_MS);
    }
}

static int give_order(const struct command *command, struct guard_frame *frame)
{
    char *refusal HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = deliver(command, frame, &refusal);

    if (error != NULL)
        return complain(OCF_ERR_GENERIC, error);
    if (refusal == NULL)
        return OCF_SUCCESS;
    hf_print_message("%s\n", refusal);
    return OCF_ERR_GENERIC;
}

/* Hooks get half of the time, and the guard the rest. */
static struct hooks_client hooks_of(const struct command *command)
{
    return (struct hooks_client){
        .id = command->id, .guard_socket = command->socket, .timeout_ms = command->timeout_ms / 2};
}

static int run_start(const struct command *command)
{
    struct vip_options options;
    int code;
    struct hf_error *error = read_options(command, &options, &code);
    const struct hooks_client hooks = hooks_of(command);

    if (error == NULL)
        error = hooks_client_configure(&hooks, command->words, command->count);
    if (error != NULL)
        return complain(code, error);
    return give_order(command, &(struct guard_frame){.type = GUARD_VIP_START, .vip = options.vip});
}

static int give_named(const struct command *command, enum guard_frame_type type)
{
    struct guard_frame frame = {.type = type};

    guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), command->id);
    if (command->successor != NULL)
        guard_copy(frame.vip_order.node, sizeof(frame.vip_order.node), command->successor);
    /* The guard times out first, so that it can report the reason. */
    if (type == GUARD_VIP_PROMOTE)
        frame.vip_order.wait_ms = (uint32_t)(command->timeout_ms - command->timeout_ms / 10);
    return give_order(command, &frame);
}

static int run_stop(const struct command *command)
{
    const struct hooks_client hooks = hooks_of(command);
    int code = give_named(command, GUARD_VIP_STOP);

    /* A failed stop would get the node fenced, and a slow hook is no reason for that. */
    if (code == OCF_SUCCESS)
        hf_error_free(hooks_client_stopped(&hooks));
    return code;
}

static int run_promote(const struct command *command)
{
    return give_named(command, GUARD_VIP_PROMOTE);
}

/* Skips malformed words and unknown VIPs.  Uses half of the timeout, so that the other VIPs cannot make the
 * first demotion fail. */
static struct hf_error *demote_others(const struct command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms / 2, &agent);

    for (int i = 0; i < command->count && error == NULL; i++) {
        struct guard_frame frame = {.type = GUARD_VIP_DEMOTE};
        char *node = command->words[i], *id = strsep(&node, "=");

        if (node == NULL || strlen(id) > VIP_ID_MAX || !guard_name_ok(id) || !guard_name_ok(node)) {
            hf_print_message("%s: expected ID=NODE\n", id);
            continue;
        }
        guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), id);
        guard_copy(frame.vip_order.node, sizeof(frame.vip_order.node), node);
        error = guard_agent_post(agent, &frame);
    }
    if (error == NULL)
        error = guard_agent_post(agent, NULL);
    guard_agent_close(agent);
    return error;
}

/* The exit code is the first VIP's. */
static int run_demote(const struct command *command)
{
    int code = give_named(command, GUARD_VIP_DEMOTE);
    struct hf_error *error = code == OCF_SUCCESS && command->count > 0 ? demote_others(command) : NULL;

    return error != NULL ? complain(code, error) : code;
}

static int run_track(const struct command *command)
{
    struct guard_frame frame = {.type = GUARD_VIP_TRACK};

    if (command->count != 2 ||
        (strcmp(command->words[1], "up") != 0 && strcmp(command->words[1], "down") != 0)) {
        fputs(usage_text, stderr);
        return OCF_ERR_ARGS;
    }
    guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), command->id);
    guard_copy(frame.vip_order.track, sizeof(frame.vip_order.track), command->words[0]);
    frame.vip_order.up = strcmp(command->words[1], "up") == 0;
    return give_order(command, &frame);
}

/* Prints the entries that the monitor action runs, as "NUMBER LINE".  check: also fails for a command of the
 * watcher that this machine cannot run. */
static struct hf_error *list_tracked(const char *script, bool check)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(script);
    struct hf_error *error = NULL;
    char *rest = text;

    for (unsigned number = 1; error == NULL && track_has_next(&rest); number++) {
        struct track_entry entry;

        error = track_parse_next(&rest, &entry);
        if (error == NULL && entry.kind == TRACK_BY_MONITOR && !check)
            printf("%u %s\n", number, entry.subject);
        if (error == NULL && entry.kind == TRACK_COMMAND && check)
            error = tracked_check(&entry);
    }
    return error;
}

/* The id and the script come from the agent's environment.  On the watcher's command line they would be found
 * by a tracked command such as "pgrep -f nginx". */
static int run_watch(const struct command *command)
{
    const char *verb = command->count == 1 ? command->words[0] : "";
    const char *script = getenv("OCF_RESKEY_track_script"), *instance = getenv("OCF_RESOURCE_INSTANCE");
    HF_CLEANUP(hf_freep)
    char *id = instance == NULL ? hf_strdup("vip") : hf_strndup(instance, strcspn(instance, ":"));
    const struct watch_order order = {.socket = command->socket,
                                      .id = id,
                                      .script = script == NULL || strcmp(verb, "stop") == 0 ? "" : script,
                                      .starting = strcmp(verb, "start") == 0,
                                      .wait_ms = command->timeout_ms};
    struct hf_error *error;

    if (strcmp(verb, "list") == 0 || strcmp(verb, "check") == 0)
        error = list_tracked(order.script, strcmp(verb, "check") == 0);
    else if (order.starting || strcmp(verb, "keep") == 0 || strcmp(verb, "stop") == 0)
        error = watch_ensure(&order);
    else
        error = hf_error_new(HF_USAGE, "expected start, keep, stop, list or check, found '%s'", verb);
    return error == NULL ? OCF_SUCCESS : complain(OCF_ERR_GENERIC, hf_error_wrap(error, "track_script"));
}

static int run_bgp(const struct command *command)
{
    const char *verb = command->count == 1 ? command->words[0] : "";
    struct hf_error *error;

    if (strcmp(verb, "start") != 0 && strcmp(verb, "keep") != 0)
        return complain(OCF_ERR_ARGS, hf_error_new(HF_USAGE, "expected start or keep, found '%s'", verb));
    error = bgp_watch_ensure(command->socket);
    if (error == NULL && strcmp(verb, "start") == 0)
        error = bgp_watch_report(command->socket, command->id);
    return error == NULL ? OCF_SUCCESS : complain(OCF_ERR_GENERIC, error);
}

static int run_bgp_watch(const struct command *command)
{
    struct hf_error *error;

    hf_log_open("holdfast-vip", false, false);
    error = bgp_watch_run(command->socket);
    hf_log_close();
    return error == NULL ? OCF_SUCCESS : complain(OCF_ERR_GENERIC, error);
}

/* A problem with hooks is reported, but the address is served. */
static void monitor_hooks(const struct command *command)
{
    struct hooks_client hooks = hooks_of(command);
    struct hf_error *error;

    if (hooks.timeout_ms > CHECK_MS)
        hooks.timeout_ms = CHECK_MS;
    error = hooks_client_monitored(&hooks);
    if (error != NULL)
        complain(OCF_SUCCESS, error);
}

static int run_monitor(const struct command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms, &agent);
    const struct vip_state *state;
    int code = OCF_NOT_RUNNING;

    if (error != NULL)
        return complain(OCF_ERR_GENERIC, error);
    state = guard_agent_vip(agent, command->id);
    if (state != NULL) {
        bool master = state->state == VRRP_MASTER;

        printf("%s %u %d %s\n", vip_state_name(state->state), state->priority,
               state->poor || state->state == VRRP_FAULT ? POOR_WEIGHT : state->track_weight, state->reason);
        fflush(stdout);
        monitor_hooks(command);
        if (state->fault[0] != '\0')
            hf_print_message("%s\n", state->fault);
        code = !master                                                    ? OCF_SUCCESS
               : guard_agent_address_fault(agent, command->id)[0] != '\0' ? OCF_FAILED_PROMOTED
                                                                          : OCF_RUNNING_PROMOTED;
    }
    guard_agent_close(agent);
    return code;
}

static int run_role(const struct command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms, &agent);
    const struct vip_state *state;

    if (error != NULL)
        return complain(OCF_ERR_GENERIC, error);
    state = guard_agent_vip(agent, command->id);
    if (state != NULL && state->state == VRRP_MASTER)
        puts("owner");
    else
        puts(state != NULL && state->has_right ? "entitled" : "backup");
    guard_agent_close(agent);
    return OCF_SUCCESS;
}

/* Fails if another VIP on the interface has the same VRID. */
static int check_vrid(const struct command *command, const struct vip_config *vip)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error HF_CLEANUP(hf_error_freep) =
        guard_agent_open(command->socket, NULL, CHECK_MS, &agent);
    const struct vip_state *others;
    size_t count;
    int code = OCF_SUCCESS;

    if (error != NULL)
        return OCF_SUCCESS; /* the guard, once it runs, refuses it too */
    others = guard_agent_vips(agent, &count);
    for (size_t i = 0; i < count; i++) {
        if (others[i].vrid != vip->vrid || strcmp(others[i].interface, vip->interface) != 0 ||
            strcmp(others[i].id, vip->id) == 0)
            continue;
        fprintf(stderr, "vrid: %u is already used by VIP %s on %s; hint: change or omit vrid\n", vip->vrid,
                others[i].id, vip->interface);
        code = OCF_ERR_CONFIGURED;
    }
    guard_agent_close(agent);
    return code;
}

/* Checks for errors that apply to every node. */
static int run_check(const struct command *command)
{
    struct vip_options options;
    int code;
    struct hf_error *error = read_options(command, &options, &code);

    if (error != NULL)
        return complain(code, error);
    return options.vip.vrid == 0 || options.vip.advert_interface[0] != '\0'
               ? OCF_SUCCESS
               : check_vrid(command, &options.vip);
}

/* Also checks the current state of this node. */
static int run_validate(const struct command *command)
{
    int code = run_check(command);
    struct vip_options options;
    struct hf_error *error = NULL;

    if (code != OCF_SUCCESS)
        return code;
    error = read_options(command, &options, &code);
    if (error == NULL && strcmp(options.vip.interface, VIP_ANY_INTERFACE) == 0)
        error = hf_error_new(
            HF_REFUSED,
            "nic: no network interface here has an address in the network of the first VIP address\n"
            "hint: set nic");
    else if (error == NULL && if_nametoindex(options.vip.interface) == 0)
        error = hf_error_new(HF_REFUSED, "nic: there is no network interface %s here", options.vip.interface);
    else if (error == NULL && if_nametoindex(vip_advert_interface(&options.vip)) == 0)
        error = hf_error_new(HF_REFUSED, "advert_nic: there is no network interface %s here",
                             options.vip.advert_interface);
    if (error == NULL)
        error = hooks_check_users(command->words, command->count);
    return error != NULL ? complain(OCF_ERR_INSTALLED, error) : OCF_SUCCESS;
}

static int run_status(const struct command *command)
{
    struct guard_status status;
    char *text HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = guard_ask(command->socket, command->timeout_ms, &status);

    if (error != NULL)
        return complain(OCF_ERR_GENERIC, error);
    text = guard_report(&status, command->json);
    fputs(text, stdout);
    guard_status_clear(&status);
    return OCF_SUCCESS;
}

static const struct {
    const char *name;
    int (*run)(const struct command *command);
    bool id;
} commands[] = {
    {"start", run_start, true},       {"stop", run_stop, true},       {"promote", run_promote, true},
    {"demote", run_demote, true},     {"monitor", run_monitor, true}, {"track", run_track, true},
    {"validate", run_validate, true}, {"status", run_status, false},  {"check", run_check, true},
    {"watch", run_watch, false},      {"bgp", run_bgp, true},         {"bgp-watch", run_bgp_watch, false},
    {"role", run_role, true},
};

static int misuse(void)
{
    fputs(usage_text, stderr);
    return OCF_ERR_ARGS;
}

/* Runs the command with NAME=VALUE in place of each NAME. */
static int run_from_environment(int (*run)(const struct command *), struct command *command)
{
    int code;

    for (int i = 0; i < command->count; i++) {
        HF_CLEANUP(hf_freep) char *variable = hf_asprintf("OCF_RESKEY_%s", command->words[i]);
        const char *value = getenv(variable);

        command->words[i] = hf_asprintf("%s=%s", command->words[i], value != NULL ? value : "");
    }
    code = run(command);
    for (int i = 0; i < command->count; i++)
        free(command->words[i]);
    return code;
}

static int dispatch(int argc, char **argv)
{
    bool environment = false;
    struct command command = {0};
    const char *timeout = "5";
    int64_t timeout_ms;
    const struct hf_option known[] = {
        {.name = "socket", .text = &command.socket},
        {.name = "timeout", .letter = 't', .text = &timeout},
        {.name = "successor", .text = &command.successor},
        {.name = "json", .flag = &command.json},
        {.name = "environment", .flag = &environment},
    };
    const struct hf_program program = {.name = "holdfast-vip",
                                       .usage = usage_text,
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known),
                                       .words = HF_WORDS_AMONG};
    int code = hf_program_options(&program, argc, argv);

    if (code >= 0)
        return code == 0 ? OCF_SUCCESS : OCF_ERR_ARGS;
    if (command.successor != NULL && command.successor[0] == '\0')
        command.successor = NULL;
    if (hf_duration_ms(timeout, HF_BARE_SECONDS, &timeout_ms) && timeout_ms <= INT32_MAX)
        command.timeout_ms = (int)timeout_ms;
    else if (strtod(timeout, NULL) > 0 && strtod(timeout, NULL) <= INT32_MAX / 1000.0)
        command.timeout_ms = (int)(strtod(timeout, NULL) * 1000); /* version 0.2.0 accepted "5seconds" */
    if (optind == argc || command.timeout_ms <= 0)
        return misuse();
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++) {
        if (strcmp(commands[i].name, argv[optind]) != 0)
            continue;
        if (commands[i].id && optind + 1 >= argc)
            return misuse();
        command.id = commands[i].id ? argv[optind + 1] : NULL;
        command.words = argv + optind + 1 + commands[i].id;
        command.count = argc - optind - 1 - commands[i].id;
        return environment ? run_from_environment(commands[i].run, &command) : commands[i].run(&command);
    }
    return misuse();
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **words = hf_secret_take_words(argc, argv);

    return dispatch(argc, words);
}
