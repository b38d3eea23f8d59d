/* watchers.c - see watchers.h. */
#include "daemon/holdfastd/observe/watchers.h"

#include <glob.h>
#include <string.h>

#include "proto/guard/watcher.h"

#define WATCHER_FILES HF_RUNDIR "/" WATCHER_PREFIX

static bool watcher_is_lost(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    pid_t pid;
    bool is_lost = fd >= 0 && !watcher_works(fd, &pid);

    if (fd >= 0)
        close(fd);
    return is_lost;
}

void watchers_probe(void (*step)(void *context, struct node_event *event), void *context)
{
    glob_t found = {0};

    glob(WATCHER_FILES "*", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        if (watcher_is_lost(found.gl_pathv[i]))
            step(context, &(struct node_event){.type = NODE_UNWATCHED,
                                               .unwatched = found.gl_pathv[i] + strlen(WATCHER_FILES)});
    globfree(&found);
}
