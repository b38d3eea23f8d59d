/* checkpointer.h - makes sure that a change of synchronous_standby_names takes effect.
 *
 * Commits begin or cease to wait only when the server's checkpointer has read the new value.  It does that
 * before it sleeps, so a busy or stalled checkpointer leaves the old value in effect. */
#ifndef HF_AGENTS_POSTGRES_CHECKPOINTER_H
#define HF_AGENTS_POSTGRES_CHECKPOINTER_H

#include "agents/postgres/sql.h"

/* Waits until the checkpointer has read the settings that this session has. */
bool checkpointer_await(struct sql *sql, int64_t limit_ms);
/* Wakes the checkpointer if it is stopped, and ends its archive_cleanup_command, which is safe to skip. */
void checkpointer_unblock(struct sql *sql);

#endif
