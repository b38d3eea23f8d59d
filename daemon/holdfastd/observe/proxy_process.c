/* proxy_process.c - see proxy_process.h. */
#include "daemon/holdfastd/observe/proxy_process.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "lib/file.h"

enum { FILE_MAX = 64 * 1024 };

/* Returns "" if the file cannot be read.  The caller frees the result. */
static char *read_proc(long pid, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%ld/task/%ld/%s", pid, pid, name);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    return hf_strdup(hf_read_file(path, FILE_MAX, &text) == 0 ? hf_buf_text(&text) : "");
}

/* The letter that ps(1) shows, or 0 if there is no such process. */
static char state_of(long pid)
{
    HF_CLEANUP(hf_freep) char *stat = read_proc(pid, "stat");
    const char *name_end = strrchr(stat, ')');

    if (name_end == NULL || name_end[1] == '\0')
        return '\0';
    return name_end[2];
}

long proxy_process_newest_child(long pid)
{
    HF_CLEANUP(hf_freep) char *children = read_proc(pid, "children");
    char *rest = children;
    long newest = 0;

    for (long child; (child = strtol(rest, &rest, 10)) > 0;)
        newest = child;
    return newest;
}

bool proxy_process_each_member(int group, bool (*visit)(long pid, void *context), void *context)
{
    DIR *processes = opendir("/proc");
    bool goes_on = true;

    if (processes == NULL)
        return false;
    for (const struct dirent *entry; goes_on && (entry = readdir(processes)) != NULL;) {
        long pid = strtol(entry->d_name, NULL, 10);

        if (pid > 0 && getpgid((pid_t)pid) == group)
            goes_on = visit(pid, context);
    }
    closedir(processes);
    return goes_on;
}

bool proxy_process_is_stopped(long pid)
{
    char state = state_of(pid);

    return state == 'T' || state == 't';
}

/* Some kernels do not name the function in which a process sleeps.  HAProxy's own watchdog ends a worker that
 * loops. */
bool proxy_process_is_stuck(long pid)
{
    HF_CLEANUP(hf_freep) char *function = read_proc(pid, "wchan");
    char state = state_of(pid);

    if (state != 'S')
        return state == 'T' || state == 't' || state == 'D';
    return strlen(function) > 1 && strstr(function, "poll") == NULL && strstr(function, "select") == NULL;
}

/* The kernel hands out the lowest free descriptor, so the highest is in use only when they have run out. */
static bool lacks_descriptors(long pid)
{
    static const char label[] = "Max open files";
    HF_CLEANUP(hf_freep) char *limits = read_proc(pid, "limits"), *path = NULL;
    const char *line = strstr(limits, label);
    long limit = line != NULL ? strtol(line + strlen(label), NULL, 10) : 0;
    char target[1];

    path = hf_asprintf("/proc/%ld/fd/%ld", pid, limit - 1);
    return limit > 0 && readlink(path, target, sizeof(target)) > 0;
}

int proxy_process_group(const char *pid_file)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    long group = hf_read_file(pid_file, FILE_MAX, &text) == 0 ? strtol(hf_buf_text(&text), NULL, 10) : 0;

    return group > 1 && group <= INT32_MAX ? (int)group : 0;
}

/* The leader stays a zombie while the agent runner hangs. */
enum node_proxy_state proxy_process_state(int group, bool look_for_hang)
{
    if ((kill(-group, 0) != 0 && errno == ESRCH) || state_of(group) == 'Z')
        return PROXY_GONE;
    if (look_for_hang && state_of(group) == '\0')
        return PROXY_GONE; /* only a worker that hangs outlives HAProxy's master */
    if (look_for_hang && (proxy_process_is_stuck(proxy_process_newest_child(group)) ||
                          lacks_descriptors(proxy_process_newest_child(group))))
        return PROXY_STUCK;
    return PROXY_RUNS;
}

static bool is_ready(long pid)
{
    return state_of(pid) != 'Z' && !proxy_process_is_stuck(pid) && !lacks_descriptors(pid);
}

static bool has_ready_children(long pid)
{
    HF_CLEANUP(hf_freep) char *children = read_proc(pid, "children");
    char *rest = children;

    for (long child; (child = strtol(rest, &rest, 10)) > 0;)
        if (!is_ready(child))
            return false;
    return rest != children;
}

/* A master without workers counts as one that is not ready, because it waits for signals. */
static bool count_ready_worker(long pid, void *context)
{
    size_t *count = context;

    if (proxy_process_newest_child(pid) != 0)
        return true;
    ++*count;
    return is_ready(pid);
}

/* During a binary upgrade, the group has two masters, and afterwards it has lost its leader. */
bool proxy_process_has_ready_workers(int group)
{
    size_t count = 0;

    return has_ready_children(group) ||
           (proxy_process_each_member(group, count_ready_worker, &count) && count > 0);
}
