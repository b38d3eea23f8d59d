/* new_copy.h - replaces the local data with a copy of the primary's.
 *
 * The old data stays in place until the copy is complete, and is then set aside.  Nothing is ever deleted,
 * except for the agent's own staging directories. */
#ifndef HF_AGENTS_POSTGRES_NEW_COPY_H
#define HF_AGENTS_POSTGRES_NEW_COPY_H

#include "agents/postgres/copy.h"
#include "agents/postgres/peer.h"

/* The server must be stopped.  Without an order, a tablespace that belongs to another data directory is an
 * obstacle. */
struct hf_error *new_copy_make(const struct instance *pg, const struct copy *old, const struct peer *primary,
                               bool is_ordered) HF_MUST_CHECK;
/* Empties the data directory by setting its contents aside, and returns their new place. */
struct hf_error *new_copy_set_aside(const struct instance *pg, const char **place) HF_MUST_CHECK;

#endif
