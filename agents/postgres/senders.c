/* senders.c - see senders.h. */
#include "agents/postgres/senders.h"

#include <strings.h>

#include "agents/postgres/notes.h"
#include "agents/postgres/settings.h"

/* With max_wal_senders=0, commits ignore synchronous_standby_names. */
bool senders_read(struct sql *sql, struct senders *senders)
{
    const struct instance *pg = sql->pg;

    *senders = (struct senders){0};
    if (!sql_run(sql, "SELECT CASE WHEN current_setting('max_wal_senders') <> '0' THEN "
                      "current_setting('synchronous_standby_names') END, pg_current_wal_flush_lsn(), "
                      "(SELECT 1000 * abs(extract(epoch FROM now() - backend_start)) "
                      "FROM pg_stat_activity WHERE backend_type = 'walwriter'), "
                      "application_name, pid, state, coalesce(host(client_addr), 'a local socket') || ' (PID "
                      "' || pid || ')', "
                      "sync_state = 'sync', flush_lsn, replay_lsn, "
                      "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event ~* "
                      "'^WAL(Write|Sync|Insert|BufMapping|Init.*)$'), "
                      "(SELECT min(query_start) FROM pg_stat_activity WHERE wait_event = 'SyncRep') "
                      "FROM (SELECT) AS one LEFT JOIN pg_stat_replication ON true ORDER BY pid"))
        return false;
    senders->setting = sql_text(sql, 0, 0);
    senders->flushed = sql_position(sql, 0, 1);
    senders->uptime_ms = sql_number(sql, 0, 2);
    senders->stalled_ms = note_lasted_ms(pg, "writing", sql_flag(sql, 0, 10) ? sql_text(sql, 0, 1) : NULL);
    senders->waited_ms =
        note_lasted_ms(pg, "waiting", *sql_text(sql, 0, 11) != '\0' ? sql_text(sql, 0, 11) : NULL);
    for (int row = 0; row < sql_count(sql); row++) {
        EACH_PEER (peer, pg) {
            struct sender *sender = &senders->of[peer - pg->nodes];

            if (strcasecmp(peer->name, sql_text(sql, row, 3)) != 0)
                continue;
            sender->addresses = sender->count++ == 0
                                    ? sql_text(sql, row, 6)
                                    : TEXT(pg, "%s and %s", sender->addresses, sql_text(sql, row, 6));
            sender->is_synchronous = sender->is_synchronous || sql_flag(sql, row, 7);
            if (sql_position(sql, row, 8) < sender->flushed)
                continue;
            sender->pid = sql_text(sql, row, 4);
            sender->state = sql_text(sql, row, 5);
            sender->is_streaming = same(sender->state, "streaming");
            sender->flushed = sql_position(sql, row, 8);
            sender->replayed = sql_position(sql, row, 9);
        }
    }
    return true;
}

bool senders_protect_successor(const struct instance *pg, const struct senders *senders,
                               const struct copy *copy)
{
    const char *successor = copy->record.successor;
    const struct instance_node *node = instance_find_node(pg, successor);

    return successor == NULL || (node != NULL && senders->of[node - pg->nodes].count <= 1 &&
                                 same(senders->setting, settings_standby_names(pg, successor)));
}

void senders_record(const struct instance *pg, const struct senders *senders, struct copy *copy)
{
    uint64_t acknowledged =
        same(senders->setting, settings_standby_names(pg, SETTINGS_NO_STANDBY)) ? 0 : senders->flushed;

    EACH_PEER (peer, pg)
        if (same(senders->setting, settings_standby_names(pg, peer->name)))
            acknowledged = senders->of[peer - pg->nodes].flushed;
    copy_advance(pg, copy, senders->flushed, acknowledged);
}
