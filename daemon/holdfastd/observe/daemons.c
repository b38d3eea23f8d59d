/* daemons.c - see daemons.h. */
#include "daemon/holdfastd/observe/daemons.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/socket.h"
#include "proto/conf/web_conf.h"
#include "proto/facts/facts.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/protocol.h"
#include "proto/runner/protocol.h"

/* Each probe wakes up the daemon, which is much of what an idle node spends. */
enum { CALLS_PER_PROBE = 3 };

static void probe_close(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

/* The probe is a connection that sends nothing. A daemon of any version closes it if its event loop works. */
static void probe_socket(int *fd, const char *daemon, const char *path, bool again, struct hf_buf *facts)
{
    char byte;

    if (*fd >= 0 && recv(*fd, &byte, 1, MSG_DONTWAIT) < 0 && errno == EAGAIN) {
        FACT_WRITE(facts, FACT_DAEMON, daemon, "hung");
        return;
    }
    probe_close(fd);
    if (again)
        hf_error_free(hf_socket_connect(path, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, fd));
    if (*fd >= 0)
        shutdown(*fd, SHUT_WR);
}

static void probe_hookd(int *fd, struct hf_buf *facts)
{
    glob_t found = {0};
    bool needed = glob(HOOKS_DIRECTORY "/*.hooks", GLOB_NOSORT, NULL, &found) == 0;

    globfree(&found);
    if (!needed) {
        probe_close(fd);
        return;
    }
    probe_socket(fd, "holdfast-hookd", HOOKS_SOCKET, true, facts);
    if (*fd < 0)
        FACT_WRITE(facts, FACT_DAEMON, "holdfast-hookd", "stopped");
}

static bool process_is_suspended(pid_t pid)
{
    char path[32], line[128] = "";
    const char *name_end = NULL;
    int fd;

    snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0 && read(fd, line, sizeof(line) - 1) > 0)
        name_end = strrchr(line, ')');
    probe_close(&fd);
    return name_end != NULL && (strncmp(name_end, ") T", 3) == 0 || strncmp(name_end, ") D", 3) == 0);
}

/* holdfast-webd has no local socket, but it holds a lock while it runs. */
static void probe_webd(struct hf_buf *facts)
{
    struct flock lock = {.l_type = F_WRLCK};
    int fd;

    if (!HF_WITH_WEB || access(WEB_CONFIG, F_OK) != 0)
        return;
    fd = open(WEB_LOCK, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fcntl(fd, F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK)
        FACT_WRITE(facts, FACT_DAEMON, "holdfast-webd", "stopped");
    else if (process_is_suspended(lock.l_pid))
        FACT_WRITE(facts, FACT_DAEMON, "holdfast-webd", "hung");
    probe_close(&fd);
}

void daemon_probes_init(struct daemon_probes *probes)
{
    *probes = (struct daemon_probes){.guard = -1, .runner = -1, .hookd = -1};
}

/* The node notices a stopped guard or runner by the loss of its own connection. */
void daemon_probes_run(struct daemon_probes *probes, struct hf_buf *facts)
{
    bool again = probes->calls++ % CALLS_PER_PROBE == 0;

    probe_socket(&probes->guard, "holdfast-guard", GUARD_SOCKET, again, facts);
    probe_socket(&probes->runner, "holdfast-runner", RUNNER_SOCKET, again, facts);
    probe_hookd(&probes->hookd, facts);
    probe_webd(facts);
}

void daemon_probes_close(struct daemon_probes *probes)
{
    probe_close(&probes->guard);
    probe_close(&probes->runner);
    probe_close(&probes->hookd);
}
