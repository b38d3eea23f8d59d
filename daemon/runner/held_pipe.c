/* held_pipe.c - ends an agent's wait for a service's pipe; see held_pipe.h.
 *
 * A shell treats a read error as end of file.  So the read end is made non-blocking, which does not affect
 * the writers.  SIGSTOP and SIGCONT then make the reader repeat its read(). */
#include "daemon/runner/held_pipe.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/pidfd.h"

/* An agent with more processes than this is not inspected. */
enum { FAMILY_MAX = 256, NAME_SIZE = 64 };

struct family {
    pid_t members[FAMILY_MAX]; /* the agent first */
    int count;
};

/* Reads /proc/PID/name as a string.  Returns false on failure. */
static bool held_read(pid_t pid, const char *name, char *text, size_t size)
{
    char path[NAME_SIZE];

    snprintf(path, sizeof(path), "/proc/%d/%s", pid, name);

    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t length = fd < 0 ? -1 : read(fd, text, size - 1);

    if (fd >= 0)
        close(fd);
    text[length < 0 ? 0 : length] = '\0';
    return length >= 0;
}

/* Lists the agent and its descendants.  Returns false if the kernel does not report them, or there are too
 * many. */
static bool find_family(pid_t agent, struct family *family)
{
    family->members[0] = agent;
    family->count = 1;
    for (int i = 0; i < family->count; i++) {
        char name[NAME_SIZE], text[4096], *next = text, *end;
        pid_t pid = family->members[i];

        snprintf(name, sizeof(name), "task/%d/children", pid);
        if (!held_read(pid, name, text, sizeof(text)) && i == 0)
            return false;
        for (long child = strtol(next, &end, 10); end != next; child = strtol(next, &end, 10)) {
            if (family->count == FAMILY_MAX)
                return false;
            family->members[family->count++] = (pid_t)child;
            next = end;
        }
    }
    return true;
}

pid_t runner_held_first_child(pid_t parent)
{
    char name[NAME_SIZE], text[NAME_SIZE];

    snprintf(name, sizeof(name), "task/%d/children", parent);
    held_read(parent, name, text, sizeof(text));
    return text[0] == '\0' ? parent : (pid_t)strtol(text, NULL, 10);
}

/* Reads a descriptor's link, such as "pipe:[4711]".  Returns false if it is not a pipe. */
static bool pipe_name(pid_t pid, int fd, char name[NAME_SIZE])
{
    char path[NAME_SIZE];

    snprintf(path, sizeof(path), "/proc/%d/fd/%d", pid, fd);

    ssize_t length = readlink(path, name, NAME_SIZE - 1);

    name[length < 0 ? 0 : length] = '\0';
    return strncmp(name, "pipe:", 5) == 0;
}

/* The descriptor of the pipe that a process is blocked reading from, or -1. */
static int reads_from(pid_t pid, char pipe[NAME_SIZE])
{
    char text[256], *end;

    /* the system call's number and its arguments, or "running" */
    if (!held_read(pid, "syscall", text, sizeof(text)) || strtol(text, &end, 10) != SYS_read || end == text)
        return -1;

    int fd = (int)strtol(end, NULL, 16);

    return pipe_name(pid, fd, pipe) ? fd : -1;
}

static bool may_write(pid_t pid, int fd)
{
    static const char label[] = "flags:";
    char name[NAME_SIZE], text[256];

    snprintf(name, sizeof(name), "fdinfo/%d", fd);
    held_read(pid, name, text, sizeof(text));

    const char *line = strstr(text, label);

    return line != NULL && (strtol(line + strlen(label), NULL, 8) & O_ACCMODE) != O_RDONLY;
}

static bool writes_to(pid_t pid, const char *pipe)
{
    char path[NAME_SIZE], name[NAME_SIZE];
    struct dirent *entry;
    bool found = false;

    snprintf(path, sizeof(path), "/proc/%d/fd", pid);

    DIR *files = opendir(path);

    while (files != NULL && !found && (entry = readdir(files)) != NULL) {
        int fd = (int)strtol(entry->d_name, NULL, 10);

        found = entry->d_name[0] != '.' && pipe_name(pid, fd, name) && strcmp(name, pipe) == 0 &&
                may_write(pid, fd);
    }
    if (files != NULL)
        closedir(files);
    return found;
}

static bool is_member(const struct family *family, pid_t pid)
{
    for (int i = 0; i < family->count; i++)
        if (family->members[i] == pid)
            return true;
    return false;
}

/* Whether services, and nobody else, can write to the pipe. */
static bool held_by_services(const struct family *family, const char *pipe, bool orphans)
{
    struct dirent *entry;
    int services = 0;

    /* Most agents are waiting for their own child, which can be seen without scanning all processes. */
    for (int i = 0; i < family->count; i++)
        if (writes_to(family->members[i], pipe))
            return false;

    DIR *proc = opendir("/proc");

    while (proc != NULL && services >= 0 && (entry = readdir(proc)) != NULL) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

        if (pid <= 0 || is_member(family, pid) || !writes_to(pid, pipe))
            continue;
        services = orphans || getsid(pid) != getsid(family->members[0]) ? services + 1 : -1;
    }
    if (proc != NULL)
        closedir(proc);
    return services > 0;
}

/* Makes the read end non-blocking, and makes the reader retry. */
static int release(pid_t reader, int fd)
{
    int pidfd = hf_pidfd_open(reader);
    int pipe = pidfd < 0 ? -1 : hf_pidfd_getfd(pidfd, fd);

    if (pipe >= 0) {
        fcntl(pipe, F_SETFL, fcntl(pipe, F_GETFL) | O_NONBLOCK);
        hf_pidfd_signal(pidfd, SIGSTOP);
        hf_pidfd_signal(pidfd, SIGCONT);
    }
    if (pidfd >= 0)
        close(pidfd);
    return pipe;
}

int runner_held_release(pid_t agent, bool orphans)
{
    struct family family;
    char pipe[NAME_SIZE];

    if (!find_family(agent, &family))
        return -1;
    for (int i = 0; i < family.count; i++) {
        int fd = reads_from(family.members[i], pipe);

        if (fd >= 0 && held_by_services(&family, pipe, orphans))
            return release(family.members[i], fd);
    }
    return -1;
}

static void program_of(pid_t pid, char path[PATH_MAX])
{
    char link[NAME_SIZE];

    snprintf(link, sizeof(link), "/proc/%d/exe", pid);

    ssize_t length = readlink(link, path, PATH_MAX - 1);

    path[length < 0 ? 0 : length] = '\0';
}

char *runner_held_by(pid_t agent)
{
    struct family family;
    char own[PATH_MAX], path[PATH_MAX], words[256] = "", name[NAME_SIZE];

    if (!find_family(agent, &family))
        return NULL;
    program_of(agent, own);
    for (int i = 1; i < family.count; i++) {
        program_of(family.members[i], path);
        if (path[0] == '\0' || strcmp(path, own) == 0 ||
            !held_read(family.members[i], "comm", name, sizeof(name)) || strcmp(name, "sleep\n") == 0 ||
            !held_read(family.members[i], "cmdline", words, sizeof(words)))
            continue;
        for (size_t at = strlen(words); at + 1 < sizeof(words) && words[at + 1] != '\0'; at = strlen(words))
            words[at] = ' ';
        return words[0] == '\0' ? NULL : hf_strdup(words);
    }
    return NULL;
}
