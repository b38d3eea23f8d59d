/* log.h - what the daemons tell the administrator: libqb's log, to syslog and, when asked, standard error.
 *
 * Pure modules do not log: they return what happened, and the shell says it here. */
#ifndef HF_LOG_H
#define HF_LOG_H

#include <qb/qblog.h>
#include <stdbool.h>

#include "lib/alloc.h"

enum {
    HF_LOG_FILE_SIZE = 8 << 20, /* bytes, after which a file becomes FILE.1 */
    HF_LOG_BURST = 20000,       /* lines of LOG_INFO at once, */
    HF_LOG_PACE_S = 2,          /* and one more for each so many seconds; unless verbose */
};

/* name: the program's, for syslog.  foreground: to standard error instead of syslog.  verbose: debug messages
 * too. */
void hf_log_open(const char *name, bool foreground, bool verbose);
/* Additionally to a file; false (and errno) if it cannot be opened. */
bool hf_log_to_file(const char *path, bool verbose);
/* For a program that passes its lines to syslog by other means. */
void hf_log_leave_syslog(void);
void hf_log_close(void);

/* Secrets in the text are masked (lib/secret.h). */
void hf_log(uint8_t priority, const char *format, ...) HF_PRINTF(2, 3);

#define hf_error_log(format, ...) hf_log(LOG_ERR, format, ##__VA_ARGS__)
#define hf_warn(format, ...) hf_log(LOG_WARNING, format, ##__VA_ARGS__)
#define hf_notice(format, ...) hf_log(LOG_NOTICE, format, ##__VA_ARGS__)
#define hf_info(format, ...) hf_log(LOG_INFO, format, ##__VA_ARGS__)
#define hf_debug(format, ...) hf_log(LOG_DEBUG, format, ##__VA_ARGS__)

#endif
