/* reload.h - keeps Holdfast's reloads of systemd out of the way of its stops.
 *
 * systemd answers nobody during a reload, and a slow generator can make that last for many seconds.  The
 * processes that stop units or reload systemd therefore coordinate through two locked files.
 *
 * root is systemd's directory for runtime units.  A lock is a descriptor for the caller to close, or -1. */
#ifndef HF_PROTO_SYSTEMD_RELOAD_H
#define HF_PROTO_SYSTEMD_RELOAD_H

#include <stdbool.h>
#include <stdint.h>

/* Announces a stop for as long as the caller holds the lock. */
int reload_hold_off(const char *root);
bool reload_is_held_off(const char *root);
/* Waits for other reloads, and up to patience_ms for stops if the last reload was slow.  Another reload may
 * have done the caller's work meanwhile. */
int reload_take_turn(const char *root, int64_t patience_ms);
void reload_unlockp(const int *lock);

/* The holder of a turn calls these before and after its reload. */
void reload_begins(int turn);
void reload_ends(int turn, bool has_succeeded);
/* Whether a reload has begun after this time of hf_monotonic_ms(), and has succeeded. */
bool reload_has_followed(int turn, int64_t time);
/* The time that such reloads have taken since the boot, including one that is in progress. */
int64_t reload_spent_ms(const char *root);

#endif
