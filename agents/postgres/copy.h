/* copy.h - this node's copy of the database: what the data directory contains, compared with the record. */
#ifndef HF_AGENTS_POSTGRES_COPY_H
#define HF_AGENTS_POSTGRES_COPY_H

#include "agents/postgres/record.h"
#include "agents/postgres/wal.h"

/* A new copy is written to a subdirectory of this name.  It is the only directory that the agent deletes. */
#define COPY_STAGING ".holdfast-copy"

struct copy {
    enum data_kind kind;
    enum proof proof;
    struct record record;
    struct wal wal;
    const char *files; /* changes when the control file is replaced */
};

struct copy copy_inspect(const struct instance *pg);
/* Whether a directory entry belongs to the data, unlike lost+found or the staging directory. */
bool copy_is_data(const char *path);
/* Whether the copy is proven, and has the role that the agent last gave it. */
bool copy_is_proven(const struct copy *copy, enum data_kind kind);
/* Describes a copy that is not proven, in a clause whose subject is the data directory. */
const char *copy_describe_doubt(const struct instance *pg, const struct copy *copy);

/* Returns the last record on disk.  A backup without WAL yields the position of its checkpoint. */
struct mark copy_last(const struct copy *copy);
/* Returns the position at which the server would begin to replay. */
uint64_t copy_recovery_start(const struct instance *pg, const struct copy *copy);
/* Returns the first position, from this one on, for which pg_wal has no file. */
uint64_t copy_first_gap(const struct instance *pg, const struct copy *copy, uint64_t position);
/* Returns the record up to which commits are known to have been acknowledged, or to have needed no standby.
 */
struct mark copy_acknowledged(const struct instance *pg, const struct copy *copy);

/* Records that the copy now has this role, which also makes it proven.  successor may be NULL. */
struct hf_error *copy_bind(const struct instance *pg, struct copy *copy, enum data_kind kind,
                           const char *successor) HF_MUST_CHECK;
/* Records the positions that the running server of a proven copy has reported.  0 means no news. */
void copy_advance(const struct instance *pg, struct copy *copy, uint64_t flushed, uint64_t acknowledged);
/* Records the end of the log after the server has stopped. */
void copy_seal(const struct instance *pg, struct copy *copy);

#endif
