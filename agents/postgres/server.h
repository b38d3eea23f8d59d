/* server.h - finds, reaches and stops the processes of the local server.  launch.h starts them. */
#ifndef HF_AGENTS_POSTGRES_SERVER_H
#define HF_AGENTS_POSTGRES_SERVER_H

#include <sys/types.h>

#include "agents/postgres/sql.h"

/* Separates the runs in the log.  With logging_collector, the server writes its own such line elsewhere. */
#define SERVER_LOG_START "starting PostgreSQL"

/* Returns the postmaster's pid, or 0 if it is not running. */
pid_t server_pid(const struct instance *pg);
/* Returns a text that changes with each start of the server. */
const char *server_identify_run(const struct instance *pg);
/* Whether the pid is that of one of the server's processes. */
bool server_has_process(const struct instance *pg, pid_t pid);
bool server_is_gone(const struct instance *pg);
/* Whether the server is running a shell command, such as archive_command or restore_command. */
bool server_runs_command(const struct instance *pg);
/* Whether the note has the pid of the running server. */
bool server_is_noted(const struct instance *pg, const char *note);
/* Compares the state in postmaster.pid, which is "starting", "ready", "standby" or "stopping". */
bool server_is(const struct instance *pg, const char *state);
/* Notes the server's pid and directory. */
void server_note_launch(const struct instance *pg, pid_t pid);
/* Returns the last fatal error in the server's log, or else a pointer to the log. */
const char *server_last_error(const struct instance *pg);

/* Connects as the superuser.  This works even if all ordinary connections are in use. */
struct sql server_connect(const struct instance *pg, int64_t limit_ms);
/* Whether the server refuses connections because of a fault that will not pass by itself. */
bool server_is_broken(const struct instance *pg);
/* Whether that is so although this connection has succeeded, as one for replication may. */
bool server_refuses_clients(const struct sql *sql);
/* Tells why there is no connection.  PQPING_OK means that the server may still be serving other clients. */
PGPing server_ping(const struct sql *sql);

/* Whether this value of listen_addresses would keep standbys or the VIP's clients from connecting. */
bool server_would_hide(const struct instance *pg, const char *addresses);
/* Whether the running server has the right port and addresses. */
bool server_is_public(struct sql *sql);

/* This also ends a standby's pause between two attempts to get WAL. */
void server_reload(const struct instance *pg);
/* Signals the shell commands of one of the server's processes, or of all if parent is 0.  Returns the lowest
 * pid, or 0. */
pid_t server_signal_commands(const struct instance *pg, pid_t parent, int signal);

enum server_shutdown {
    SERVER_FAST,
    SERVER_URGENT, /* likewise, but briefly, because clients are waiting for the next start */
    SERVER_IMMEDIATE,
};

/* Uses harder means if the server ignores the request, or takes too long.  SERVER_FAST allows a quarter of
 * the action's timeout. */
struct hf_error *server_stop(const struct instance *pg, enum server_shutdown mode) HF_MUST_CHECK;

#endif
