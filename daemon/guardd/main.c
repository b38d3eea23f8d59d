/* main.c - holdfast-guard's command line, logging and real-time setup.
 *
 * Neither a full disk nor a stuck syslog may delay a lease.  The guard's memory is therefore locked, and a
 * separate thread writes the log.  After startup, the guard resolves no names and starts no processes.  It
 * opens only the orders and networks files under /run, and /proc/sys when it creates a macvlan. */
#include <errno.h>
#include <limits.h>
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <syslog.h>
#include <unistd.h>

#include "daemon/guardd/guardd.h"
#include "daemon/guardd/log_thread.h"
#include "daemon/guardd/settings.h"
#include "proto/guard/report.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/socket.h"

#define NAME "holdfast-guard"

#define LOG_STACK_BYTES 262144 /* qb_log formats a line of at most 4 KiB */
#define LOG_FLUSH_MS 100 /* a stuck syslog must not hold up a restart */

/* Locks the memory and selects real-time scheduling.  A failure is only logged. */
static void become_real_time(const struct guard_config *config)
{
    const struct sched_param parameters = {.sched_priority = (int)config->priority};
    const struct rlimit unlimited = {RLIM_INFINITY, RLIM_INFINITY};

    mallopt(M_TRIM_THRESHOLD, -1);
    mallopt(M_MMAP_MAX, 0);
    setrlimit(RLIMIT_MEMLOCK, &unlimited);
    if (mlockall(MCL_CURRENT | MCL_FUTURE) != 0)
        hf_warn("cannot lock the guard's memory (%s): a slow disk may delay it", strerror(errno));
    if (config->priority > 0 && sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &parameters) != 0)
        hf_warn("cannot set real-time priority %u (%s): a busy machine may lose its locks", config->priority,
                strerror(errno));
}

static int serve(struct guardd *guardd)
{
    struct hf_error *error;

    hf_make_folder_of(guardd->config.socket);
    error = guardd_open(guardd);
    if (error != NULL) {
        guardd_close(guardd);
        return hf_daemon_fail(NAME, error);
    }
    become_real_time(&guardd->config);
    hf_notice("guarding node %s of cluster %s", guardd->config.node, guardd->config.cluster);
    guardd_run(guardd);
    guardd_close(guardd);
    hf_notice("ended");
    return 0;
}

/* --- the command line --- */

struct options {
    const char *config;
    const char *socket;
    bool check, status, json, clear, foreground, verbose;
};

static const char usage_text[] =
    "usage: holdfast-guard [--config FILE] [--foreground] [--verbose]\n"
    "       holdfast-guard --check [--config FILE]      check the configuration and exit\n"
    "       holdfast-guard --status [--json] [--socket PATH]\n"
    "       holdfast-guard --clear                      open all gates that a stopped guard left closed\n"
    "       holdfast-guard --version\n"
    "Example: holdfast-guard --status\n";

/* The exit code to end with, or -1 to go on. */
static int parse_options(int argc, char **argv, struct options *options)
{
    const struct hf_option known[] = {
        {.name = "config", .letter = 'c', .text = &options->config},
        {.name = "socket", .text = &options->socket},
        {.name = "check", .letter = 't', .flag = &options->check},
        {.name = "status", .letter = 's', .flag = &options->status},
        {.name = "json", .flag = &options->json},
        {.name = "clear", .flag = &options->clear},
        {.name = "foreground", .letter = 'f', .flag = &options->foreground},
        {.name = "verbose", .letter = 'v', .flag = &options->verbose},
    };
    const struct hf_program program = {
        .name = NAME, .usage = usage_text, .options = known, .option_count = HF_ARRAY_LENGTH(known)};

    return hf_program_options(&program, argc, argv);
}

static int print_status(const struct options *options)
{
    struct guard_status status;
    char *text HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = guard_ask(options->socket, 2000, &status);

    if (error != NULL)
        return hf_program_fail(NAME, error);
    text = guard_report(&status, options->json);
    fputs(text, stdout);
    guard_status_clear(&status);
    return 0;
}

/* Thread stacks are locked in memory in full, and the default size is 8 MB. */
static void keep_stacks_small(void)
{
    pthread_attr_t attributes;

    pthread_attr_init(&attributes);
    if (pthread_attr_setstacksize(&attributes, LOG_STACK_BYTES) != 0 ||
        pthread_setattr_default_np(&attributes) != 0)
        hf_warn("the guard's threads use the default stack size");
    pthread_attr_destroy(&attributes);
}

static void write_syslog(int priority, const char *line)
{
    syslog(priority, "%s", line);
}

/* The logging thread has no real-time priority and must not receive signals. */
static void open_log(const struct options *options)
{
    guardd_block_signals();
    hf_daemon_begin(NAME, options->foreground, options->verbose);
    keep_stacks_small();
    if (options->foreground)
        return;
    if (log_thread_start(write_syslog, options->verbose))
        openlog(NAME, LOG_PID, LOG_DAEMON);
    else
        hf_warn("log lines are written by the guard itself: a stuck syslog may delay it");
}

/* Re-executes the program by its path, which keeps its name in ps and picks up an upgraded binary. */
static int begin_again(char **argv)
{
    static const char gone[] = " (deleted)";
    char path[PATH_MAX] = "";
    ssize_t length = readlink("/proc/self/exe", path, sizeof(path) - 1);
    size_t tail = sizeof(gone) - 1;

    if (length > (ssize_t)tail && strcmp(path + length - tail, gone) == 0)
        path[length - (ssize_t)tail] = '\0';
    execv(path, argv);
    return HF_FAILED; /* the service manager restarts it */
}

static struct hf_error *clear(struct guardd *guardd)
{
    struct hf_error *error = guard_config_read(guardd->config_path, &guardd->config);

    return error != NULL ? error : clear_all(&guardd->config);
}

static int run(struct guardd *guardd, const struct options *options)
{
    struct hf_error *ignored HF_CLEANUP(hf_error_freep) = NULL;
    struct hf_error *error;
    int code;

    hf_keepalive_init(&guardd->keepalive);
    error = settings_load(guardd->config_path, &guardd->config, &ignored);
    guardd_keep_reset(guardd);
    if (error != NULL)
        return hf_program_fail(NAME, error);
    open_log(options);
    if (ignored != NULL)
        hf_error_log("the previous settings stay in use: %s", hf_error_text(ignored));
    code = serve(guardd);
    log_thread_stop(LOG_FLUSH_MS);
    hf_log_close();
    return code;
}

int main(int argc, char **argv)
{
    struct options options = {.config = GUARD_CONFIG};
    struct guardd guardd = {.signals = -1};
    int code = parse_options(argc, argv, &options);

    if (code >= 0)
        return code;
    if (options.status)
        return print_status(&options);
    guardd.config_path = options.config;
    guard_config_init(&guardd.config);
    if (options.check)
        code = hf_program_fail(NAME, settings_check(options.config, &guardd.config));
    else if (options.clear)
        code = hf_program_fail(NAME, clear(&guardd));
    else
        code = run(&guardd, &options);
    guard_config_free(&guardd.config);
    return guardd.again ? begin_again(argv) : code;
}
