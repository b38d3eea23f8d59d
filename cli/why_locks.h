/* why_locks.h - why this machine does not get the lock that gives quorum, and what mends it. */
#ifndef HF_CLI_WHY_LOCKS_H
#define HF_CLI_WHY_LOCKS_H

#include "daemon/guardd/report.h"

struct why_locks {
    char *said;   /* the servers that do not grant the lock, each with its reason; NULL: enough of them do */
    char *remedy; /* a command line; NULL: none that could be typed here */
};

/* From what the guard knows.  key: the file with this machine's lock key, or NULL. */
struct why_locks why_locks_read(const struct guard_status *status, const char *key);
/* Asks the guard of this machine; nothing is in it where there is none to ask. */
struct why_locks why_locks_ask(void);
/* Frees what is in it. */
void why_locks_clear(struct why_locks *locks);

#endif
