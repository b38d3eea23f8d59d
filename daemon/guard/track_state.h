/* track_state.h - turns the results of a track_script entry into its state.  Pure. */
#ifndef GUARD_TRACK_STATE_H
#define GUARD_TRACK_STATE_H

#include "proto/guard/track.h"

/* All zero before the first result. */
struct track_state {
    bool known, good;
    int32_t streak;   /* consecutive results that contradict `good' */
    int64_t since_ms; /* when the first of them came */
    int64_t number;   /* the last number in a file */
};

/* What the guard is told. */
struct track_verdict {
    bool up;
    int32_t amount; /* added to the priority */
};

/* A change that the guard may not have been told yet. */
struct track_news {
    struct track_verdict told;
    bool is_told;      /* until then, the guard keeps what an earlier watcher has told it */
    int64_t shared_ms; /* by this time, the other nodes have noticed it too, if they are affected */
};

/* Takes one result into account.  Returns the time at which a delay ends, or 0 if none is running. */
int64_t track_take_result(const struct track_entry *entry, struct track_state *state, bool good,
                          int64_t now_ms);
struct track_verdict track_verdict(const struct track_entry *entry, const struct track_state *state);
/* Updates what the guard is to be told.  A change that speaks for moving the VIP, which is a failure on the
 * owner or a recovery elsewhere, waits until the other nodes can have seen it too.  A cause that affects all
 * nodes then moves nothing. */
void track_tell(struct track_news *news, struct track_verdict verdict, bool is_owner, int64_t now_ms);
/* Returns the time from a run that begins at wall_ms to the next one.  Runs follow the wall clock, so that
 * all nodes see a common fault at the same moment. */
int64_t track_next_run_ms(const struct track_entry *entry, int64_t wall_ms);
/* Whether a command line (length bytes, each word ended by NUL) is that of the tracked process. */
bool track_matches_command_line(const struct track_entry *entry, const char *line, size_t length);

#endif
