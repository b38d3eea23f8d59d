/* checkpointer.c - see checkpointer.h. */
#include "agents/postgres/checkpointer.h"

#include <signal.h>

#include "agents/postgres/files.h"
#include "agents/postgres/server.h"

#define CHECKPOINTER "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
#define IS_ASLEEP "wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay')"

static bool has_taken_reload_signal(const struct instance *pg, const char *pid)
{
    static const char label[] = "\nShdPnd:";
    const char *status = files_read(pg, TEXT(pg, "/proc/%s/status", pid));
    const char *pending = status != NULL ? strstr(status, label) : NULL;

    return pending != NULL && strstr(status, "\nState:\tS") != NULL &&
           !(strtoull(pending + strlen(label), NULL, 16) & 1U << (SIGHUP - 1));
}

bool checkpointer_await(struct sql *sql, int64_t limit_ms)
{
    POLL_FOR (limit_ms)
        if (sql_run(sql, CHECKPOINTER " AND " IS_ASLEEP) &&
            has_taken_reload_signal(sql->pg, sql_text(sql, 0, 0)) &&
            sql_run(sql, CHECKPOINTER " AND " IS_ASLEEP) && sql_count(sql) > 0)
            return true;
    return false;
}

/* The checkpointer ignores SIGTERM, and its commands inherit that. */
void checkpointer_unblock(struct sql *sql)
{
    pid_t checkpointer = sql_run(sql, CHECKPOINTER) ? (pid_t)sql_number(sql, 0, 0) : 0;

    if (!server_has_process(sql->pg, checkpointer))
        return;
    kill(checkpointer, SIGCONT);
    server_signal_commands(sql->pg, checkpointer, SIGKILL);
}
