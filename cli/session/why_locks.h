/* why_locks.h - explains why this machine cannot get the quorum lock, and how to fix that. */
#ifndef HF_CLI_SESSION_WHY_LOCKS_H
#define HF_CLI_SESSION_WHY_LOCKS_H

#include "proto/guard/report.h"
#include "status/render/why.h"

/* Derives the explanation from the guard's status. key is the path of this machine's lock key, or NULL. */
struct why_locks why_locks_read(const struct guard_status *status, const char *key);
/* Queries the local guard. The result is empty if no guard answers. */
struct why_locks why_locks_ask(void);
/* Frees the members, but not the struct. */
void why_locks_clear(struct why_locks *locks);

#endif
