/* unit_kill.c - see unit_kill.h. */
#include "daemon/runner/unit_kill.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/runner/unit_parts.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/durable.h"
#include "lib/file.h"

/* This file has a name or a pattern on each line. */
#define NOTE "%s/.holdfast-parts-%s"

enum { FILE_MAX = 4 * 1024 * 1024, ROUNDS_MAX = 10 };

/* --- the note --- */

void unit_kill_prepare(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf(NOTE, root, unit);
    HF_CLEANUP(unit_set_clear) struct unit_set parts = unit_parts_foresee(bus, root, unit);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0}, old = {0};
    int failure;

    for (size_t i = 1; i < parts.count; i++)
        hf_buf_printf(&text, "%s\n", parts.names[i]);
    hf_read_file(note, FILE_MAX, &old);
    if (parts.count == 0 || strcmp(hf_buf_text(&old), hf_buf_text(&text)) == 0)
        return;
    failure = hf_replace_file(note, hf_buf_text(&text), text.length, 0644, (gid_t)-1);
    if (failure != 0)
        fprintf(stderr, "%s: %s\n", note, strerror(failure));
}

void unit_kill_forget(const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf(NOTE, root, unit);

    unlink(note);
}

static struct unit_set kill_recall(const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf(NOTE, root, unit), *text = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct unit_set patterns = {0};

    unit_set_add(&patterns, unit);
    hf_read_file(note, FILE_MAX, &bytes);
    text = hf_buf_take(&bytes);
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (*line != '\0')
            unit_set_add(&patterns, line);
    return patterns;
}

/* --- the cgroups --- */

/* Linux has had cgroup.kill since version 5.14. */
static bool kill_atomically(const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/cgroup.kill", cgroup);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool done = fd >= 0 && hf_write_all(fd, "1", 1) == 0;

    if (fd >= 0)
        close(fd);
    return done;
}

/* Returns whether there was a process. */
static bool kill_each_process(const char *cgroup)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/cgroup.procs", cgroup), *text = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    bool found = false;

    if (hf_read_file(path, FILE_MAX, &bytes) != 0)
        return false;
    text = hf_buf_take(&bytes);
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        pid_t pid = (pid_t)strtol(line, NULL, 10);

        if (pid > 1 && kill(pid, SIGKILL) == 0)
            found = true;
    }
    return found;
}

/* systemd puts an underscore before a name that could clash with one of the kernel's. */
static bool kill_matches(const struct unit_set *patterns, const char *name)
{
    for (size_t i = 0; i < patterns->count; i++)
        if (fnmatch(patterns->names[i], name + (*name == '_'), FNM_NOESCAPE) == 0)
            return true;
    return false;
}

/* Kills the matching units below a slice, or the whole cgroup if patterns is NULL.  The search enters only
 * slices, because a container or a user's manager may have a unit of the same name. */
static void kill_below(const char *cgroup, const struct unit_set *patterns)
{
    DIR *directory;

    if (patterns == NULL && kill_atomically(cgroup))
        return;
    for (int round = 0; patterns == NULL && round < ROUNDS_MAX && kill_each_process(cgroup); round++)
        continue; /* a process may have forked */
    directory = opendir(cgroup);
    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        const char *name = entry->d_name;
        HF_CLEANUP(hf_freep) char *child = hf_asprintf("%s/%s", cgroup, name);

        if (entry->d_type != DT_DIR || strcmp(name, ".") == 0 || strcmp(name, "..") == 0)
            continue;
        if (patterns == NULL || kill_matches(patterns, name))
            kill_below(child, NULL);
        else if (fnmatch("*.slice", name, 0) == 0)
            kill_below(child, patterns);
    }
    closedir(directory);
}

/* With cgroup v1, systemd tracks processes in a hierarchy of its own. */
void unit_kill_now(const char *root, const char *unit)
{
    HF_CLEANUP(unit_set_clear) struct unit_set patterns = kill_recall(root, unit);
    bool is_v2 = access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0;

    kill_below(is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/systemd", &patterns);
    fprintf(stderr, "killed %s without systemd, because another node is about to start it\n", unit);
}

/* --- the timer --- */

pid_t unit_kill_at(const char *root, const char *unit, int64_t time)
{
    pid_t killer = fork();

    if (killer < 0)
        fprintf(stderr, "cannot prepare to kill %s: %s\n", unit, strerror(errno));
    if (killer != 0)
        return killer;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (int64_t left; (left = time - hf_monotonic_ms()) > 0;)
        hf_sleep_ms(left);
    unit_kill_now(root, unit);
    _exit(0);
}

void unit_kill_cancel(pid_t *killer)
{
    if (*killer <= 0)
        return;
    kill(*killer, SIGKILL);
    waitpid(*killer, NULL, 0);
    *killer = -1;
}
