/* databases.h - the state of each PostgreSQL resource, from the facts that its nodes report. */
#ifndef HF_STATUS_DATABASES_H
#define HF_STATUS_DATABASES_H

#include <libxml/tree.h>

#include "daemon/sched/services.h"
#include "proto/database.h"
#include "proto/facts/facts.h"

struct status_report;

struct status_database_node {
    const struct status_node *node;
    struct facts facts;
    const char *role; /* "primary", "standby", "stopped", "empty", "invalid", "offline" or "unknown" */
    int64_t timeline; /* 0 if it is unknown */
    bool is_started, is_promoted;
    const char *pending; /* the settings that need a restart, or NULL */
    bool lowers_limit; /* among them is a limit that the primary must lower first, and none that it must raise
                          last */

    /* These are known only if an unpromoted node has just been asked. */
    int64_t system, wal_end;
    bool is_proven;
    bool is_unrecovered; /* its data is a backup whose recovery has not finished */

    /* The primary reports these for a standby that is connected. */
    const char *replication; /* a state of pg_stat_replication, or NULL */
    bool is_synchronous;
    int64_t lag_bytes, replay_lag_bytes;
};

struct status_database {
    const char *id, *clone;
    const xmlNode *primitive;
    const struct sched_service *service; /* may be NULL */
    const struct sched_service *address; /* the first clone that is promoted with it, or NULL */
    bool is_strict, is_managed;
    struct status_database_node *nodes;
    size_t n_nodes;
    const struct status_database_node *primary;   /* or NULL */
    const struct status_database_node *successor; /* the standby that has every commit, or NULL */
    const struct status_database_node *candidate; /* without a primary, a node that offers itself, or NULL */
    const char *obstacle;                         /* why no failover is possible now, or NULL */
};

struct status_databases {
    struct status_database *item;
    size_t count, capacity;
};

/* Needs the report's model and services, but no findings. */
struct status_databases status_databases_read(const struct status_report *report);
/* Adds the obstacles that only the complete list of findings shows. */
void status_databases_conclude(struct status_report *report);
void status_databases_clear(struct status_databases *databases);
/* These return NULL if there is no such database, node or problem.  The id may be that of the clone. */
const struct status_database *status_databases_find(const struct status_databases *databases, const char *id);
const struct status_database_node *status_database_node(const struct status_database *database,
                                                        const char *name);
const char *status_database_problem(const struct status_database *database,
                                    const struct status_database_node *node, enum database_problem problem);
/* Returns why the address may stay behind if the database moves to its successor, or NULL. */
const char *status_database_address_obstacle(const struct status_database *database);

#endif
