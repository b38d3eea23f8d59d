/* launch.c - see launch.h. */
#include "agents/postgres/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/machine.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/tablespaces.h"
#include "lib/buf.h"

#define NOTE_TIMELINE "timeline"

enum { ARGUMENTS_MAX = 32, DEFAULT_SENDERS = 10 };

struct command_line {
    const char *argv[ARGUMENTS_MAX];
    size_t count;
};

static const struct {
    const char *name, *label; /* as a setting, and in the output of pg_controldata */
} limits[] = {
    {"max_connections", "max_connections setting:"},
    {"max_worker_processes", "max_worker_processes setting:"},
    {"max_wal_senders", "max_wal_senders setting:"},
    {"max_prepared_transactions", "max_prepared_xacts setting:"},
    {"max_locks_per_transaction", "max_locks_per_xact setting:"},
};

static void add(struct command_line *line, const char *argument)
{
    line->argv[line->count++] = argument;
}

/* With max_wal_senders=0, commits would not wait for the standby. */
static void launch_keep_replication(const struct instance *pg, struct command_line *line)
{
    if (pg->node_count == 1 || !same(settings_lookup(pg, "max_wal_senders"), "0"))
        return;
    instance_log("ignoring max_wal_senders=0 on %s", pg->node);
    add(line, TEXT(pg, "--max_wal_senders=%d", DEFAULT_SENDERS));
    if (same(settings_lookup(pg, "wal_level"), "minimal"))
        add(line, "--wal_level=replica");
}

/* The server refuses a data directory that others can enter, or that its group can change. */
static void launch_restrict_directory(const struct instance *pg)
{
    const mode_t forbidden = S_IWGRP | S_IRWXO;
    struct stat status;

    if (stat(pg->pgdata, &status) != 0 || (status.st_mode & forbidden) == 0)
        return;
    instance_log("restricting the permissions of %s, because PostgreSQL would not start", pg->pgdata);
    chmod(pg->pgdata, status.st_mode & ~forbidden);
}

/* Does what the distribution's unit would do before a start.  mode is the first argument, or NULL. */
static struct hf_error *launch_prepare(const struct instance *pg, const char *mode, struct command_line *line)
{
    const char *statistics = instance_version(pg) == 14 ? settings_lookup(pg, "stats_temp_directory") : "";
    const char *addresses = settings_lookup(pg, "listen_addresses");
    bool would_hide = server_would_hide(pg, addresses);
    struct hf_error *error = server_stop(pg, SERVER_FAST);

    if (error == NULL)
        error = tablespaces_check(pg);
    /* The server starts even if it can listen in only one address family, and never tries again. */
    if (error == NULL && mode == NULL &&
        (would_hide || strchr(addresses, '*') != NULL || strstr(addresses, "0.0.0.0") != NULL))
        error = machine_check_port(pg);
    if (error == NULL)
        error = files_make_directory(pg, "/run/postgresql", 02775);
    if (error == NULL)
        error = files_make_directory(pg, files_parent(pg, pg->logfile), 0750);
    if (error == NULL && *statistics == '/')
        error = files_make_directory(pg, statistics, 0750);
    if (error != NULL)
        return error;
    launch_restrict_directory(pg);
    unlink(instance_path(pg, "postmaster.pid"));
    add(line, instance_program(pg, "postgres"));
    if (mode != NULL)
        add(line, mode);
    add(line, "-D");
    add(line, pg->pgdata);
    add(line, TEXT(pg, "--data-directory=%s", pg->pgdata));
    add(line, TEXT(pg, "--config-file=%s", pg->config));
    add(line, TEXT(pg, "--port=%s", pg->port));
    if (would_hide)
        add(line, "--listen-addresses=*");
    launch_keep_replication(pg, line);
    return NULL;
}

/* The process looks like a server before it leaves the agent's session, so a stop finds it at any moment. */
static void __attribute__((noreturn))
launch_detach(const struct instance *pg, const struct command_line *line, int log, int report)
{
    pid_t pid;

    instance_become_root();
    if (dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0 ||
        freopen("/dev/null", "r", stdin) == NULL || !hf_child_become(&pg->account) ||
        chdir(pg->pgdata) != 0 || prctl(PR_SET_NAME, "postgres") != 0)
        _exit(1);
    pid = fork();
    if (pid != 0)
        _exit(write(report, &pid, sizeof(pid)) != sizeof(pid));
    setsid();
    close_range(STDERR_FILENO + 1, ~0U, 0);
    execve(line->argv[0], (char *const *)line->argv, pg->environment);
    dprintf(STDERR_FILENO, "FATAL:  cannot run %s: %s\n", line->argv[0], strerror(errno));
    _exit(1);
}

static struct hf_error *launch_spawn(const struct instance *pg, const struct command_line *line, pid_t *pid)
{
    int log = open(pg->logfile, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600), report[2];
    pid_t child;

    if (log < 0)
        return hf_error_errno(errno, "cannot open %s", pg->logfile);
    dprintf(log, "holdfast: " SERVER_LOG_START "\n");
    if (pipe2(report, O_CLOEXEC) == 0) {
        child = fork();
        if (child == 0)
            launch_detach(pg, line, log, report[1]);
        close(report[1]);
        if (child < 0 || waitpid(child, NULL, 0) < 0 || read(report[0], pid, sizeof(*pid)) != sizeof(*pid))
            *pid = 0;
        close(report[0]);
    }
    close(log);
    return *pid > 0 ? NULL : hf_error_new(HF_FAILED, "cannot start a process in %s", pg->pgdata);
}

/* Older servers change their directory for a moment while they start, so only the process itself is examined.
 */
static bool launch_has_exited(const struct instance *pg, pid_t pid)
{
    AS_ROOT;

    return !files_exist(TEXT(pg, "/proc/%d/cwd", pid));
}

static struct hf_error *launch_and_wait(const struct instance *pg, const struct command_line *line,
                                        int64_t wait_ms)
{
    pid_t pid = 0;
    struct hf_error *error = launch_spawn(pg, line, &pid);

    if (error != NULL)
        return error;
    server_note_launch(pg, pid);
    POLL_FOR (wait_ms) {
        if (launch_has_exited(pg, pid))
            return hf_error_new(HF_FAILED, "PostgreSQL did not start on %s: %s", pg->node,
                                server_last_error(pg));
        if (server_is(pg, "ready"))
            break;
    }
    return tablespaces_check(pg);
}

/* Only a primary of version 14 that crashed during an exclusive backup has these files.  They would keep it
 * from starting. */
static void launch_cancel_backup(const struct instance *pg)
{
    rename(instance_path(pg, "backup_label"), instance_path(pg, "backup_label.old"));
    rename(instance_path(pg, "tablespace_map"), instance_path(pg, "tablespace_map.old"));
}

struct hf_error *launch_primary(const struct instance *pg)
{
    struct command_line line = {0};
    struct hf_error *error = launch_prepare(pg, NULL, &line);

    if (error != NULL)
        return error;
    launch_cancel_backup(pg);
    error = launch_and_wait(pg, &line, pg->timeout_ms / 2);
    return error != NULL || server_is(pg, "ready") || server_is(pg, "starting")
               ? error
               : hf_error_new(HF_TIMED_OUT, "PostgreSQL is still starting on %s", pg->node);
}

/* pg_rewind would do this itself, but would recycle the WAL that it is about to read. */
struct hf_error *launch_recovery(const struct instance *pg)
{
    struct command_line line = {0};
    struct hf_error *error = launch_prepare(pg, "--single", &line);

    if (error != NULL)
        return error;
    launch_cancel_backup(pg);
    add(&line, "--wal-keep-size=1TB");
    add(&line, "--log-line-prefix=");
    add(&line, "template1");
    return hf_error_wrap(instance_run(pg, line.argv, NULL), "crash recovery failed");
}

/* --- standbys --- */

static void launch_read_limits(const struct instance *pg, long required[HF_ARRAY_LENGTH(limits)])
{
    const char *output = "";

    hf_error_free(INSTANCE_RUN(pg, &output, instance_program(pg, "pg_controldata"), pg->pgdata));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(limits); i++) {
        const char *line = strstr(output, limits[i].label);

        required[i] = line != NULL ? strtol(line + strlen(limits[i].label), NULL, 10) : 0;
    }
}

const char *launch_required_limits(const struct instance *pg)
{
    long required[HF_ARRAY_LENGTH(limits)];
    struct hf_buf list = {0};

    launch_read_limits(pg, required);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(limits); i++)
        hf_buf_printf(&list, "%s('%s', %ld)", i > 0 ? ", " : "", limits[i].name, required[i]);
    return instance_keep(pg, hf_buf_take(&list));
}

/* These options are not in a file, because a backup would inherit them there, and they would override its
 * recovery target.
 *
 * A standby prefers the archive's segments to its own, and overwrites them.  The archive may hang, or have
 * WAL and timelines from a trial restore, so a standby reads it only if it must, and is then told which
 * timeline to follow. */
struct hf_error *launch_standby(const struct instance *pg, uint32_t timeline, int64_t wait_ms)
{
    static const char *const options[] = {
        "--recovery-target=",      "--recovery-target-lsn=", "--recovery-target-name=",
        "--recovery-target-time=", "--recovery-target-xid=", "--recovery-min-apply-delay=0"};
    bool may_stray = note_exists(pg, NOTE_RESTORING) ||
                     files_exist(TEXT(pg, "%s/pg_wal/%08" PRIX32 ".history", pg->pgdata, timeline + 1));
    const char *target = may_stray ? TEXT(pg, "%" PRIu32, timeline) : NULL;
    long required[HF_ARRAY_LENGTH(limits)];
    struct command_line line = {0};
    struct hf_error *error = launch_prepare(pg, NULL, &line);

    if (error != NULL)
        return error;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++)
        add(&line, options[i]);
    add(&line, TEXT(pg, "--recovery-target-timeline=%s", target != NULL ? target : "latest"));
    note_set(pg, NOTE_TIMELINE, target);
    if (!note_exists(pg, NOTE_RESTORING))
        add(&line, "--restore-command=");
    if (note_exists(pg, NOTE_RETRYING))
        add(&line, "--recovery-end-command=");
    launch_read_limits(pg, required);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(limits); i++)
        if (strtol(settings_lookup(pg, limits[i].name), NULL, 10) < required[i])
            add(&line, TEXT(pg, "--%s=%ld", limits[i].name, required[i]));
    return launch_and_wait(pg, &line, wait_ms);
}

bool launch_permits_timeline(const struct instance *pg, uint32_t timeline)
{
    const char *target = note_get(pg, NOTE_TIMELINE);

    return target == NULL || strtoul(target, NULL, 10) == timeline;
}
