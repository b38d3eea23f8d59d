/* notes.h - what the actions of a started instance tell each other and the helper.
 *
 * Each note is a small file under /run.  A stop or a reboot removes all of them. */
#ifndef HF_AGENTS_POSTGRES_NOTES_H
#define HF_AGENTS_POSTGRES_NOTES_H

#include "agents/postgres/instance.h"

/* Version 0.3.0 has the first three, too. */
#define NOTE_STARTED "started"   /* the instance is started, although its server may be waiting to rejoin */
#define NOTE_PROMOTED "promoted" /* the token of the lease with which it was promoted */
#define NOTE_PROBLEM "problem"   /* why it does not stream, or why the primary has no verified standby */
#define NOTE_REFUSAL "refusal"   /* why it may not be promoted */
#define NOTE_PARAMETERS "parameters" /* for the helper, which cannot evaluate rules */
#define NOTE_INVALID "invalid"       /* why the newest parameters are not in effect */
#define NOTE_LAUNCHED "launched"     /* the pid of the last server that the agent started */
#define NOTE_ACCEPTED "accepted"     /* the pid of a verified primary that someone else has started */
#define NOTE_DIRECTORY "directory"   /* the inode of that server's data directory, which someone may rename */
#define NOTE_STREAMED "streamed"     /* the standby's pid, rewritten whenever it is seen streaming */
#define NOTE_VERIFIED "verified"     /* the pid of the synchronous standby's verified WAL sender */
#define NOTE_APPLIED "applied"       /* the synchronous_standby_names that the checkpointer has read */
#define NOTE_RESTORING "restoring"   /* the standby may use restore_command */
#define NOTE_RETRYING "retrying"     /* a promotion is repeated without recovery_end_command */
#define NOTE_RESTARTING "restarting" /* the background job is restarting the server */
#define NOTE_COPIES "copies"         /* how many new copies were made since the standby last caught up */
#define NOTE_FAILURE "failure"       /* why the last order or the last new copy failed */

/* These are tasks for the background job.  The helper can order the first two. */
#define NOTE_RESTART "restart"
#define NOTE_REINIT "reinit"
#define NOTE_ACCESS "access"
#define NOTE_CHECKPOINT "checkpoint"
#define NOTE_ARCHIVE "archive"

#define NOTE_PREFERRED "preferred" /* the target of a switchover */

struct hf_error *notes_create(const struct instance *pg) HF_MUST_CHECK;
void notes_remove(const struct instance *pg);

/* Only this note survives a stop.  It says that the standby has streamed since the machine booted. */
void notes_remember_streaming(const struct instance *pg);
bool notes_recall_streaming(const struct instance *pg);

/* Returns NULL if there is no such note. */
const char *note_get(const struct instance *pg, const char *name);
bool note_exists(const struct instance *pg, const char *name);
/* A NULL text removes the note.  Returns false if the note could not be written. */
bool note_set(const struct instance *pg, const char *name, const char *text);
/* Like note_set(), and logs a text that is new. */
void note_report(const struct instance *pg, const char *name, const char *text);
/* Returns the time since the note was written, or INT64_MAX. */
int64_t note_age_ms(const struct instance *pg, const char *name);
/* Returns for how long the callers have passed this same text.  NULL ends the count and returns 0. */
int64_t note_lasted_ms(const struct instance *pg, const char *name, const char *text);

#endif
