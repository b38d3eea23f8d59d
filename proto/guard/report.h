/* report.h - the guard's state, for people and for programs. */
#ifndef HF_PROTO_GUARD_REPORT_H
#define HF_PROTO_GUARD_REPORT_H

#include "proto/guard/client.h"
#include "lib/writer.h"

/* Asks the guard at socket (NULL: GUARD_SOCKET) for its state, as an observer, and waits at most timeout_ms.
 * *status is the caller's, for guard_status_clear().  HF_FAILED, with what to do, if there is no guard. */
struct hf_error *guard_ask(const char *socket, int timeout_ms, struct guard_status *status) HF_MUST_CHECK;
/* Frees what is in it. */
void guard_status_clear(struct guard_status *status);

/* Lines of text, or one JSON object; the caller's. Times in it are as of now. */
char *guard_report(const struct guard_status *status, bool json) __attribute__((returns_nonnull));

/* Writes the list "paths" if a lock server has several.  Lines begin with prefix.  Unless all is set, only a
 * failed path to a reachable server gets a line. */
void guard_write_paths(struct hf_writer *writer, const struct guard_status *status, const char *prefix, bool all);

#endif
