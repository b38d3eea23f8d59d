/* log_socket.c - see log_socket.h. */
#include "lib/log_socket.h"

#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"

/* Shared by all threads, like the log itself. */
static _Atomic int64_t second_began, waited_ms;
static atomic_bool is_hung; /* a whole wait has brought no room, and there has been none since */

bool log_socket_has_room(int fd)
{
    struct pollfd output = {.fd = fd, .events = POLLOUT};
    int64_t now = hf_monotonic_ms(), left;
    int ready = poll(&output, 1, 0);

    is_hung = is_hung && ready == 0;
    if (ready != 0 || is_hung)
        return !is_hung;
    if (now >= second_began + 1000) {
        second_began = now;
        waited_ms = 0;
    }
    left = LOG_SOCKET_WAIT_MS - waited_ms;
    if (left <= 0)
        return false;
    ready = poll(&output, 1, (int)left);
    waited_ms += hf_monotonic_ms() - now;
    is_hung = ready == 0 && left == LOG_SOCKET_WAIT_MS;
    return ready > 0;
}

/* Each line has its own socket, so neither a fork nor a restart of the journal needs any care. */
enum log_socket_result log_socket_send(const char *path, const char *program, int priority, const char *text)
{
    HF_CLEANUP(hf_freep) char *line = NULL;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    enum log_socket_result result = LOG_SOCKET_UNUSABLE;
    time_t now = time(NULL);
    struct tm local;
    char stamp[32];

    if (fd < 0)
        return LOG_SOCKET_UNUSABLE;
    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    strftime(stamp, sizeof(stamp), "%b %e %T", localtime_r(&now, &local));
    line = hf_asprintf("<%d>%s %s[%d]: %s", LOG_DAEMON | priority, stamp, program, (int)getpid(), text);
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0)
        result = log_socket_has_room(fd) && send(fd, line, strlen(line), MSG_NOSIGNAL) >= 0 ? LOG_SOCKET_SENT
                                                                                            : LOG_SOCKET_FULL;
    close(fd);
    return result;
}
