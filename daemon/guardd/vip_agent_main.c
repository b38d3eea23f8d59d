/* vip_agent_main.c - the resource agent ocf:holdfast:VIP (OCF 1.1, promotable).
 *
 * The agent only passes orders to the guard.  Unpromoted means that the guard is BACKUP, and promoted that it
 * is MASTER.  Between two actions, the guards move the addresses among themselves, and the cluster follows.
 *
 * A cluster with 1,000 VIPs runs the agent 10,000 times to start them, so an ordinary action starts no other
 * process.  A VIP with tracked commands, checks or attributes, or with BGP, also runs
 * agents/vip-tracking.sh. */
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/guardd/vip_commands.h"
#include "daemon/guardd/vip_meta_data.h"
#include "daemon/guardd/vip_score.h"
#include "lib/duration.h"
#include "lib/file.h"
#include "lib/print.h"
#include "proto/guard/vip_parameters.h"

#define BLANKS " \t\n"

enum { DEFAULT_TIMEOUT_S = 20, MARGIN_S = 2, REFUSAL_MAX = 1024 * 1024 };

struct agent {
    const char *action;
    const char *instance; /* with the number of a clone's instance */
    char *id;
    int timeout_ms;
    const char *rundir;
    char *refused;  /* the file that says why the last change was not made, and then has its parameters */
    char *no_reset; /* while this file exists, holdfast-tickle ignores the VIP */
    struct vip_outcome outcome;
};

struct words {
    char **items;
    size_t count, capacity;
};

/* --- the environment --- */

static const char *variable_or(const char *name, const char *by_default)
{
    const char *value = getenv(name);

    return value == NULL || value[0] == '\0' ? by_default : value;
}

/* Returns "" if the parameter is not set. */
static const char *parameter(const char *name)
{
    HF_CLEANUP(hf_freep) char *variable = hf_asprintf("OCF_RESKEY_%s", name);

    return variable_or(variable, "");
}

static bool is_set(const char *name)
{
    return parameter(name)[0] != '\0';
}

static bool is_true(const char *name, bool by_default)
{
    static const char *const words[] = {"true", "yes", "on", "1", "y"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strcasecmp(parameter(name), words[i]) == 0)
            return true;
    return !is_set(name) && by_default;
}

static bool uses_bgp(void)
{
    return strcmp(parameter("announce"), "bgp") == 0 || strcmp(parameter("announce"), "anycast") == 0;
}

static bool needs_tracking(void)
{
    return is_set("track_script") || is_set("track_check") || is_set("track_attribute") || uses_bgp();
}

static bool is_probe(const struct agent *agent)
{
    return strcmp(agent->action, "monitor") == 0 &&
           (!is_set("CRM_meta_interval") || strcmp(parameter("CRM_meta_interval"), "0") == 0);
}

/* The guard gives up before the cluster does, so that the result has a reason. */
static int guard_timeout_ms(void)
{
    int64_t ms, seconds = DEFAULT_TIMEOUT_S;

    if (hf_duration_ms(parameter("CRM_meta_timeout"), HF_BARE_MS, &ms) && ms <= INT32_MAX)
        seconds = ms / 1000;
    return seconds > MARGIN_S ? (int)(seconds - MARGIN_S) * 1000 : 1000;
}

static void words_add(struct words *words, char *word)
{
    hf_grow(&words->items, &words->capacity, words->count + 1, sizeof(*words->items));
    words->items[words->count++] = word;
}

static void words_free(struct words *words)
{
    for (size_t i = 0; i < words->count; i++)
        free(words->items[i]);
    free(words->items);
}

static struct words words_split(const char *text)
{
    struct words words = {0};

    for (text += strspn(text, BLANKS); *text != '\0'; text += strspn(text, BLANKS)) {
        words_add(&words, hf_strndup(text, strcspn(text, BLANKS)));
        text += strcspn(text, BLANKS);
    }
    return words;
}

/* Returns the next owner if the cluster names one (meta notify=true), or NULL.  The caller frees it. */
static char *successor(void)
{
    HF_CLEANUP(words_free) struct words nodes = words_split(parameter("CRM_meta_notify_promote_uname"));
    struct utsname machine = {0};

    uname(&machine);
    if (nodes.count != 1 ||
        strcmp(nodes.items[0], variable_or("OCF_RESKEY_CRM_meta_on_node", machine.nodename)) == 0)
        return NULL;
    return hf_strdup(nodes.items[0]);
}

/* --- files under /run --- */

static bool run_file_exists(const struct agent *agent, const char *name, const char *suffix)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s%s", agent->rundir, name, suffix);

    return access(path, F_OK) == 0;
}

static bool guard_ever_ran(const struct agent *agent)
{
    return run_file_exists(agent, "guard.sock", "") || run_file_exists(agent, "guard.orders", "");
}

static void write_file(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
    int number = fd < 0 ? errno : hf_write_all(fd, text, strlen(text));

    if (number != 0)
        hf_print_message("cannot write %s: %s\n", path, strerror(number));
    if (fd >= 0)
        close(fd);
}

/* The clients of an anycast address may be connected to any node. */
static void apply_reset_clients(const struct agent *agent)
{
    if (is_true("reset_clients", true) && strcmp(parameter("announce"), "anycast") != 0)
        unlink(agent->no_reset);
    else if (access(agent->no_reset, F_OK) != 0)
        write_file(agent->no_reset, "");
}

/* --- the guard, and tracking --- */

static void exit_reason(const char *text)
{
    hf_print_message("ocf-exit-reason:%s\n", text);
}

/* Runs the command, and leaves its message in agent->outcome. */
static int ask_quietly(struct agent *agent, int (*run)(const struct vip_command *),
                       struct vip_command command)
{
    hf_freep(&agent->outcome.message);
    command.id = agent->id;
    command.timeout_ms = agent->timeout_ms;
    command.outcome = &agent->outcome;
    return run(&command);
}

static int ask(struct agent *agent, int (*run)(const struct vip_command *), struct vip_command command)
{
    int code = ask_quietly(agent, run, command);

    if (agent->outcome.message != NULL)
        exit_reason(agent->outcome.message);
    return code;
}

static int ask_with_parameters(struct agent *agent, int (*run)(const struct vip_command *))
{
    HF_CLEANUP(words_free) struct words words = {0};

    for (size_t i = 0; i < vip_parameter_count; i++)
        if (is_set(vip_parameters[i].name))
            words_add(&words,
                      hf_asprintf("%s=%s", vip_parameters[i].name, parameter(vip_parameters[i].name)));
    return ask(agent, run, (struct vip_command){.words = words.items, .count = (int)words.count});
}

/* Runs vip-tracking.sh if the VIP needs it, or still has a watcher from its previous parameters. */
static int track(const struct agent *agent, const char *phase)
{
    HF_CLEANUP(hf_freep) char *library = NULL, *script = NULL;
    int status = 0, number;
    pid_t pid;

    if (!needs_tracking() && !run_file_exists(agent, "watch-", agent->id))
        return OCF_SUCCESS;
    library = hf_asprintf("%s/lib/holdfast", variable_or("OCF_ROOT", HF_OCF_ROOT));
    script = hf_asprintf("%s/vip-tracking.sh", variable_or("HOLDFAST_AGENT_LIB", library));
    number = posix_spawn(&pid, "/bin/sh", NULL, NULL, (char *[]){(char *)"sh", script, (char *)phase, NULL},
                         environ);
    if (number != 0) {
        hf_print_message("ocf-exit-reason:cannot run %s: %s\n", script, strerror(number));
        return OCF_ERR_GENERIC;
    }
    TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
    return WIFEXITED(status) ? WEXITSTATUS(status) : OCF_ERR_GENERIC;
}

/* --- actions --- */

static int check_parameters(struct agent *agent, int (*check)(const struct vip_command *))
{
    if (!is_true("use_vmac", false) || is_set("vrid"))
        return ask_with_parameters(agent, check);
    agent->outcome.message = hf_strdup("use_vmac: requires vrid, from which the MAC address is derived");
    exit_reason(agent->outcome.message);
    return OCF_ERR_CONFIGURED;
}

static int action_validate(struct agent *agent)
{
    int code = check_parameters(agent, vip_validate);

    if (code != OCF_SUCCESS || (!is_set("track_script") && !is_set("track_check")))
        return code;
    return track(agent, "check");
}

/* A missing interface is no error here, because it may appear later. */
static int configure(struct agent *agent)
{
    int code = check_parameters(agent, vip_check);

    if (code == OCF_SUCCESS)
        code = ask_with_parameters(agent, vip_start);
    if (code != OCF_SUCCESS)
        return code;
    unlink(agent->refused);
    apply_reset_clients(agent);
    return OCF_SUCCESS;
}

static int action_start(struct agent *agent)
{
    int code = configure(agent);

    if (code == OCF_SUCCESS)
        code = track(agent, "start");
    if (code != OCF_SUCCESS)
        return code;
    /* The first hook waits for this monitor, which says that the tracked items have been checked.  Without
     * their weights in its first score, the node could also take the address from a better node. */
    if (needs_tracking() || is_set("track_interface"))
        ask_quietly(agent, vip_monitor, (struct vip_command){0});
    vip_score_set(agent->instance, agent->outcome.weight, agent->timeout_ms);
    return OCF_SUCCESS;
}

/* Returns a line for each parameter.  The caller frees the result. */
static char *list_parameters(void)
{
    struct hf_buf list = {0};

    for (size_t i = 0; i < vip_parameter_count; i++)
        hf_buf_printf(&list, "%s=%s\n", vip_parameters[i].name, parameter(vip_parameters[i].name));
    return hf_buf_take(&list);
}

/* A refused change leaves the VIP as it is. */
static int action_reload(struct agent *agent)
{
    if (configure(agent) == OCF_SUCCESS) {
        track(agent, "reload");
    } else {
        HF_CLEANUP(hf_freep)
        char *wanted = list_parameters(), *text = hf_asprintf("%s\n%s", agent->outcome.message, wanted);

        write_file(agent->refused, text);
    }
    return OCF_SUCCESS;
}

/* The cause may have passed, as when another VIP has given the address up.  A late monitor has the old
 * parameters, and must not take them for the change. */
static void retry_reload(struct agent *agent)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf refusal = {0};
    HF_CLEANUP(hf_freep) char *wanted = NULL;

    hf_read_file(agent->refused, REFUSAL_MAX, &refusal);
    if (refusal.length == 0 || is_probe(agent))
        return;
    wanted = list_parameters();
    if (strstr(hf_buf_text(&refusal), wanted) != NULL)
        action_reload(agent);
}

/* If no guard has run since the boot, nothing is left.  Otherwise only the guard can confirm that. */
static int action_stop(struct agent *agent)
{
    HF_CLEANUP(hf_freep) char *next = successor();
    int code;

    vip_score_delete(agent->instance, agent->timeout_ms);
    track(agent, "stop");
    unlink(agent->refused);
    if (!guard_ever_ran(agent))
        return OCF_SUCCESS;
    code = ask(agent, vip_stop, (struct vip_command){.successor = next});
    if (code == OCF_SUCCESS)
        unlink(agent->no_reset);
    return code;
}

static int action_promote(struct agent *agent)
{
    return ask(agent, vip_promote, (struct vip_command){0});
}

/* If many VIPs leave this node, the cluster names the others as ID=NODE. */
static int action_demote(struct agent *agent)
{
    HF_CLEANUP(words_free) struct words others = words_split(parameter("CRM_meta_demote_also"));
    HF_CLEANUP(hf_freep) char *next = successor();

    return ask(agent, vip_demote,
               (struct vip_command){.successor = next, .words = others.items, .count = (int)others.count});
}

static int monitor_state(struct agent *agent)
{
    int code;

    if (!is_probe(agent))
        track(agent, "monitor");
    code = ask(agent, vip_monitor, (struct vip_command){0});
    if (agent->outcome.message == NULL || is_set("nic") || code == OCF_NOT_RUNNING || is_probe(agent))
        return code;
    /* The interface was found by its addresses, and another interface may have them by now. */
    ask_with_parameters(agent, vip_find_interface);
    return ask(agent, vip_monitor, (struct vip_command){0});
}

/* A fault does not fail the monitor.  It is reported, and lowers the score. */
static int action_monitor(struct agent *agent)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf refusal = {0};
    int code = is_probe(agent) && !guard_ever_ran(agent) ? OCF_NOT_RUNNING : monitor_state(agent);

    if (code != OCF_SUCCESS && code != OCF_RUNNING_PROMOTED)
        return code;
    vip_score_set(agent->instance, agent->outcome.weight, agent->timeout_ms);
    retry_reload(agent);
    hf_read_file(agent->refused, REFUSAL_MAX, &refusal);
    if (refusal.length == 0) {
        apply_reset_clients(agent); /* An earlier version of the agent may have started the VIP. */
        return code;
    }
    hf_print_message("ocf-exit-reason:the old parameters stay in effect: %.*s\n",
                     (int)strcspn(hf_buf_text(&refusal), "\n"), hf_buf_text(&refusal));
    return code == OCF_SUCCESS ? OCF_DEGRADED : OCF_DEGRADED_PROMOTED;
}

static int action_notify(struct agent *agent)
{
    return OCF_SUCCESS;
}

static int action_meta_data(struct agent *agent)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    vip_meta_data(&xml);
    return hf_write_all(STDOUT_FILENO, xml.data, xml.length) == 0 ? OCF_SUCCESS : OCF_ERR_GENERIC;
}

static int action_usage(struct agent *agent)
{
    fputs("usage: VIP start|stop|promote|demote|monitor|notify|reload-agent|validate-all|meta-data\n",
          stderr);
    return OCF_SUCCESS;
}

static const struct {
    const char *name;
    int (*run)(struct agent *agent);
} actions[] = {
    {"start", action_start},         {"stop", action_stop},
    {"promote", action_promote},     {"demote", action_demote},
    {"monitor", action_monitor},     {"status", action_monitor},
    {"reload-agent", action_reload}, {"validate-all", action_validate},
    {"notify", action_notify},       {"meta-data", action_meta_data},
    {"usage", action_usage},         {"help", action_usage},
};

static int run_action(struct agent *agent)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        if (strcmp(actions[i].name, agent->action) == 0)
            return actions[i].run(agent);
    action_usage(agent);
    return OCF_ERR_UNIMPLEMENTED;
}

int main(int argc, char **argv)
{
    struct agent agent = {.action = argc > 1 ? argv[1] : "",
                          .instance = variable_or("OCF_RESOURCE_INSTANCE", "vip"),
                          .timeout_ms = guard_timeout_ms(),
                          .rundir = variable_or("HOLDFAST_RUNDIR", HF_RUNDIR)};
    int code;

    /* The number of an anonymous clone's instance differs between the nodes. */
    agent.id = hf_strndup(agent.instance, strcspn(agent.instance, ":"));
    agent.refused = hf_asprintf("%s/refused-%s", agent.rundir, agent.id);
    agent.no_reset = hf_asprintf("%s/no-reset-%s", agent.rundir, agent.id);
    code = run_action(&agent);
    free(agent.id);
    free(agent.refused);
    free(agent.no_reset);
    free(agent.outcome.message);
    return code;
}
