/* drill_meter.c - see drill_meter.h. */
#include "daemon/guard/drill_meter.h"

#include <string.h>

static void drill_meter_note_interval(struct drill_meter *meter, int64_t now)
{
    if (meter->probed_at != 0 && meter->successor_at == 0 && now - meter->probed_at > meter->resolution)
        meter->resolution = now - meter->probed_at;
}

void drill_meter_probed(struct drill_meter *meter, int64_t now)
{
    drill_meter_note_interval(meter, now);
    meter->probed_at = now;
    meter->unanswered++;
}

void drill_meter_answered(struct drill_meter *meter, const uint8_t mac[6], bool outgoing, int64_t now)
{
    if (drill_meter_is_complete(meter) || (outgoing && meter->owner_at == 0))
        return;
    if (meter->owner_at == 0)
        memcpy(meter->owner, mac, sizeof(meter->owner));
    if (!outgoing && memcmp(meter->owner, mac, sizeof(meter->owner)) == 0) {
        meter->owner_at = now;
        meter->unanswered = 0;
        if (meter->successor_at == 0)
            meter->resolution = 0;
    } else if (meter->successor_at == 0) {
        drill_meter_note_interval(meter, now);
        meter->successor_at = now;
        meter->successor_is_observer = outgoing;
    }
}

void drill_meter_echoed(struct drill_meter *meter, int64_t silence, int64_t now)
{
    /* Unanswered probes tell a silent owner from an observer that was paused. */
    bool was_silent = now - meter->owner_at >= silence && meter->unanswered > DRILL_SILENT_PROBES;
    const uint8_t sender[6] = {meter->owner_at != 0 && was_silent};

    drill_meter_answered(meter, sender, false, now);
}

bool drill_meter_is_complete(const struct drill_meter *meter)
{
    return meter->successor_at != 0 && meter->unanswered > DRILL_SILENT_PROBES;
}

int64_t drill_meter_outage(const struct drill_meter *meter)
{
    return meter->successor_at > meter->owner_at ? meter->successor_at - meter->owner_at : 0;
}

int64_t drill_meter_overlap(const struct drill_meter *meter)
{
    return meter->successor_at != 0 && meter->owner_at > meter->successor_at
               ? meter->owner_at - meter->successor_at
               : 0;
}
