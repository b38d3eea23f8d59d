/* server.c - see server.h. */
#include "agents/postgres/server.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/wal.h"
#include "lib/clock.h"
#include "lib/file.h"

/* The lines of postmaster.pid. */
enum { LINE_PID = 1, LINE_PORT = 4, LINE_SOCKETS = 5, LINE_STATE = 8 };

enum {
    LOG_TAIL = 4096,
    URGENT_MS = 10000,
    LINGER_MS = 2000,
    COMMAND_MS = 13000,
    QUIT_MS = 2000,
    INODE_TEXT = 48,
    LOCKED_MS = 30000
};

#define NOTE_LOCKED "locked"

/* Settings of a role or a database must not affect the agent's statements.  Those about writes stay, so that
 * the agent sees what clients get. */
#define SESSION_OPTIONS                                                                                      \
    "-crole=none -csearch_path=pg_catalog -cstatement_timeout=0 -cidle_session_timeout=0 -clock_timeout=0 "  \
    "-cdefault_transaction_isolation=read\\\\ committed -cstandard_conforming_strings=on "                   \
    "-cexit_on_error=off "                                                                                   \
    "-clog_statement=none -cjit=off -cmax_parallel_workers_per_gather=0 -ctemp_file_limit=-1 "               \
    "-csession_replication_role=replica"

static const char *server_line(const struct instance *pg, int number)
{
    char *rest = files_read(pg, instance_path(pg, "postmaster.pid"));
    const char *line = NULL;

    for (int i = 0; i < number; i++)
        line = strsep(&rest, "\n");
    return line != NULL ? line : "";
}

static const char *inode_of(const char *path, char text[INODE_TEXT])
{
    struct stat status;

    if (stat(path, &status) != 0)
        return NULL;
    snprintf(text, INODE_TEXT, "%" PRIu64 ":%" PRIu64, (uint64_t)status.st_dev, (uint64_t)status.st_ino);
    return text;
}

/* Red Hat's units start versions before 16 through the link `postmaster'. */
static bool works_in(pid_t pid, const char *directory)
{
    HF_CLEANUP(hf_freep)
    char *cwd = hf_asprintf("/proc/%d/cwd", pid), *comm = hf_asprintf("/proc/%d/comm", pid);
    HF_CLEANUP(hf_buf_free) struct hf_buf name = {0};

    return directory != NULL && same(inode_of(cwd, (char[INODE_TEXT]){0}), directory) &&
           hf_read_file(comm, INODE_TEXT, &name) == 0 &&
           (same(name.data, "postgres\n") || same(name.data, "postmaster\n"));
}

bool server_has_process(const struct instance *pg, pid_t pid)
{
    AS_ROOT;

    return pid > 0 && works_in(pid, inode_of(pg->pgdata, (char[INODE_TEXT]){0}));
}

/* After a reboot, the number in postmaster.pid may belong to any process. */
pid_t server_pid(const struct instance *pg)
{
    pid_t pid = (pid_t)strtol(server_line(pg, LINE_PID), NULL, 10);

    return server_has_process(pg, pid) ? pid : 0;
}

/* Returns the number of processes.  The signal may be 0. */
static int server_signal_all(const struct instance *pg, int signal)
{
    AS_ROOT;
    const char *current = inode_of(pg->pgdata, (char[INODE_TEXT]){0}), *former = note_get(pg, NOTE_DIRECTORY);
    DIR *processes = opendir("/proc");
    int count = 0;

    if (processes == NULL)
        return 1;
    for (const struct dirent *entry; (entry = readdir(processes)) != NULL;) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

        if (pid > 0 && pid != getpid() &&
            (works_in(pid, current) || (!same(former, current) && works_in(pid, former))))
            count += kill(pid, signal) == 0;
    }
    closedir(processes);
    return count;
}

bool server_is_gone(const struct instance *pg)
{
    return server_signal_all(pg, 0) == 0;
}

bool server_is_noted(const struct instance *pg, const char *note)
{
    pid_t pid = server_pid(pg);

    return pid != 0 && same(note_get(pg, note), TEXT(pg, "%d", pid));
}

bool server_is(const struct instance *pg, const char *state)
{
    return server_pid(pg) != 0 && strncmp(server_line(pg, LINE_STATE), state, strlen(state)) == 0;
}

const char *server_identify_run(const struct instance *pg)
{
    struct stat status = {0};

    stat(instance_path(pg, "postmaster.opts"), &status);
    return TEXT(pg, "%" PRId64 ".%09ld", (int64_t)status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

void server_note_launch(const struct instance *pg, pid_t pid)
{
    note_set(pg, NOTE_LAUNCHED, TEXT(pg, "%d", pid));
    note_set(pg, NOTE_DIRECTORY, inode_of(pg->pgdata, (char[INODE_TEXT]){0}));
}

/* The result is only shown to people.  It omits the time, because the cluster records every change of a
 * reason. */
const char *server_last_error(const struct instance *pg)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf tail = {0};
    const char *last = TEXT(pg, "see %s", pg->logfile);
    int fd = open(pg->logfile, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    if (fd < 0)
        return last;
    lseek(fd, -LOG_TAIL, SEEK_END);
    hf_read_all(fd, 2 * LOG_TAIL, &tail);
    close(fd);
    for (char *rest = tail.data, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *found =
            strstr(line, "FATAL:  ") != NULL ? strstr(line, "FATAL:  ") : strstr(line, "PANIC:  ");

        if (strstr(line, SERVER_LOG_START) != NULL)
            last = TEXT(pg, "see %s", pg->logfile);
        else if (found != NULL && strstr(found, "the database system is") == NULL &&
                 strstr(found, "terminating") == NULL)
            last = TEXT(pg, "%s", found + strlen("FATAL:  "));
        else if (strncmp(line, "postgres: ", strlen("postgres: ")) == 0) /* from before the log is set up */
            last = TEXT(pg, "%s", line + strlen("postgres: "));
    }
    return last;
}

/* --- connections --- */

static const char *server_conninfo(const struct instance *pg)
{
    const char *sockets = server_line(pg, LINE_SOCKETS);

    return TEXT(
        pg, "host='%s' port='%s' user=%s dbname=postgres connect_timeout=2 options='" SESSION_OPTIONS "%s'",
        *sockets != '\0' ? sockets : "localhost", server_line(pg, LINE_PORT), pg->user,
        instance_version(pg) >= 17 ? " -ctransaction_timeout=0" : "");
}

/* A lock on a catalog blocks new connections to its database, and each attempt occupies a slot until then. */
static struct sql server_connect_to_unlocked(const struct instance *pg, int64_t limit_ms)
{
    const char *usual = server_conninfo(pg), *other = TEXT(pg, "%s dbname=template1", usual);
    int64_t each_ms = limit_ms > SQL_SHORT_MS ? limit_ms / 2 : limit_ms;
    bool is_locked = note_age_ms(pg, NOTE_LOCKED) < LOCKED_MS;
    struct sql sql = sql_connect(pg, is_locked ? other : usual, each_ms);

    if (sql.has_timed_out || (is_locked && sql.connection == NULL)) {
        sql = sql_connect(pg, is_locked ? usual : other, each_ms);
        note_set(pg, NOTE_LOCKED, !is_locked && sql.connection != NULL ? "" : NULL);
    }
    sql.limit_ms = limit_ms;
    return sql;
}

/* A replication connection to a database can run SQL, and does not count towards max_connections. */
struct sql server_connect(const struct instance *pg, int64_t limit_ms)
{
    static const char *const fallbacks[] = {"replication=database", "dbname=template1"};
    struct sql sql = {.pg = pg, .error = "the server is not running"};

    if (server_pid(pg) == 0)
        return sql;
    sql = server_connect_to_unlocked(pg, limit_ms);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(fallbacks) && sql.connection == NULL && !sql.has_timed_out &&
                       server_is(pg, "ready");
         i++) {
        struct sql other = sql_connect(pg, TEXT(pg, "%s %s", server_conninfo(pg), fallbacks[i]), limit_ms);

        other.refusal = i == 0 ? sql.error : NULL;
        if (other.connection != NULL || other.has_timed_out)
            sql = other;
    }
    return sql;
}

/* These errors affect every client: system and internal errors, inaccessible files, and a lack of disk space,
 * memory or descriptors. */
bool server_is_broken(const struct instance *pg)
{
    static const char *const classes[] = {"58", "XX", "F0", "42501", "53000", "53100", "53200"};
    const char *state = sql_refusal_state(pg, server_conninfo(pg));

    for (size_t i = 0; i < HF_ARRAY_LENGTH(classes); i++)
        if (strncmp(state, classes[i], strlen(classes[i])) == 0)
            return true;
    return false;
}

bool server_refuses_clients(const struct sql *sql)
{
    return sql->refusal != NULL && server_is_broken(sql->pg);
}

/* The server rejects an invalid value of `replication' before it reads any catalog. */
PGPing server_ping(const struct sql *sql)
{
    const struct instance *pg = sql->pg;

    if (server_is(pg, "starting"))
        return PQPING_REJECT;
    if (server_pid(pg) == 0)
        return PQPING_NO_RESPONSE;
    if (sql->connection == NULL && !sql->has_timed_out && server_is_broken(pg))
        return PQPING_REJECT;
    return PQping(TEXT(pg, "%s%s", server_conninfo(pg), sql->has_timed_out ? " replication=ping" : ""));
}

/* Without replication_user, the administrator's list may include the VIP. */
bool server_would_hide(const struct instance *pg, const char *addresses)
{
    for (char *rest = TEXT(pg, "%s", addresses), *address; (address = strsep(&rest, ", ")) != NULL;) {
        bool is_local = *address == '\0' || same(address, "localhost") || same(address, "127.0.0.1") ||
                        same(address, "::1");

        if (same(address, "*") || same(address, "0.0.0.0") || same(address, "::") ||
            (!is_local && *pg->replication_user == '\0'))
            return false;
    }
    return pg->node_count > 1 || *pg->replication_user != '\0';
}

bool server_is_public(struct sql *sql)
{
    return !sql_run(sql, "SELECT current_setting('port')::int = %s, current_setting('listen_addresses')",
                    sql->pg->port) ||
           (sql_flag(sql, 0, 0) && !server_would_hide(sql->pg, sql_text(sql, 0, 1)));
}

/* --- signals --- */

void server_reload(const struct instance *pg)
{
    pid_t pid = server_pid(pg);

    if (pid != 0)
        kill(pid, SIGHUP);
}

/* Each of the server's processes leads the session in which its commands run. */
pid_t server_signal_commands(const struct instance *pg, pid_t parent, int signal)
{
    DIR *processes = opendir("/proc");
    pid_t first = 0;

    if (processes == NULL)
        return 0;
    for (const struct dirent *entry; (entry = readdir(processes)) != NULL;) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10), leader = pid > 0 ? getsid(pid) : pid;

        if (leader != pid && (parent != 0 ? leader == parent : server_has_process(pg, leader)) &&
            kill(pid, signal) == 0 && first == 0)
            first = pid;
    }
    closedir(processes);
    return first;
}

bool server_runs_command(const struct instance *pg)
{
    return server_signal_commands(pg, 0, 0) != 0;
}

/* After the last checkpoint, the server waits for its standbys and its archiver, which may never finish.  An
 * archive command is given time, because it may leave a truncated file if it is killed.  A server that does
 * not even acknowledge the request is hung. */
static void server_shut_down(const struct instance *pg, pid_t pid, int64_t limit_ms)
{
    int64_t began = hf_monotonic_ms(), busy_at = began;
    struct wal_control control;

    server_signal_all(pg, SIGCONT);
    kill(pid, SIGINT);
    POLL_FOR (limit_ms) {
        if (server_is(pg, "stopping") && wal_read_control(pg->pgdata, &control) &&
            (control.state != WAL_SHUT_DOWN ||
             (hf_monotonic_ms() < began + COMMAND_MS && server_runs_command(pg))))
            busy_at = hf_monotonic_ms();
        if (!server_has_process(pg, pid) || hf_monotonic_ms() > busy_at + LINGER_MS)
            break;
    }
}

struct hf_error *server_stop(const struct instance *pg, enum server_shutdown mode)
{
    pid_t pid = server_pid(pg);
    int64_t kill_at;

    if (mode != SERVER_IMMEDIATE && pid != 0)
        server_shut_down(pg, pid, mode == SERVER_URGENT ? URGENT_MS : pg->timeout_ms / 4);
    kill_at = hf_monotonic_ms() + QUIT_MS;
    if (server_signal_all(pg, SIGQUIT) > 0)
        server_signal_all(pg, SIGCONT);
    POLL_FOR (QUIT_MS + pg->timeout_ms / 2) {
        if (server_signal_all(pg, hf_monotonic_ms() < kill_at ? 0 : SIGKILL) == 0) {
            note_set(pg, NOTE_DIRECTORY, NULL);
            note_set(pg, NOTE_STREAMED, NULL);
            return NULL;
        }
    }
    return hf_error_new(HF_FAILED, "PostgreSQL's processes survived SIGKILL");
}
