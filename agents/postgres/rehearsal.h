/* rehearsal.h - lets PostgreSQL itself judge a configuration, without disturbing the running server.
 *
 * To compute shared_memory_size, `postgres -C` goes through the first half of a start: it compares the
 * settings with each other and with pg_control, and loads the preloaded libraries.  It also locks the data
 * directory, so it gets a scratch one.  PostgreSQL 14 lacks that setting, and passes every rehearsal. */
#ifndef HF_AGENTS_POSTGRES_REHEARSAL_H
#define HF_AGENTS_POSTGRES_REHEARSAL_H

#include "agents/postgres/settings.h"

/* Fails if the server would not start after these changes to postgresql.auto.conf.  *shared_bytes is the
 * shared memory that it would need, or 0 if that is unknown. */
struct hf_error *rehearsal_run(const struct instance *pg, const struct setting *settings, size_t count,
                               uint64_t *shared_bytes) HF_MUST_CHECK;

#endif
