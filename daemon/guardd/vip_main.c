/* vip_main.c - holdfast-vip, the local guard's client for the agent ocf:holdfast:VIP and for administrators.
 *
 * It uses OCF exit codes.  The first line on standard error gives the reason for a failure. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/duration.h"
#include "proto/guard/agent_client.h"
#include "daemon/guardd/bgp_watch.h"
#include "proto/guard/report.h"
#include "daemon/guardd/tracked.h"
#include "daemon/guardd/vip_commands.h"
#include "daemon/guardd/watch.h"
#include "proto/guard/vip_options.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "proto/checkd/verify.h"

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
    "       watch start|keep|stop|list|check   manage tracked items on behalf of the agent\n"
    "       bgp ID start|keep           run the BGP watcher; start also checks the VIP's sessions now\n"
    "       bgp-watch                   be the BGP watcher\n"
    "       status [--json]             print the guard's full status\n"
    "With --environment, each WORD is a NAME, and its value is that of the variable OCF_RESKEY_NAME.\n"
    "Example: holdfast-vip monitor vip\n";

static int run_track(const struct vip_command *command)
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
    return vip_give_order(command, &frame);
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
    return hf_error_wrap(error, "track_script");
}

/* The id and the script come from the agent's environment.  On the watcher's command line they would be found
 * by a tracked command such as "pgrep -f nginx". */
static int run_watch(const struct vip_command *command)
{
    const char *verb = command->count == 1 ? command->words[0] : "";
    const char *script = getenv("OCF_RESKEY_track_script"), *instance = getenv("OCF_RESOURCE_INSTANCE");
    const char *checks = getenv("OCF_RESKEY_track_check");
    HF_CLEANUP(hf_freep)
    char *id = instance == NULL ? hf_strdup("vip") : hf_strndup(instance, strcspn(instance, ":"));
    const struct watch_order order = {.socket = command->socket,
                                      .id = id,
                                      .script = script == NULL || strcmp(verb, "stop") == 0 ? "" : script,
                                      .checks = checks == NULL || strcmp(verb, "stop") == 0 ? "" : checks,
                                      .starting = strcmp(verb, "start") == 0,
                                      .wait_ms = command->timeout_ms};
    struct hf_error *error;

    if (strcmp(verb, "list") == 0 || strcmp(verb, "check") == 0)
        error = list_tracked(order.script, strcmp(verb, "check") == 0);
    else if (order.starting || strcmp(verb, "keep") == 0 || strcmp(verb, "stop") == 0)
        error = watch_ensure(&order);
    else
        error = hf_error_new(HF_USAGE, "expected start, keep, stop, list or check, found '%s'", verb);
    if (error == NULL && strcmp(verb, "check") == 0)
        error = check_verify_tracked(order.checks);
    return error == NULL ? OCF_SUCCESS : vip_complain(command, OCF_ERR_GENERIC, error);
}

static int run_bgp(const struct vip_command *command)
{
    const char *verb = command->count == 1 ? command->words[0] : "";
    struct hf_error *error;

    if (strcmp(verb, "start") != 0 && strcmp(verb, "keep") != 0)
        return vip_complain(command, OCF_ERR_ARGS,
                            hf_error_new(HF_USAGE, "expected start or keep, found '%s'", verb));
    error = bgp_watch_ensure(command->socket);
    if (error == NULL && strcmp(verb, "start") == 0)
        error = bgp_watch_report(command->socket, command->id);
    return error == NULL ? OCF_SUCCESS : vip_complain(command, OCF_ERR_GENERIC, error);
}

static int run_bgp_watch(const struct vip_command *command)
{
    struct hf_error *error;

    hf_log_open("holdfast-vip", false, false);
    error = bgp_watch_run(command->socket);
    hf_log_close();
    return error == NULL ? OCF_SUCCESS : vip_complain(command, OCF_ERR_GENERIC, error);
}

static int run_role(const struct vip_command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms, &agent);
    const struct vip_state *state;

    if (error != NULL)
        return vip_complain(command, OCF_ERR_GENERIC, error);
    state = guard_agent_vip(agent, command->id);
    if (state != NULL && state->state == VRRP_MASTER)
        puts("owner");
    else
        puts(state != NULL && state->has_right ? "entitled" : "backup");
    guard_agent_close(agent);
    return OCF_SUCCESS;
}

static int run_status(const struct vip_command *command)
{
    struct guard_status status;
    char *text HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = guard_ask(command->socket, command->timeout_ms, &status);

    if (error != NULL)
        return vip_complain(command, OCF_ERR_GENERIC, error);
    text = guard_report(&status, command->json);
    fputs(text, stdout);
    guard_status_clear(&status);
    return OCF_SUCCESS;
}

static const struct {
    const char *name;
    int (*run)(const struct vip_command *command);
    bool id;
} commands[] = {
    {"start", vip_start, true},       {"stop", vip_stop, true},       {"promote", vip_promote, true},
    {"demote", vip_demote, true},     {"monitor", vip_monitor, true}, {"track", run_track, true},
    {"validate", vip_validate, true}, {"status", run_status, false},  {"check", vip_check, true},
    {"watch", run_watch, false},      {"bgp", run_bgp, true},         {"bgp-watch", run_bgp_watch, false},
    {"role", run_role, true},
};

static int misuse(void)
{
    fputs(usage_text, stderr);
    return OCF_ERR_ARGS;
}

/* Runs the command with NAME=VALUE in place of each NAME. */
static int run_from_environment(int (*run)(const struct vip_command *), struct vip_command *command)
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
    struct vip_command command = {0};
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
