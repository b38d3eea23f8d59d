/* stuck.c - see stuck.h.
 *
 * A note has one line for each group: its id, and the clock tick of the kill.  A process that began later
 * belongs to another group with the same id. */
#include "daemon/runner/stuck.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/clock.h"
#include "lib/file.h"

enum { FILE_MAX = 64 * 1024 };
enum { STATE_FIELD = 3, GROUP_FIELD = 5, BEGAN_FIELD = 22 }; /* of /proc/PID/stat; see proc(5) */

static char *stuck_path(const char *resource)
{
    return hf_asprintf(HF_RUNDIR "/killed-%s", resource);
}

void runner_stuck_note(const char *resource, const char *task, pid_t group)
{
    bool matters = strcmp(task, "start") == 0 || strcmp(task, "demote") == 0 || strcmp(task, "stop") == 0;
    HF_CLEANUP(hf_freep) char *path = stuck_path(resource);
    FILE *file = matters && strchr(resource, '/') == NULL ? fopen(path, "ae") : NULL;

    if (file == NULL)
        return;
    fprintf(file, "%d %lld\n", (int)group, (long long)(hf_boottime_ms() * sysconf(_SC_CLK_TCK) / 1000));
    fclose(file);
}

/* fields begins with the state. */
static long long stuck_field(const char *fields, int number)
{
    for (int at = STATE_FIELD; at < number && fields != NULL; at++)
        fields = strchr(fields + 1, ' ');
    return fields != NULL ? strtoll(fields, NULL, 10) : 0;
}

static bool stuck_is_noted(const char *note, long long group, long long began)
{
    for (char *end; *note != '\0'; note = end) {
        long long noted = strtoll(note, &end, 10), killed_at = strtoll(end, &end, 10);

        if (end == note)
            break;
        if (noted == group && began <= killed_at)
            return true;
    }
    return false;
}

static char *stuck_describe(const char *stat_path, const char *note)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf stat = {0};
    const char *name, *end;

    if (hf_read_file(stat_path, FILE_MAX, &stat) != 0)
        return NULL;
    name = strchr(hf_buf_text(&stat), '(');
    end = strrchr(hf_buf_text(&stat), ')');
    if (name == NULL || end == NULL || end[1] != ' ' || end[2] == 'Z' ||
        !stuck_is_noted(note, stuck_field(end + 2, GROUP_FIELD), stuck_field(end + 2, BEGAN_FIELD)))
        return NULL;
    return hf_asprintf(
        "%.*s (process %ld) of an earlier operation is stuck in the kernel, and may still write; "
        "hint: repair the storage that it waits for, or reset the node",
        (int)(end - name - 1), name + 1, strtol(stat.data, NULL, 10));
}

char *runner_stuck_find(const char *resource)
{
    HF_CLEANUP(hf_freep) char *path = stuck_path(resource);
    HF_CLEANUP(hf_buf_free) struct hf_buf note = {0};
    glob_t found = {0};
    char *process = NULL;

    if (hf_read_file(path, FILE_MAX, &note) != 0)
        return NULL;
    glob("/proc/[0-9]*/stat", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && process == NULL; i++)
        process = stuck_describe(found.gl_pathv[i], hf_buf_text(&note));
    globfree(&found);
    if (process == NULL)
        unlink(path);
    return process;
}
