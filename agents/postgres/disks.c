/* disks.c - see disks.h. */
#include "agents/postgres/disks.h"

#include <sys/statvfs.h>

#include "agents/postgres/files.h"

enum { SPARE_BYTES = 32 << 20, FULL_BYTES = 64 << 10, UNUSABLE = -1 };

static int64_t disk_room(const char *path)
{
    struct statvfs space;

    return statvfs(path, &space) == 0 && !(space.f_flag & ST_RDONLY)
               ? (int64_t)((uint64_t)space.f_bavail * space.f_frsize)
               : UNUSABLE;
}

const char *disks_describe_shortage(const struct instance *pg)
{
    EACH_PATH (path, pg, instance_path(pg, "{base,pg_wal,pg_tblspc/*}")) {
        int64_t room = disk_room(path);

        if (room < SPARE_BYTES)
            return TEXT(pg, "the file system of %s on %s is %s", files_resolve(pg, path), pg->node,
                        room == UNUSABLE ? "missing or read-only" : "full or nearly full");
    }
    return NULL;
}

/* pg_wal does not count, because the server reuses its files, and exits if it cannot. */
const char *disks_find_full(const struct instance *pg)
{
    EACH_PATH (path, pg, instance_path(pg, "{base,pg_tblspc/*}")) {
        int64_t room = disk_room(path);

        if (room != UNUSABLE && room < FULL_BYTES)
            return files_resolve(pg, path);
    }
    return NULL;
}

bool disks_lack_wal_room(const struct instance *pg, uint64_t bytes)
{
    return disk_room(instance_path(pg, "pg_wal")) < (int64_t)bytes;
}
