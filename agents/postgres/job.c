/* job.c - see job.h. */
#include "agents/postgres/job.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <errno.h>
#include <sys/file.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"

/* This file has the job's session id.  The job holds a lock on it. */
#define NOTE_JOB "rejoin"
#define NOTE_JOB_BEGAN "job-began"
#define NOTE_CHORES "chores"

enum { END_MS = 10000, INTERVAL_MS = 5000 };

/* Returns a descriptor that holds the lock, or -1. */
static int job_lock(const struct instance *pg, int flags, int operation)
{
    AS_ROOT;
    int fd = open(TEXT(pg, "%s/" NOTE_JOB, pg->notes), flags, 0644);

    if (fd < 0 || flock(fd, operation | LOCK_NB) == 0)
        return fd;
    close(fd);
    return -1;
}

static bool job_is_running(const struct instance *pg)
{
    int lock = job_lock(pg, O_RDONLY | O_CLOEXEC, LOCK_SH);

    if (lock >= 0)
        close(lock);
    return lock < 0 && note_exists(pg, NOTE_JOB);
}

/* The job inherits the lock, so there is no moment at which it runs unnoticed. */
void job_start(const struct instance *pg, enum job_purpose purpose)
{
    AS_ROOT;
    char *argv[] = {program_invocation_name, (char *)JOB_ACTION, NULL};
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    pid_t pid;
    int lock;

    if (purpose != JOB_CHORES && note_exists(pg, NOTE_CHORES))
        job_end(pg);
    lock = job_lock(pg, O_WRONLY | O_CREAT, LOCK_EX);
    if (lock < 0)
        return;
    note_set(pg, NOTE_RESTARTING, purpose == JOB_RESTART ? "" : NULL);
    note_set(pg, NOTE_CHORES, NULL);
    note_set(pg, NOTE_JOB_BEGAN, "");
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_RESETIDS);
    if (ftruncate(lock, 0) == 0 &&
        posix_spawn(&pid, "/proc/self/exe", &files, &attributes, argv, environ) == 0)
        dprintf(lock, "%d\n", pid);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    close(lock);
}

void job_begin_chores(const struct instance *pg)
{
    note_set(pg, NOTE_CHORES, "");
}

bool job_is_busy(const struct instance *pg)
{
    return !note_exists(pg, NOTE_CHORES) && job_is_running(pg);
}

bool job_is_restarting(const struct instance *pg)
{
    return note_exists(pg, NOTE_RESTARTING) && job_is_running(pg);
}

bool job_is_due(const struct instance *pg)
{
    return note_age_ms(pg, NOTE_JOB_BEGAN) >= INTERVAL_MS;
}

void job_finish_restart(const struct instance *pg, struct hf_error *error)
{
    note_report(pg, NOTE_FAILURE, instance_reason(pg, error));
    note_set(pg, NOTE_RESTART, NULL);
    note_set(pg, NOTE_RESTARTING, NULL);
}

/* Returns whether the session had a living process. */
static bool job_kill_session(const struct instance *pg, pid_t session)
{
    bool is_alive = false;
    AS_ROOT;

    EACH_PATH (path, pg, "/proc/[1-9]*") {
        pid_t pid = (pid_t)strtol(files_name(path), NULL, 10);

        if (getsid(pid) == session && kill(pid, SIGKILL) == 0 && files_exist(TEXT(pg, "%s/cwd", path)))
            is_alive = true;
    }
    return is_alive;
}

void job_end(const struct instance *pg)
{
    const char *note = job_is_running(pg) ? note_get(pg, NOTE_JOB) : NULL;
    pid_t session = note != NULL ? (pid_t)strtol(note, NULL, 10) : 0;

    POLL_FOR (END_MS)
        if (session <= 0 || !job_kill_session(pg, session))
            break;
}
