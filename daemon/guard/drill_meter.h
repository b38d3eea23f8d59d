/* drill_meter.h - measures a takeover from the answers to a stream of probes for one address.
 *
 * The first machine that answers is the old owner, and any other is the successor. The observer's own kernel
 * does not answer its probes, so the observer's takeover shows as an announcement that leaves its interface.
 *
 * This module is pure. Times are in microseconds, and 0 means never. */
#ifndef GUARD_DRILL_METER_H
#define GUARD_DRILL_METER_H

#include <stdbool.h>
#include <stdint.h>

/* After this many unanswered probes, the old owner has stopped. If it answers later, that is a failback. */
enum { DRILL_SILENT_PROBES = 20 };

/* Initialise it with zeros. */
struct drill_meter {
    uint8_t owner[6];
    int64_t owner_at;     /* the old owner's last answer */
    int64_t successor_at; /* the successor's first answer */
    bool successor_is_observer;
    unsigned unanswered; /* probes since owner_at */
    int64_t probed_at;
    int64_t resolution; /* the longest time between two probes from owner_at to successor_at */
};

void drill_meter_probed(struct drill_meter *meter, int64_t now);
/* A frame from this MAC address claims the address. `outgoing' is set if the observer has sent it. */
void drill_meter_answered(struct drill_meter *meter, const uint8_t mac[6], bool outgoing, int64_t now);

/* An answer that does not tell its sender.  The first one after this much silence is the successor's. */
void drill_meter_echoed(struct drill_meter *meter, int64_t silence, int64_t now);

/* Whether a successor has answered and the old owner has stopped. */
bool drill_meter_is_complete(const struct drill_meter *meter);
/* The time for which no machine answered, and for which two did. Both are 0 before a successor has answered.
 */
int64_t drill_meter_outage(const struct drill_meter *meter);
int64_t drill_meter_overlap(const struct drill_meter *meter);

#endif
