/* copying.h - the lock servers' copies of the configuration, in the simulated cluster of world.h.
 *
 * The real code of both ends (daemon/copy/keeper.c, arbiter/copy_session.c) shares the network, processes and
 * disks with the locks.  The coordinator opens the copy with the term of the lock `cluster', reads it, and
 * makes changes.  The coordinator need not own the lock, may notice late that it was replaced, and may die
 * while its machine or the guard with the lock keeps running.
 *
 * At every step, a node that may write to a majority of the servers must know every acknowledged change.  At
 * the end, changes must be acknowledged again. */
#ifndef LOCKSIM_COPYING_H
#define LOCKSIM_COPYING_H

#include <stdbool.h>
#include <stdint.h>

struct world;
struct copying;

/* known: the servers were told that the cluster is new. */
struct copying *copying_new(struct world *world, int nodes, int servers, bool known);
void copying_free(struct copying *copying);

/* --- inputs --- */

/* A node owns the lock `cluster'. */
void copying_owned(struct copying *copying, int node, uint64_t term);
/* The coordinator reopens the copy, as holdfastd does periodically.  This updates a server that another
 * opening with the same term had taken over. */
void copying_anew(struct copying *copying);
void copying_node_starts(struct copying *copying, int node);
void copying_node_ends(struct copying *copying, int node);
void copying_server_ends(struct copying *copying, int server);
void copying_disk_lost(struct copying *copying, int server);
void copying_disk_full(struct copying *copying, int server, bool full);

/* Call this when all stopped processes continue earlier than scheduled. */
void copying_wake(struct copying *copying);

/* When copying_step() has something to do, true ns. */
int64_t copying_deadline(const struct copying *copying);
void copying_step(struct copying *copying);

/* --- queries --- */

/* Whether this server would report a valid copy after a restart. */
bool copying_knows(const struct copying *copying, int server);
/* Whether the current coordinator has had a change acknowledged. */
bool copying_goes_on(const struct copying *copying);

/* --- the world, as the copies see it (world.c) --- */

int64_t world_now(const struct world *world);
/* Returns a random number less than below. */
int64_t world_pick(struct world *world, int64_t below);
void world_say(struct world *world, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Reports a violation: an acknowledged change was lost. */
void world_lost(struct world *world, int node, int change);
/* Returns the latency of a message in ns, or -1 if it is lost. */
int64_t world_trip(struct world *world, int node, int server, bool to_server);
/* When the process can next run, in true ns: now if it is running, INT64_MAX if it is dead. */
int64_t world_node_at(const struct world *world, int node);
int64_t world_server_at(const struct world *world, int server);
/* Whether the server grants locks to this cluster, and therefore also serves its copy. */
bool world_grants(struct world *world, int server);
/* Returns the duration of a disk write in ns. */
int64_t world_write(struct world *world, int server);

#endif
