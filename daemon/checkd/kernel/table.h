/* table.h - a copy of the kernel's IPVS table, and the changes that turn one table into another.
 *
 * Pure.  The kernel's table is read and compared with the plan, and only the differences are sent.  A table
 * that another program created is therefore adopted without affecting any connection. */
#ifndef HF_CHECKD_KERNEL_TABLE_H
#define HF_CHECKD_KERNEL_TABLE_H

#include "daemon/checkd/service/service.h"

/* The load of a server.  Comparisons ignore it. */
struct table_load {
    uint32_t active;                        /* open connections */
    uint32_t new_ones, bytes_in, bytes_out; /* per second */
};

struct table_server {
    struct endpoint at;
    uint32_t forward, weight, most, least;
    struct tunnel tunnel;
    uint32_t connections; /* all connection entries in the kernel; not compared */
    struct table_load load;
};

struct table_service {
    struct service_key key;
    char scheduler[SCHEDULER_TEXT], engine[SCHEDULER_TEXT];
    uint32_t flags, persist, netmask;
    int64_t read;                 /* ms: when connections were counted */
    bool doubted;                 /* a change was refused, so the entry may be wrong until the next read */
    struct table_server *servers; /* sorted by endpoint */
    size_t count, capacity;
};

struct table {
    struct table_service *services; /* sorted by key */
    size_t count, capacity;
};

enum table_change {
    TABLE_ADD_SERVICE,
    TABLE_SET_SERVICE,
    TABLE_REMOVE_SERVICE,
    TABLE_ADD_SERVER,
    TABLE_SET_SERVER,
    TABLE_REMOVE_SERVER,
};

/* Receives one change.  server is NULL if the change is to the service itself. */
typedef void table_sink(void *context, enum table_change change, const struct table_service *service,
                        const struct table_server *server);

/* Calls sink for each change that turns `is' into wanted.  Either may be NULL if the service does not exist.
 * The changes are ordered so that the kernel accepts them and clients have a server whenever possible. */
void table_difference(const struct table_service *is, const struct table_service *wanted, table_sink *sink,
                      void *context);
/* Moves wanted into the table after its changes have been queued.  The connection counts are kept. */
void table_become(struct table *table, struct table_service *wanted);
void table_remove(struct table *table, const struct service_key *key);
/* Applies a change as the kernel would.  server is as in table_sink. */
void table_apply(struct table *table, enum table_change change, const struct table_service *service,
                 const struct table_server *server);

/* These functions return NULL if there is no such entry. */
struct table_service *table_find(const struct table *table, const struct service_key *key);
struct table_server *table_find_server(const struct table_service *service, const struct endpoint *at);
/* These functions add the entry if it is missing.  The pointer is valid until another entry is added. */
struct table_service *table_get(struct table *table, const struct service_key *key);
struct table_server *table_get_server(struct table_service *service, const struct endpoint *at);
void table_clear(struct table *table);
void table_service_clear(struct table_service *service);

#endif
