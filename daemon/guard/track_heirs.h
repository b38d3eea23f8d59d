/* track_heirs.h - carries the states of tracked scripts over to a changed list.  Pure.
 *
 * Scripts and checks are named by their positions, so the guard cannot tell which of them have stayed the
 * same.  Its guess holds only until the first results arrive, and must not move the VIP. */
#ifndef GUARD_TRACK_HEIRS_H
#define GUARD_TRACK_HEIRS_H

#include "proto/guard/vip.h"

/* Sets sources[i] to the index of the old track whose state the i-th new one takes, or to -1.  A backup with
 * a failed script counts as failed in all of them, because any one of them may be that script. */
void track_heirs_find(const struct vip_config *old, const bool *was_down, const struct vip_config *new,
                      bool is_owner, int sources[VIP_TRACKS_MAX]);

#endif
