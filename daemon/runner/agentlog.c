/* agentlog.c - see agentlog.h. */
#include "daemon/runner/agentlog.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"

enum { LOG_READ = 16384 };

static const char name[] = "/log";

char *runner_agentlog_open(void)
{
    char folder[] = HF_RUNDIR "/agent-XXXXXX";

    return mkdtemp(folder) == NULL ? NULL : hf_asprintf("%s%s", folder, name);
}

char *runner_agentlog_read(const char *path)
{
    int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    char *text = hf_calloc(LOG_READ + 1, 1);

    if (fd < 0)
        return text;
    if (read(fd, text, LOG_READ) < 0)
        text[0] = '\0';
    close(fd);
    return text;
}

char *runner_agentlog_note(const char *path)
{
    return hf_asprintf("%.*s/agent", (int)(strrchr(path, '/') - path), path);
}

void runner_agentlog_close(char *path)
{
    HF_CLEANUP(hf_freep) char *note = NULL;

    if (path == NULL)
        return;
    note = runner_agentlog_note(path);
    unlink(note);
    unlink(path);
    path[strlen(path) - strlen(name)] = '\0';
    rmdir(path);
    free(path);
}
