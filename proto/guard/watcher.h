/* watcher.h - the file by which the watcher of a VIP's tracked items shows that it works.
 *
 * The file lies in the runtime directory, and its name is WATCHER_PREFIX and the VIP's id.  The watcher holds
 * a lock on it, and touches it every two seconds.  The kernel releases the lock when the watcher dies, and
 * tells who holds it, so there is no stale process id. */
#ifndef HF_PROTO_GUARD_WATCHER_H
#define HF_PROTO_GUARD_WATCHER_H

#include <fcntl.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define WATCHER_PREFIX "watch-"

enum { WATCHER_HUNG_S = 3 };

/* Whether the watcher of this open file is alive and does not hang.  *pid is 0 if it is dead. */
static inline bool watcher_works(int fd, pid_t *pid)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    bool is_held = fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    struct stat status;

    *pid = is_held ? lock.l_pid : 0;
    return is_held && (fstat(fd, &status) != 0 || status.st_mtime >= time(NULL) - WATCHER_HUNG_S);
}

#endif
