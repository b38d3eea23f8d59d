/* hooks.h - which hooks run when: the core of holdfast-hookd.  Pure; times are CLOCK_BOOTTIME, ns.
 *
 * It follows the guard's news and turns each change of a VIP's or a sync group's state into jobs.  After any
 * events the shell carries out what hooks_next() returns, until that is NULL.
 *
 * A new guard begins as BACKUP, and may not know which tracked scripts fail.  Neither is a transition:
 * MASTER lasts until the old lease ends or another node takes over, and FAULT until the next monitor. */
#ifndef GUARD_HOOKS_H
#define GUARD_HOOKS_H

#include "daemon/guard/hooks_queue.h"
#include "proto/guard/protocol.h"

enum {
    HOOKS_SILENCE_MS = 3000, /* a guard that is silent this long serves no VIP */
    HOOKS_RETOLD_MS = 3000,  /* by then the watchers of scripts have told a new guard their states */
    HOOKS_WAITING_MAX = 64,  /* a queue this long merges further transitions */
};

struct hooks;

struct hooks *hooks_new(void);
void hooks_free(struct hooks *hooks);

/* --- the guard --- */

/* A frame from the guard.  News counts from the next GUARD_SYNCED on (GUARD_HEARS_ROUNDS). */
void hooks_hear(struct hooks *hooks, const struct guard_frame *frame, int64_t now);
/* The connection is lost, or has yet to be made.  alive_at: the last time at which the guard may have worked.
 */
void hooks_lose_guard(struct hooks *hooks, int64_t alive_at);
bool hooks_have_guard(const struct hooks *hooks);

/* --- the agent --- */

/* Sets the hooks of a VIP, and empties *set.  A set without hooks removes them.  No hook runs for the state
 * that a VIP has already. */
void hooks_configure(struct hooks *hooks, const char *id, struct hook_set *set);
/* The VIP has been stopped, and its hooks end with those of the stop. */
void hooks_stopped(struct hooks *hooks, const char *id);
/* A start or a monitor has told the guard about all that the VIP tracks.  The first BACKUP of a VIP waits for
 * this, so that a node whose script fails from the beginning runs only the hooks of FAULT. */
void hooks_monitored(struct hooks *hooks, const char *id, int64_t now);
/* Whether hooks of this VIP, or of a group that it was the last member of, run or wait.  NULL: any hooks. */
bool hooks_are_busy(const struct hooks *hooks, const char *id);

/* --- the shell --- */

/* A job whose step is to be carried out: start it, or send SIGTERM or SIGKILL.  See hook_job_end(). */
struct hook_job *hooks_next(struct hooks *hooks, int64_t now);
int64_t hooks_deadline(const struct hooks *hooks);

/* Appends a line "SCOPE STATE NAME" for each VIP and group: the state whose hooks were started last. */
void hooks_save(const struct hooks *hooks, struct hf_buf *text);
/* Restores such lines and ignores all others.  read() fills in the hooks of a VIP. */
void hooks_restore(struct hooks *hooks, const char *text, void (*read)(const char *id, struct hook_set *set));

#endif
