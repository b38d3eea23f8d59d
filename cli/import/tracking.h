/* tracking.h - which machine keepalived prefers and what it tracks, as parameters of ocf:holdfast:VIP. */
#ifndef HF_CLI_IMPORT_TRACKING_H
#define HF_CLI_IMPORT_TRACKING_H

#include "cli/import/work.h"

/* The instances that move together.  The resource of the first one decides and tracks for all. */
struct import_team {
    struct import_item *const *members;
    size_t count;
    struct import_item *group; /* NULL for an instance that is in no sync group */
};

struct import_preference {
    long gap;          /* between the priorities of the two machines; -1 without the other file */
    bool own;          /* this file's machine has the higher priority */
    bool stays;        /* the preferred machine does not take the address back (nopreempt) */
    bool other_stays;  /* nor does the other one */
    bool weighted;     /* something with a weight is tracked; import_tracking() sets it */
    const char *delay; /* preempt_delay in seconds, or "" */
};

/* --- preference.c --- */

struct import_preference import_preference(struct import *import, const struct import_team *team);
/* Writes the location constraint of the resource id.  Returns the meta attributes for its clone. */
const char *import_write_preference(struct import *import, const struct import_preference *preference,
                                    const char *id);
/* Whether either machine gives the instance priority 255, which no weight changes. */
bool import_is_address_owner(struct import *import, struct import_item *instance);

/* --- tracked.c: the entries of track_script, without weight and '!' --- */

/* Options, and what follows a '!'.  subject is NULL if the block cannot be tracked. */
struct import_entry {
    const char *options, *subject;
};

struct import_entry import_script_entry(struct import *import, struct import_item *block);
struct import_entry import_process_entry(struct import *import, struct import_item *block);
struct import_entry import_file_entry(struct import *import, struct import_item *block);

/* --- tracking.c --- */

/* Appends track_interface and track_script. */
void import_tracking(struct import *import, const struct import_team *team,
                     struct import_preference *preference, struct hf_buf *parameters);

/* --- differences.c --- */

/* The same instance in the other machine's file, by name or by VRID, or NULL. */
struct import_item *import_instance_twin(struct import *import, struct import_item *instance);
/* Reports the VRRP settings that differ between the two files and cannot differ between nodes. */
void import_differences(struct import *import);

#endif
