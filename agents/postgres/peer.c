/* peer.c - see peer.h. */
#include "agents/postgres/peer.h"

#include <inttypes.h>
#include <stdlib.h>

#include "agents/postgres/access.h"

/* The header of the replication protocol's message XLogData. */
enum { WAL_MESSAGE = 'w', WAL_MESSAGE_HEADER = 25, KEEPALIVES_MAX = 4 };

const char *peer_conninfo(const struct instance *pg, const struct instance_node *node)
{
    const char *login = access_is_managed(pg)
                            ? TEXT(pg, "%s passfile=%s", pg->replication_user, access_password_file(pg))
                            : pg->user;

    return TEXT(pg,
                "host=%s port=%s dbname=postgres user=%s connect_timeout=2 tcp_user_timeout=10000 "
                "keepalives_idle=5 keepalives_interval=2%s%s",
                node->host, pg->port, login, *pg->conninfo != '\0' ? " " : "", pg->conninfo);
}

/* In strict mode, commits that wait for this very node can occupy all ordinary connections. */
struct sql peer_connect(const struct instance *pg, const struct instance_node *node)
{
    struct sql sql = sql_connect(pg, peer_conninfo(pg, node), SQL_PATIENT_MS);

    if (sql.connection != NULL || sql.has_timed_out)
        return sql;
    return sql_connect(pg, TEXT(pg, "%s replication=database", peer_conninfo(pg, node)), SQL_PATIENT_MS);
}

/* The name of the database selects the line in ~/.pgpass, as it does for a standby. */
static struct sql peer_connect_for_wal(const struct instance *pg, const struct instance_node *node)
{
    return sql_connect(pg, TEXT(pg, "%s dbname=replication replication=true", peer_conninfo(pg, node)),
                       SQL_SHORT_MS);
}

struct hf_error *peer_describe(const struct instance *pg, const struct instance_node *node, struct peer *peer)
{
    HF_CLEANUP(sql_close) struct sql sql = peer_connect_for_wal(pg, node);
    uint32_t timeline;

    *peer = (struct peer){.node = node,
                          .history_file = "",
                          .is_primary = same(PQparameterStatus(sql.connection, "in_hot_standby"), "off"),
                          .version = PQserverVersion(sql.connection) / 10000};
    if (!sql_run(&sql, "IDENTIFY_SYSTEM"))
        return sql_failure(&sql);
    peer->system = strtoull(sql_text(&sql, 0, 0), NULL, 10);
    peer->flushed = sql_position(&sql, 0, 2);
    timeline = (uint32_t)sql_number(&sql, 0, 1);
    if (timeline > 1) {
        if (!sql_run(&sql, "TIMELINE_HISTORY %" PRIu32, timeline))
            return sql_failure(&sql);
        peer->history_file = sql_text(&sql, 0, 1);
    }
    peer->history = wal_parse_history(pg->arena, timeline, peer->history_file);
    return NULL;
}

struct hf_error *peer_compare(const struct instance *pg, const struct peer *peer,
                              const struct wal_record *record, enum peer_wal *result)
{
    HF_CLEANUP(sql_close) struct sql sql = peer_connect_for_wal(pg, peer->node);
    uint64_t position = record->mark.position;
    bool is_open;

    *result = PEER_WAL_DIFFERENT;
    if (!sql_run(&sql, "IDENTIFY_SYSTEM"))
        return sql_failure(&sql);
    if (position >= sql_position(&sql, 0, 2) ||
        history_timeline_at(&peer->history, position) != record->mark.timeline)
        return NULL;
    is_open = sql_run(&sql, "START_REPLICATION %" PRIX64 "/%" PRIX64 " TIMELINE %" PRIu32, position >> 32,
                      position & UINT32_MAX, record->mark.timeline);
    for (int i = 0; i < KEEPALIVES_MAX && is_open; i++) {
        const unsigned char *message = NULL;
        size_t length = sql_receive(&sql, &message);

        is_open = length > 0;
        if (!is_open || *message != WAL_MESSAGE)
            continue;
        if (length >= WAL_MESSAGE_HEADER + record->sample_length &&
            memcmp(message + WAL_MESSAGE_HEADER, record->sample, record->sample_length) == 0)
            *result = PEER_WAL_SAME;
        return NULL;
    }
    *result = PEER_WAL_REMOVED;
    return sql_failed_with(&sql, SQL_UNDEFINED_FILE) ? NULL : sql_failure(&sql);
}
