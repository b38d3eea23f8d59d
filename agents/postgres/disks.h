/* disks.h - the free space on the file systems of the local copy. */
#ifndef HF_AGENTS_POSTGRES_DISKS_H
#define HF_AGENTS_POSTGRES_DISKS_H

#include "agents/postgres/instance.h"

/* Returns a sentence about a file system that is read-only or has little room, or NULL. */
const char *disks_describe_shortage(const struct instance *pg);
/* Returns a directory in which no table can grow, or NULL. */
const char *disks_find_full(const struct instance *pg);
/* Whether pg_wal lacks the room for a new file of this size. */
bool disks_lack_wal_room(const struct instance *pg, uint64_t bytes);

#endif
