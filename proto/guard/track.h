/* track.h - the syntax of the entries in a VIP's track_script and track_check.  Pure.
 *
 * An entry with only the options of version 0.1.0 (weight, fall, rise, timeout) is run by the agent's monitor
 * action.  Any other entry is run by the VIP's watcher (daemon/guardd/watch.h).  ocf_holdfast_VIP(7) has the
 * syntax.
 */
#ifndef HF_PROTO_GUARD_TRACK_H
#define HF_PROTO_GUARD_TRACK_H

#include "proto/guard/vip.h"

enum { TRACK_WORDS_MAX = 128, TRACK_WEIGHT_MAX = 253 };

enum track_kind { TRACK_BY_MONITOR, TRACK_COMMAND, TRACK_FILE, TRACK_PROCESS, TRACK_CHECK };

/* How a process is recognized: by the kernel's name, or by its command line. */
enum track_match { TRACK_NAME, TRACK_ARGS_EXACT, TRACK_ARGS_FIRST, TRACK_ARGS_PREFIX };

/* Whether the watcher writes an initial number to a tracked file. */
enum track_write { TRACK_WRITE_NEVER, TRACK_WRITE_IF_MISSING, TRACK_WRITE_AT_START };

struct track_entry {
    enum track_kind kind;
    const char *subject; /* the file or the process; otherwise the entry without its weight, or NULL */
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
/* The same for track_check.  Only holdfast-checkd can tell whether the entry's subject is a valid check. */
struct hf_error *track_parse_check(char **rest, struct track_entry *entry) HF_MUST_CHECK;
/* Replaces the guard's name for an entry, such as script-1, with the entry's command in the text of a VIP's
 * fault.  scripts and checks are the VIP's parameters, or NULL.  The caller frees the result. */
char *track_explain_fault(const char *fault, const char *scripts, const char *checks);
/* Describes the tracked item that the guard knows by this name.  The caller frees the result. */
char *track_explain_item(const char *name, const char *scripts, const char *checks);

#endif
