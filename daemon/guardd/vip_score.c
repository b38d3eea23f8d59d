/* vip_score.c - see vip_score.h. */
#include "daemon/guardd/vip_score.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/socket.h"
#include "proto/agent_socket.h"

enum { BASE_SCORE = 1000 };

/* Returns false if another cluster manager runs the agent, or holdfastd is too old to have the socket. */
static bool score_tell_holdfastd(const char *instance, const char *value, int timeout_ms)
{
    const char *commands = getenv("HA_SBIN_DIR");
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    int fd = -1;
    bool sent;

    if (commands != NULL && strcmp(commands, HF_LIBEXECDIR "/compat") == 0)
        hf_error_free(hf_socket_connect(AGENT_SOCKET, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, &fd));
    if (fd < 0)
        return false;
    hf_buf_puts(&request, "<attribute name=\"master-");
    hf_buf_xml(&request, instance);
    if (value != NULL)
        hf_buf_printf(&request, "\" value=\"%s", value);
    hf_buf_puts(&request, "\"/>");
    sent = send(fd, request.data, request.length, MSG_NOSIGNAL) > 0;
    if (sent) /* The score must reach the CIB before the action's result does. */
        poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, timeout_ms / 2);
    close(fd);
    return sent;
}

static void score_run_crm_master(const char *value)
{
    const char *const argv[] = {"crm_master", "-l", "reboot", value != NULL ? "-v" : "-D", value, NULL};
    posix_spawn_file_actions_t files;
    pid_t pid;

    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    if (posix_spawnp(&pid, argv[0], &files, NULL, (char *const *)argv, environ) == 0)
        TEMP_FAILURE_RETRY(waitpid(pid, NULL, 0));
    posix_spawn_file_actions_destroy(&files);
}

void vip_score_set(const char *instance, int weight, int timeout_ms)
{
    char value[16];

    snprintf(value, sizeof(value), "%d", BASE_SCORE + weight > 1 ? BASE_SCORE + weight : 1);
    if (!score_tell_holdfastd(instance, value, timeout_ms))
        score_run_crm_master(value);
}

void vip_score_delete(const char *instance, int timeout_ms)
{
    if (!score_tell_holdfastd(instance, NULL, timeout_ms))
        score_run_crm_master(NULL);
}
