/* watchdog_sysfs.c - see watchdog_sysfs.h. */
#include "proto/guard/watchdog_sysfs.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { MISC_MAJOR = 10, WATCHDOG_MINOR = 130 };

bool watchdog_is_legacy(const char *device)
{
    struct stat info;

    return stat(device, &info) == 0 && S_ISCHR(info.st_mode) && major(info.st_rdev) == MISC_MAJOR &&
           minor(info.st_rdev) == WATCHDOG_MINOR;
}

bool watchdog_sysfs_path(const char *device, const char *attribute, char path[WATCHDOG_SYSFS_PATH])
{
    struct stat info;

    if (stat(device, &info) != 0 || !S_ISCHR(info.st_mode))
        return false;
    if (watchdog_is_legacy(device))
        snprintf(path, WATCHDOG_SYSFS_PATH, "/sys/class/watchdog/watchdog0/%s", attribute);
    else
        snprintf(path, WATCHDOG_SYSFS_PATH, "/sys/dev/char/%u:%u/%s", major(info.st_rdev),
                 minor(info.st_rdev), attribute);
    return true;
}

char watchdog_sysfs_initial(const char *device, const char *attribute)
{
    char path[WATCHDOG_SYSFS_PATH], answer = '?';
    int file = watchdog_sysfs_path(device, attribute, path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;

    if (file < 0)
        return answer;
    if (read(file, &answer, 1) != 1)
        answer = '?';
    close(file);
    return answer;
}

bool watchdog_may_be_armed(const char *device, const char *mark)
{
    char state = watchdog_sysfs_initial(device, "state"); /* "active" or "inactive" */

    return state == 'a' || (state == '?' && mark != NULL && access(mark, F_OK) == 0);
}
