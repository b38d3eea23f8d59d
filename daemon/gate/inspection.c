/* inspection.c - see inspection.h. */
#include "daemon/gate/inspection.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "daemon/gate/cgroup.h"
#include "lib/file.h"

enum {
    LIST_MAX = 16 * 1024 * 1024,
    /* Listening and inherited sockets have low numbers, and a server may have a million other descriptors. */
    DESCRIPTORS_MAX = 256,
    INIT = 1,
};

/* Process ids or inode numbers. */
struct numbers {
    long long *at;
    size_t count, capacity;
};

static void numbers_free(struct numbers *numbers)
{
    free(numbers->at);
}

static void numbers_add(struct numbers *numbers, long long number)
{
    hf_grow(&numbers->at, &numbers->capacity, numbers->count + 1, sizeof(*numbers->at));
    numbers->at[numbers->count++] = number;
}

static bool numbers_have(const struct numbers *numbers, long long number)
{
    for (size_t i = 0; i < numbers->count; i++)
        if (numbers->at[i] == number)
            return true;
    return false;
}

/* A process can exit at any time, so a missing file counts as empty. */
static void numbers_read(struct numbers *numbers, const char *directory, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", directory, name);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    char *end;

    hf_read_file(path, LIST_MAX, &text);
    for (const char *next = hf_buf_text(&text);; next = end) {
        long long number = strtoll(next, &end, 10);

        if (end == next)
            return;
        numbers_add(numbers, number);
    }
}

static void each_subdirectory(const char *path, void (*visit)(const char *path, struct numbers *found),
                              struct numbers *found)
{
    DIR *directory = opendir(path);

    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (entry->d_type != DT_DIR || entry->d_name[0] == '.')
            continue;

        HF_CLEANUP(hf_freep) char *child = hf_asprintf("%s/%s", path, entry->d_name);

        visit(child, found);
    }
    closedir(directory);
}

static char *describe_process(long long pid)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%lld/comm", pid);
    HF_CLEANUP(hf_buf_free) struct hf_buf name = {0};

    hf_read_file(path, LIST_MAX, &name);
    return hf_asprintf("process %lld (%.*s)", pid, (int)strcspn(hf_buf_text(&name), "\n"),
                       hf_buf_text(&name));
}

/* --- processes --- */

static void list_members(const char *directory, struct numbers *members)
{
    numbers_read(members, directory, "cgroup.procs");
    each_subdirectory(directory, list_members, members);
}

static void list_children_of_thread(const char *directory, struct numbers *children)
{
    numbers_read(children, directory, "children");
}

static char *find_stray_child(long long parent, const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *threads = hf_asprintf("/proc/%lld/task", parent);
    HF_CLEANUP(numbers_free) struct numbers children = {0};

    each_subdirectory(threads, list_children_of_thread, &children);
    for (size_t i = 0; i < children.count; i++) {
        HF_CLEANUP(hf_freep) char *place = cgroup_of_process((pid_t)children.at[i]);

        if (place == NULL || cgroup_contains(cgroup, place))
            continue;

        HF_CLEANUP(hf_freep) char *process = describe_process(children.at[i]);

        return hf_asprintf(
            "%s is in the cgroup %s; hint: start it without su or PAM, for example with setpriv", process,
            place);
    }
    return NULL;
}

/* --- sockets --- */

static bool is_ip_socket(const char *path)
{
    static const char *const protocols[] = {"TCP", "UDP", "SCTP", "MPTCP", "RAW", "PING"};
    char protocol[32] = "";

    if (getxattr(path, "system.sockprotoname", protocol, sizeof(protocol) - 1) < 0)
        return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(protocols); i++)
        if (strncmp(protocol, protocols[i], strlen(protocols[i])) == 0)
            return true;
    return false;
}

static void list_sockets(long long pid, struct numbers *inodes)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%lld/fd", pid);
    DIR *directory = opendir(path);
    const struct dirent *entry;

    if (directory == NULL)
        return;
    for (int seen = 0; (pid == INIT || seen < DESCRIPTORS_MAX) && (entry = readdir(directory)) != NULL;
         seen++) {
        HF_CLEANUP(hf_freep) char *link = hf_asprintf("%s/%s", path, entry->d_name);
        char target[32] = "";

        /* Following a link to a file could block on a lost network file system. */
        if (readlink(link, target, sizeof(target) - 1) > 0 && strncmp(target, "socket:[", 8) == 0 &&
            is_ip_socket(link))
            numbers_add(inodes, strtoll(target + 8, NULL, 10));
    }
    closedir(directory);
}

/* A socket belongs to the cgroup of its creator, so the gate does not see those of socket activation. */
static void inspect_sockets(long long pid, const struct numbers *of_init, struct inspection *found)
{
    HF_CLEANUP(numbers_free) struct numbers sockets = {0};

    list_sockets(pid, &sockets);
    found->has_sockets = found->has_sockets || sockets.count > 0;
    for (size_t i = 0; i < sockets.count && found->leak == NULL; i++) {
        if (!numbers_have(of_init, sockets.at[i]))
            continue;

        HF_CLEANUP(hf_freep) char *process = describe_process(pid);

        found->leak =
            hf_asprintf("%s uses a socket that systemd holds; hint: disable socket activation", process);
    }
}

struct inspection inspect(const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *directory = hf_asprintf(CGROUP_MOUNT "%s", cgroup);
    HF_CLEANUP(numbers_free) struct numbers members = {0};
    HF_CLEANUP(numbers_free) struct numbers of_init = {0};
    struct inspection found = {.leak = find_stray_child(getpid(), cgroup)};

    list_members(directory, &members);
    list_sockets(INIT, &of_init);
    found.has_processes = members.count > 0;
    for (size_t i = 0; i < members.count && found.leak == NULL; i++) {
        found.leak = find_stray_child(members.at[i], cgroup);
        inspect_sockets(members.at[i], &of_init, &found);
    }
    return found;
}
