/* slots.c - see slots.h. */
#include "agents/postgres/slots.h"

#include <inttypes.h>

#include "agents/postgres/files.h"
#include "agents/postgres/settings.h"
#include "lib/fnv.h"

#define PREFIX "holdfast_standby_"

enum { FIRST_SYNCING_VERSION = 17 };

/* A node's name can have characters that a slot's name cannot. */
static const char *slots_name(const struct instance *pg, const char *node)
{
    return TEXT(pg, PREFIX "%08" PRIx32, hf_fnv32_text(HF_FNV32_START, node));
}

bool slots_can_fail_over(struct sql *sql)
{
    return instance_version(sql->pg) >= FIRST_SYNCING_VERSION &&
           SQL_HOLDS(sql, "SELECT current_setting('wal_level') = 'logical'");
}

struct hf_error *slots_maintain(struct sql *sql, const struct instance_node *standby)
{
    const char *name = standby != NULL ? slots_name(sql->pg, standby->name) : "";

    if (instance_version(sql->pg) < FIRST_SYNCING_VERSION)
        return NULL;
    if (!sql_run(sql,
                 "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
                 "WHERE starts_with(slot_name, '" PREFIX
                 "') AND NOT active AND (inactive_since < now() - interval '1 minute' "
                 "OR pg_current_wal_lsn() - restart_lsn > pg_size_bytes(current_setting('wal_keep_size'))); "
                 "SELECT FROM pg_replication_slots WHERE slot_name = '%s' AND active",
                 name))
        return sql_failure(sql);
    return SETTINGS_WRITE(sql->pg, {"synchronized_standby_slots", sql_count(sql) > 0 ? name : NULL});
}

struct hf_error *slots_synchronize(struct sql *local, struct sql *primary)
{
    const struct instance *pg = local->pg;
    const char *name = slots_name(pg, pg->node);

    if (!sql_run(primary,
                 "SELECT bool_or(failover), bool_or(slot_name = '%s') FROM pg_catalog.pg_replication_slots",
                 name))
        return sql_failure(primary);
    /* Only the synchronization can drop the copy of a slot that is gone. */
    if (!sql_flag(primary, 0, 0) && !SQL_HOLDS(local, "SELECT bool_or(synced) FROM pg_replication_slots"))
        return slots_detach(pg);
    if (!sql_flag(primary, 0, 1) &&
        !sql_run(primary, "SELECT pg_catalog.pg_create_physical_replication_slot('%s', true)", name))
        return sql_failure(primary);
    return SETTINGS_WRITE(pg, {"primary_slot_name", name}, {"hot_standby_feedback", "on"},
                          {"sync_replication_slots", "on"});
}

struct hf_error *slots_detach(const struct instance *pg)
{
    return SETTINGS_WRITE(pg, {"primary_slot_name", ""}, {"sync_replication_slots", NULL},
                          {"synchronized_standby_slots", NULL});
}

/* The server removes a slot whose directory has this suffix when it starts. */
void slots_discard(const struct instance *pg)
{
    EACH_PATH (path, pg, instance_path(pg, "pg_replslot/*")) {
        instance_log("dropping the replication slot %s, because %s becomes a standby", files_name(path),
                     pg->node);
        instance_warn(files_move(pg, path, TEXT(pg, "%s.tmp", path)));
    }
}
