/* locks.c - see locks.h. */
#include "cli/files/locks.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

int file_lock_take(const char *name, bool wait)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(FILES_RUN "/%s", name);
    struct flock whole = {.l_type = F_WRLCK};
    int lock =
        mkdir(FILES_RUN, 0700) != 0 && errno != EEXIST ? -1 : open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    if (lock >= 0 && fcntl(lock, wait ? F_OFD_SETLKW : F_OFD_SETLK, &whole) != 0)
        file_lock_release(&lock);
    return lock;
}

void file_lock_release(int *lock)
{
    if (*lock >= 0)
        close(*lock);
    *lock = -1;
}

bool file_lock_write(int lock, const char *text)
{
    return ftruncate(lock, 0) == 0 && pwrite(lock, text, strlen(text), 0) == (ssize_t)strlen(text) &&
           futimens(lock, NULL) == 0;
}

bool file_lock_is_pushing(struct stamp *stamp)
{
    HF_CLEANUP(file_lock_release) int lock = open(FILES_RUN "/push", O_RDONLY | O_CLOEXEC);
    struct flock whole = {.l_type = F_WRLCK};
    char text[sizeof(stamp->text)] = "";
    struct stat status;

    if (lock < 0 || fcntl(lock, F_OFD_GETLK, &whole) != 0 || whole.l_type == F_UNLCK ||
        fstat(lock, &status) != 0 || time(NULL) - status.st_mtime > FILES_SILENCE_S ||
        read(lock, text, sizeof(text) - 1) < 0)
        return false;
    *stamp = stamp_parse(text);
    return true;
}
