/* disks.h - the free space on the file systems of the local copy. */
#ifndef HF_AGENTS_POSTGRES_DISKS_H
#define HF_AGENTS_POSTGRES_DISKS_H

#include "agents/postgres/instance.h"

/* Returns a sentence about a file system that is read-only or has little room, or NULL. */
const char *disks_describe_shortage(const struct instance *pg);
/* Returns a directory in which no table can grow, or NULL. */
const char *disks_find_full(const struct instance *pg);

#endif
