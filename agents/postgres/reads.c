/* reads.c - see reads.h.
 *
 * A large scan is nearly always waiting for some read, so each read needs an identity.  A process that reads
 * for itself does not run until its read ends.  PostgreSQL 18 numbers the reads that it delegates. */
#include "agents/postgres/reads.h"

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"

#define NOTE_READS "reads"

enum { STUCK_MS = 5000 };

/* Returns the identities of the pending reads, each between spaces. */
static char *reads_list(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    char *list = TEXT(pg, " ");
    bool has_delegated = false;

    sql_run(sql, "SELECT pid, wait_event <> 'DataFileRead' FROM pg_stat_activity "
                 "WHERE wait_event IN ('DataFileRead', 'AioIoCompletion') ORDER BY query_start LIMIT 32");
    for (int row = 0; row < sql_count(sql); row++) {
        const char *pid = sql_text(sql, row, 0), *status = files_read(pg, TEXT(pg, "/proc/%s/status", pid));
        const char *sleeps = status != NULL ? strstr(status, "\nvoluntary_ctxt_switches:") : NULL;

        if (sql_flag(sql, row, 1))
            has_delegated = true;
        else if (sleeps != NULL && strstr(status, "\nState:\tR") == NULL)
            list = TEXT(pg, "%s%s/%llu ", list, pid, strtoull(strchr(sleeps, ':') + 1, NULL, 10));
    }
    if (has_delegated &&
        sql_run(sql,
                "SELECT string_agg(io_id || '.' || io_generation || ' ', '') FROM (SELECT * FROM pg_aios "
                "JOIN pg_stat_activity AS waiter USING (pid) WHERE pg_aios.state = 'SUBMITTED' "
                "AND wait_event = 'AioIoCompletion' ORDER BY query_start LIMIT 32) AS reads"))
        list = TEXT(pg, "%s%s", list, sql_text(sql, 0, 0));
    return list;
}

bool reads_are_stuck(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    const char *earlier = note_get(pg, NOTE_READS), *pending = reads_list(sql);

    for (char *rest = TEXT(pg, "%s", earlier != NULL ? earlier : ""), *read;
         (read = strsep(&rest, " ")) != NULL;)
        if (*read != '\0' && strstr(pending, TEXT(pg, " %s ", read)) != NULL)
            return note_age_ms(pg, NOTE_READS) >= STUCK_MS;
    note_set(pg, NOTE_READS, same(pending, " ") ? NULL : pending);
    return false;
}
