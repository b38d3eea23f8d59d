/* rewind.h - takes the local copy back to the point at which the primary's history left it. */
#ifndef HF_AGENTS_POSTGRES_REWIND_H
#define HF_AGENTS_POSTGRES_REWIND_H

#include "agents/postgres/copy.h"
#include "agents/postgres/peer.h"

/* Waits for the primary's first checkpoint, without which pg_rewind can overlook the new timeline. */
struct hf_error *rewind_await_source(const struct instance *pg, const struct peer *primary) HF_MUST_CHECK;
/* The server must be stopped.  The WAL after the fork is saved first. */
struct hf_error *rewind_copy(const struct instance *pg, struct copy *copy, const struct peer *primary,
                             uint64_t fork) HF_MUST_CHECK;
/* Puts back the files that an interrupted rewind had moved out of the way. */
void rewind_restore_files(const struct instance *pg);

#endif
