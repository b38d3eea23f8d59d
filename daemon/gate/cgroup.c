/* cgroup.c - see cgroup.h. */
#include "daemon/gate/cgroup.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/sched.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "lib/file.h"
#include "proto/runner/gate.h"

enum { LIST_MAX = 64 * 1024 };

/* Next to version 1 controllers, older kernels do not associate sockets with version 2 cgroups. */
struct hf_error *cgroup_check(void)
{
    struct statfs mounted;

    if (statfs(CGROUP_MOUNT, &mounted) == 0 && mounted.f_type == CGROUP2_SUPER_MAGIC)
        return NULL;
    return hf_error_new(HF_FAILED, "the service gate needs cgroup v2 on " CGROUP_MOUNT);
}

char *cgroup_of_process(pid_t pid)
{
    static const char unified[] = "\n0::";
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%d/cgroup", (int)pid);
    HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0};
    const char *line;

    hf_buf_puts(&lines, "\n");
    if (hf_read_file(path, LIST_MAX, &lines) != 0)
        return NULL;
    line = strstr(hf_buf_text(&lines), unified);
    if (line == NULL)
        return NULL;
    line += strlen(unified);
    return hf_strndup(line, strcspn(line, "\n"));
}

char *cgroup_for_resource(const char *resource, bool is_unit)
{
    HF_CLEANUP(hf_freep) char *name = is_unit ? gate_slice(resource) : cgroup_of_process(getpid());

    if (is_unit)
        return hf_asprintf("/" GATE_PARENT_SLICE "/%s", name);
    return hf_asprintf("%s/gate-%s", name == NULL || strcmp(name, "/") == 0 ? "" : name, resource);
}

bool cgroup_contains(const char *path, const char *descendant)
{
    size_t length = strlen(path);

    return strncmp(path, descendant, length) == 0 &&
           (descendant[length] == '\0' || descendant[length] == '/');
}

bool cgroup_is_populated(const char *path)
{
    HF_CLEANUP(hf_freep) char *file = hf_asprintf(CGROUP_MOUNT "%s/cgroup.events", path);
    HF_CLEANUP(hf_buf_free) struct hf_buf events = {0};

    return hf_read_file(file, LIST_MAX, &events) == 0 && strstr(hf_buf_text(&events), "populated 1") != NULL;
}

struct hf_error *cgroup_create(const char *path)
{
    HF_CLEANUP(hf_freep) char *directory = hf_asprintf(CGROUP_MOUNT "%s/", path);

    for (char *end = directory + strlen(CGROUP_MOUNT); (end = strchr(end + 1, '/')) != NULL; *end = '/') {
        *end = '\0';
        if (mkdir(directory, 0755) != 0 && errno != EEXIST)
            return hf_error_errno(errno, "cannot create the cgroup %s", directory);
    }
    return NULL;
}

int cgroup_open(const char *path)
{
    HF_CLEANUP(hf_freep) char *directory = hf_asprintf(CGROUP_MOUNT "%s", path);

    return open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

int cgroup_open_locked(const char *path)
{
    int cgroup = cgroup_open(path);

    if (cgroup >= 0)
        flock(cgroup, LOCK_EX);
    return cgroup;
}

void cgroup_remove(const char *path)
{
    HF_CLEANUP(hf_freep) char *directory = hf_asprintf(CGROUP_MOUNT "%s", path);

    rmdir(directory);
}

/* Moving a process instead would wait for an RCU grace period, which takes tens of milliseconds. */
pid_t cgroup_fork(int cgroup)
{
    struct clone_args arguments = {
        .flags = CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = (__u64)cgroup};

    return (pid_t)syscall(SYS_clone3, &arguments, sizeof(arguments));
}
