/* script.c - see script.h. */
#include "daemon/checkd/check/script.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/checkd/account.h"
#include "lib/alloc.h"
#include "lib/child.h"

enum {
    LINE_MOST = 200,
    READS_MOST = 16 /* per turn, so that other checks are not starved */,
    CANNOT_RUN = 126,
    NOT_FOUND = 127,
};

struct script {
    struct hf_child child; /* pid 0: reaped */
    int status;
    bool weighs;                 /* exit statuses from 2 on are weights */
    char line[2][LINE_MOST + 1]; /* the last lines of stdout and stderr */
    size_t length[2];
};

/* The daemon raises its file limit, which would slow down programs that close every possible descriptor. */
#define USUAL_LIMIT "ulimit -Sn 1024 2>/dev/null\n"

struct hf_error *script_begin(const struct check *check, const struct endpoint *at, struct script **result)
{
    char address[ENDPOINT_TEXT];
    struct endpoint bare = *at;
    HF_CLEANUP(hf_freep)
    char *copy = hf_asprintf(USUAL_LIMIT "%s", check->argument), *port = hf_asprintf("%u", at->port);
    char *argv[] = {"sh", "-c", copy, "check", address, port, NULL};
    struct hf_child_user user;
    struct hf_child_spec spec = {.path = "/bin/sh", .argv = argv, .user = getuid() == 0 ? &user : NULL};
    struct hf_error *error = account_find(check->user, &user);
    struct hf_child child;
    int failed;

    *result = NULL;
    if (error != NULL)
        return error;
    bare.port = 0;
    endpoint_text(&bare, address);
    failed = hf_child_start(&spec, &child);
    if (failed != 0)
        return hf_error_new(HF_FAILED, "cannot start a script: %s", strerror(failed));
    *result = hf_calloc(1, sizeof(**result));
    **result = (struct script){.child = child, .weighs = check->kind == CHECK_SCRIPT};
    return NULL;
}

void script_fds(const struct script *script, int fds[3])
{
    fds[0] = script->child.pidfd;
    fds[1] = script->child.output;
    fds[2] = script->child.errors;
}

/* Keeps the last line that is not empty. */
static void keep(struct script *script, int which, const char *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        char *line = script->line[which];

        if (bytes[i] == '\n') {
            script->length[which] = 0;
            continue;
        }
        if (script->length[which] == 0)
            memset(line, 0, LINE_MOST + 1);
        if (script->length[which] < LINE_MOST)
            line[script->length[which]++] = bytes[i];
    }
}

static void listen_to(struct script *script, int which, int *fd)
{
    char bytes[4096];
    ssize_t got = 1;

    for (int i = 0; i < READS_MOST && *fd >= 0 && got > 0; i++)
        if ((got = read(*fd, bytes, sizeof(bytes))) > 0)
            keep(script, which, bytes, (size_t)got);
    if (*fd >= 0 && got == 0) {
        close(*fd);
        *fd = -1;
    }
}

bool script_turn(struct script *script)
{
    siginfo_t ended = {0};

    listen_to(script, 0, &script->child.output);
    listen_to(script, 1, &script->child.errors);
    if (waitid(P_PID, (id_t)script->child.pid, &ended, WEXITED | WNOHANG | WNOWAIT) == 0 && ended.si_pid == 0)
        return false;
    hf_child_signal(&script->child, SIGKILL); /* kill any processes that it left behind */
    hf_child_reap(&script->child, &script->status);
    script->child.pid = 0;
    return true;
}

/* `check script' works like keepalived's MISC_CHECK with misc_dynamic: a status from 2 on is good, and the
 * weight is the status minus 2.  The statuses with which the shell reports that it cannot run a command are
 * not weights. */
char *script_verdict(const struct script *script, int *weight)
{
    int code = WIFEXITED(script->status) ? WEXITSTATUS(script->status) : 1;
    const char *said = script->line[1][0] != '\0' ? script->line[1] : script->line[0];

    *weight = -1;
    if (code == 0 || (script->weighs && code != 1 && code != CANNOT_RUN && code != NOT_FOUND)) {
        *weight = code >= 2 ? code - 2 : -1;
        return NULL;
    }
    if (said[0] != '\0')
        return hf_strdup(said);
    return WIFEXITED(script->status) ? hf_asprintf("exit status %d", code)
                                     : hf_asprintf("killed by signal %d", WTERMSIG(script->status));
}

void script_kill(struct script *script)
{
    hf_child_signal(&script->child, SIGKILL);
}

void script_free(struct script *script)
{
    if (script == NULL)
        return;
    if (script->child.pid != 0) { /* only when the daemon exits; init reaps the script */
        script_kill(script);
        hf_child_reap(&script->child, &script->status);
    }
    close(script->child.pidfd);
    if (script->child.output >= 0)
        close(script->child.output);
    if (script->child.errors >= 0)
        close(script->child.errors);
    free(script);
}
