/* log_thread.h - passes the guard's log lines to syslog without ever making the guard wait.
 *
 * libqb's logging thread shares a spinlock with its callers. A real-time caller that preempts that thread
 * would spin, and keep the thread from releasing the lock. This module uses a non-blocking pipe instead. */
#ifndef HF_GUARDD_LOG_THREAD_H
#define HF_GUARDD_LOG_THREAD_H

#include <stdbool.h>

/* Runs in the thread, and may block. */
typedef void log_thread_sink(int priority, const char *line);

/* Replaces the syslog target of hf_log_open(). Lines that do not fit in the pipe are counted and dropped. On
 * failure, logging continues as before. */
bool log_thread_start(log_thread_sink *sink, bool verbose);
/* Waits at most this long for the remaining lines to be written. */
void log_thread_stop(int wait_ms);

#endif
