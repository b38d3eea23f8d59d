/* past.h - the changes that led to a configuration, as far as a member knows them.
 *
 * Pure.  Two partitions may each make a change with the same number.  When they merge, only one configuration
 * survives, and the members that saw it being made can tell whether it contains a change from the other.
 * Changes are identified by content and time: the same request may have different numbers in the two
 * partitions, and a client may have retried after an unknown outcome. */
#ifndef CIB_PAST_H
#define CIB_PAST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/cib/digest.h"

struct cib_record;

/* The origin of the daemons' automatic changes, whose loss need not be reported. */
#define CIB_ORIGIN_MEMBERS "members"

/* A zeroed struct is an empty history. */
struct cib_past {
    uint64_t base; /* the changes after this number are known */
    struct cib_digest *changes;
    size_t count, capacity;

    uint64_t number; /* the last change that a user made; 0: none is known */
    struct cib_digest change;
    int64_t time; /* seconds since 1970 */
    char *origin, *user;
};

enum cib_past_verdict {
    CIB_PAST_UNKNOWN, /* the history does not reach back far enough */
    CIB_PAST_HAS,     /* the history contains the change */
    CIB_PAST_LACKS,   /* the history lacks the change */
};

/* Appends a change to the history. */
void cib_past_add(struct cib_past *past, const struct cib_record *record);
/* Whether a change, which had this number elsewhere, is among those that led to configuration number head. */
enum cib_past_verdict cib_past_find(const struct cib_past *past, uint64_t head, uint64_t number,
                                    struct cib_digest change);
/* Empties the history. */
void cib_past_clear(struct cib_past *past);

#endif
