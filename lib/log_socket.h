/* log_socket.h - writes log lines without letting a hung journal stop the program.
 *
 * The journal and syslog block their writers when they fall behind.  A writer here waits for at most
 * LOG_SOCKET_WAIT_MS in each second, and drops the lines that do not fit in that time.  It does not wait
 * again for a reader that has taken nothing. */
#ifndef HF_LOG_SOCKET_H
#define HF_LOG_SOCKET_H

#include <stdbool.h>

#define LOG_SOCKET_PATH "/dev/log"

enum { LOG_SOCKET_WAIT_MS = 100 };

enum log_socket_result {
    LOG_SOCKET_SENT,
    LOG_SOCKET_FULL,
    LOG_SOCKET_UNUSABLE, /* there is no datagram socket at that path, or no descriptor to reach it */
};

/* Sends a line of the facility LOG_DAEMON, in the format of syslog(3). */
enum log_socket_result log_socket_send(const char *path, const char *program, int priority, const char *text);
/* Whether a line can be written to the descriptor without blocking. */
bool log_socket_has_room(int fd);

#endif
