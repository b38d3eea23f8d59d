/* disk.h - the thread in which the daemon waits for its disk.
 *
 * Shell.  The CIB's store (daemon/cib/store.h) blocks; a slow disk must not stop the daemon from answering
 * corosync.  Jobs are done in their order by one thread, appends that wait together become one write, and
 * what came of them is told on the loop. */
#ifndef HF_DISK_H
#define HF_DISK_H

#include <qb/qbloop.h>

#include "daemon/cib/store.h"

struct disk;

struct disk_handlers {
    void *context;
    /* Everything up to ticket is on disk; low: there is no room for more. Or, with failure not NULL, ticket
     * and what followed it is not. */
    void (*stored)(void *context, uint64_t ticket, bool low, const char *failure);
    /* The disk cannot be written, or has no room for more: a sentence; NULL when it is well again. */
    void (*trouble)(void *context, const char *text);
    /* The answer to disk_query() or disk_query_given_up(): text is <revision> elements or a <configuration>; or
     * error (borrowed). given_up: what was asked for, 0 for others. */
    void (*answered)(void *context, uint64_t client, uint64_t given_up, const char *text,
                     const struct hf_error *error);
    /* There is a configuration that was given up and nobody has looked at (discarded_store.h): a sentence; NULL: none. */
    void (*given_up)(void *context, const char *text);
};

/* The store, which is in directory, is used by the thread alone from now on, until disk_stop(). */
struct disk *disk_start(qb_loop_t *loop, struct cib_store *store, const char *directory,
                        const struct disk_handlers *handlers);
/* Finishes what waits, then ends the thread. */
void disk_stop(struct disk *disk);
/* Bytes are copied. */
void disk_store(struct disk *disk, uint64_t ticket, bool snapshot, const void *bytes, size_t length);
/* The list of revisions (number 0) or one of them. */
void disk_query(struct disk *disk, uint64_t client, uint64_t number);
/* One of those that were given up. */
void disk_query_given_up(struct disk *disk, uint64_t client, uint64_t number);
/* Keeps one (bytes are copied). */
void disk_give_up(struct disk *disk, const void *bytes, size_t length);
/* Somebody has looked at it. */
void disk_seen(struct disk *disk, uint64_t number);

#endif
