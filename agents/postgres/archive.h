/* archive.h - keeps a failover from leaving a hole in the WAL archive.
 *
 * A promoted standby archives only what it writes itself, so the segments that the former primary had yet to
 * archive would be missing.  Both nodes therefore offer them to archive_command.  Many such commands fail for
 * a file that is already in the archive, so a failure is final if the primary's own archiver works. */
#ifndef HF_AGENTS_POSTGRES_ARCHIVE_H
#define HF_AGENTS_POSTGRES_ARCHIVE_H

#include "agents/postgres/sql.h"
#include "agents/postgres/wal.h"

/* The directory for the saved segments that the archive neither accepts nor returns intact. */
#define ARCHIVE_REFUSED "refused-by-archive"

/* Archives the segments that the local primary received as a standby.  Returns false if it must be called
 * again. */
bool archive_inherited(struct sql *sql);

/* A promotion renames the old timeline's last segment for the archive.  After two promotions in one segment,
 * a standby needs it under its former name. */
void archive_restore_partial(const struct instance *pg);
/* Saves the segments before the fork that a former primary has not archived, because a rewind or a checkpoint
 * would remove them. */
struct hf_error *archive_spool_pending(const struct instance *pg, const struct wal *wal,
                                       uint64_t fork) HF_MUST_CHECK;
bool archive_has_spool(const struct instance *pg);
/* Archives the saved segments.  The connection leads to the current primary. */
void archive_drain_spool(struct sql *primary);

/* A standby that was promoted by hand may have archived its timeline.  The first function remembers the
 * timelines after the primary's, and the second makes the coming promotion skip their numbers. */
void archive_remember_timelines(const struct instance *pg, uint32_t current);
void archive_reserve_timelines(struct sql *sql, uint32_t current);

#endif
