/* track.h - the entries of a VIP's track_script: their syntax, and how results become a state.  Pure.
 *
 * An entry with only the options of version 0.1.0 (weight, fall, rise, timeout) is run by the agent's monitor
 * action.  Any other entry is run by the VIP's watcher (daemon/guardd/watch.h).  doc/vip.md has the syntax.
 */
#ifndef HF_PROTO_GUARD_TRACK_H
#define HF_PROTO_GUARD_TRACK_H

#include "proto/guard/vip.h"

enum { TRACK_WORDS_MAX = 128, TRACK_WEIGHT_MAX = 253 };

enum track_kind { TRACK_BY_MONITOR, TRACK_COMMAND, TRACK_FILE, TRACK_PROCESS };

/* How a process is recognized: by the kernel's name, or by its command line. */
enum track_match { TRACK_NAME, TRACK_ARGS_EXACT, TRACK_ARGS_FIRST, TRACK_ARGS_PREFIX };

/* Whether the watcher writes an initial number to a tracked file. */
enum track_write { TRACK_WRITE_NEVER, TRACK_WRITE_IF_MISSING, TRACK_WRITE_AT_START };

struct track_entry {
    enum track_kind kind;
    const char *subject; /* the file, the process, or for TRACK_BY_MONITOR the entry without its weight */
    char *words[TRACK_WORDS_MAX + 1]; /* the command, or the arguments of the process; ends with NULL */
    const char *user;                 /* NULL: root */
    bool reversed, starts_failed;
    int32_t weight, fall, rise;
    int32_t interval_ms, timeout_ms, down_delay_ms, up_delay_ms;
    int32_t times, initial; /* of a file; times is 0 unless its number is a weight */
    enum track_write write;
    int32_t least, most; /* processes */
    enum track_match match;
};

/* Whether *rest has another entry.  Skips empty ones. */
bool track_has_next(char **rest);
/* Parses the entry at *rest and moves *rest past it.  The text is modified, and the entry points into it. */
struct hf_error *track_parse_next(char **rest, struct track_entry *entry) HF_MUST_CHECK;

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

/* Takes one result into account.  Returns the time at which a delay ends, or 0 if none is running. */
int64_t track_take_result(const struct track_entry *entry, struct track_state *state, bool good,
                          int64_t now_ms);
struct track_verdict track_verdict(const struct track_entry *entry, const struct track_state *state);
/* Whether a command line (length bytes, each word ended by NUL) is that of the tracked process. */
bool track_matches_command_line(const struct track_entry *entry, const char *line, size_t length);

#endif
