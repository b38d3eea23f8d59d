/* leftover.c - see leftover.h. */
#include "daemon/runner/leftover.h"

#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/runner/agentlog.h"
#include "daemon/runner/queue.h"
#include "daemon/runner/stuck.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/log.h"

enum { LOOK_MS = 20, LINE = 1024, TASK_FIELD = 4 };

/* The start time distinguishes a process from a later one with the same pid. */
struct process {
    int pid, parent;
    unsigned long long began;
};

/* The first line of a file; "" if there is none. */
static char *read_line(const char *path)
{
    char *text = hf_calloc(1, LINE);
    FILE *file = fopen(path, "re");

    if (file == NULL)
        return text;
    (void)!fgets(text, LINE, file);
    fclose(file);
    return text;
}

/* Parses field number `at' of words, counting from 1.  Returns 0 if it is missing. */
static unsigned long long number_at(const char *words, int at)
{
    for (; at > 1 && *words != '\0'; at--)
        words += strcspn(words, " ") + 1;
    return strtoull(words, NULL, 10);
}

static bool read_process(int pid, struct process *process)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%d/stat", pid);
    HF_CLEANUP(hf_freep) char *text = read_line(path);
    const char *behind_name = strrchr(text, ')');

    if (behind_name == NULL || strlen(behind_name) < 3)
        return false;
    /* The first field after the name is field 3 of proc(5), the state. */
    *process = (struct process){
        .pid = pid, .parent = (int)number_at(behind_name + 2, 2), .began = number_at(behind_name + 2, 20)};
    return true;
}

void runner_leftover_note(const char *log, pid_t agent, const struct operation *call)
{
    HF_CLEANUP(hf_freep) char *path = runner_agentlog_note(log);
    struct process process;
    FILE *file;

    if (!read_process(agent, &process))
        return;
    file = fopen(path, "we");
    if (file == NULL)
        return;
    fprintf(file, "%d %d %llu %s %s\n", process.pid, process.parent, process.began, call->task,
            call->resource);
    fclose(file);
}

static bool read_note(const char *path, struct process *noted)
{
    HF_CLEANUP(hf_freep) char *text = read_line(path);

    *noted = (struct process){
        .pid = (int)number_at(text, 1), .parent = (int)number_at(text, 2), .began = number_at(text, 3)};
    return noted->pid > 1 && noted->began > 0;
}

/* An agent's pid is also its process group id. */
static void end(int group)
{
    int left = RUNNER_GRACE_MS;

    hf_notice("an agent of the previous runner is still running: killing process group %d", group);
    kill(-group, SIGTERM);
    for (; left > 0 && kill(-group, 0) == 0; left -= LOOK_MS)
        hf_sleep_ms(LOOK_MS);
    if (left <= 0)
        kill(-group, SIGKILL);
}

/* A start that has ended by itself may have left its service in the group.  Up to version 0.3.0, a note names
 * no operation. */
static void note_stuck(const char *note, int group, bool was_killed)
{
    HF_CLEANUP(hf_freep) char *text = read_line(note);
    char *rest = text;
    const char *task = NULL;

    for (int i = 0; i < TASK_FIELD && rest != NULL; i++)
        task = strsep(&rest, " ");
    if (rest != NULL && (was_killed || strcmp(task, "stop") == 0))
        runner_stuck_note(strsep(&rest, "\n"), task, group);
}

/* Leaves the agents of a living runner alone, since another runner may be using a different socket. */
static void look_at(const char *note)
{
    struct process noted, agent, runner;
    bool lives;

    if (!read_note(note, &noted))
        return;
    lives = read_process(noted.pid, &agent) && agent.began == noted.began;
    if (lives ? agent.parent == noted.parent : read_process(noted.parent, &runner))
        return;
    if (lives)
        end(noted.pid);
    note_stuck(note, noted.pid, lives);
    runner_agentlog_close(hf_asprintf("%.*s/log", (int)(strrchr(note, '/') - note), note));
}

void runner_leftover_end(void)
{
    HF_CLEANUP(hf_freep) char *every = runner_agentlog_note(HF_RUNDIR "/agent-*/log");
    glob_t notes;

    if (glob(every, 0, NULL, &notes) != 0)
        return;
    for (size_t i = 0; i < notes.gl_pathc; i++)
        look_at(notes.gl_pathv[i]);
    globfree(&notes);
}
