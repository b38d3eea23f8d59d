/* delay_meter.c - see delay_meter.h. */
#include "daemon/guard/delay_meter.h"

#include "proto/delays.h"

#define MS INT64_C(1000000)

/* Each report makes holdfastd write to disk, so harmless delays are reported rarely. */
enum { FIRST_REPORT_MS = 10000, REPORT_MS = 600000, REPORT_MIN_MS = 1000 };

struct delay_meter delay_meter_new(unsigned servers, int64_t now)
{
    return (struct delay_meter){.servers = servers,
                                .awaited = (1U << servers) - 1,
                                .awake_at = now,
                                .wake_at = now,
                                .report_at = now + FIRST_REPORT_MS * MS};
}

/* If there is no room, the shortest delay is forgotten. */
static void delay_meter_count(struct delay_meter *meter, enum delay_kind kind, int64_t length)
{
    const struct guard_delay delay = {
        .kind = (uint8_t)kind, .ms = delay_round((length + MS - 1) / MS), .times = 1};
    struct guard_delays *list = &meter->unreported;
    struct guard_delay *shortest = list->items;

    if (delay.ms > delay_allowed_ms(GUARD_LEASE_MIN_MS) || list->count >= GUARD_DELAYS_MAX / 2)
        meter->report_at = 0;
    for (struct guard_delay *item = list->items; item < list->items + list->count; item++) {
        if (item->kind == delay.kind && item->ms == delay.ms) {
            item->times += item->times < UINT32_MAX;
            return;
        }
        if (item->ms < shortest->ms)
            shortest = item;
    }
    if (list->count < GUARD_DELAYS_MAX)
        list->items[list->count++] = delay;
    else if (shortest->ms < delay.ms)
        *shortest = delay;
}

/* --- pauses --- */

/* The part of a pause that the guard would have slept through is invisible, so the sleep is limited. */
int64_t delay_meter_sleep(struct delay_meter *meter, uint32_t lease_ms, int64_t due)
{
    int64_t latest = meter->awake_at + delay_resolution_ms(lease_ms) * MS;

    if (meter->servers == 0)
        return due;
    meter->wake_at = due < meter->awake_at ? meter->awake_at : due < latest ? due : latest;
    return due < latest ? due : latest;
}

static bool delay_meter_was_paused(const struct delay_meter *meter, int64_t now)
{
    return meter->servers > 0 && now - meter->wake_at >= DELAY_PAUSE_MIN_MS * MS;
}

/* The lock servers are not to blame for a turn of the loop in which the guard was paused. */
static int64_t delay_meter_waited(const struct delay_meter *meter, int64_t now)
{
    int64_t end = delay_meter_was_paused(meter, now) ? meter->awake_at : now;

    return end > meter->waiting_since ? end - meter->waiting_since : 0;
}

void delay_meter_wake(struct delay_meter *meter, int64_t now)
{
    if (delay_meter_was_paused(meter, now)) {
        delay_meter_count(meter, DELAY_PAUSE, now - meter->wake_at);
        if (meter->waiting_since != 0)
            meter->waiting_since = now - delay_meter_waited(meter, now);
    }
    meter->awake_at = now;
    meter->wake_at = now;
}

/* --- round trips --- */

static bool delay_meter_has_majority(const struct delay_meter *meter)
{
    return (unsigned)__builtin_popcount(meter->awaited) <= meter->servers / 2;
}

void delay_meter_asked(struct delay_meter *meter, unsigned server, int64_t now)
{
    bool had_majority = delay_meter_has_majority(meter);

    meter->awaited |= 1U << server;
    if (had_majority && !delay_meter_has_majority(meter))
        meter->waiting_since = now;
}

/* A wait that no advisable lease would cover is an outage, which status reports while it lasts. */
void delay_meter_answered(struct delay_meter *meter, unsigned server, int64_t now)
{
    int64_t length = delay_meter_waited(meter, now);

    meter->awaited &= ~(1U << server);
    if (meter->waiting_since == 0 || !delay_meter_has_majority(meter))
        return;
    meter->waiting_since = 0;
    if (length > 0 && length <= delay_allowed_ms(DELAY_ADVISED_LEASE_MAX_MS) * MS)
        delay_meter_count(meter, DELAY_ROUND_TRIP, length);
}

/* --- reports --- */

bool delay_meter_is_due(const struct delay_meter *meter, int64_t now)
{
    return meter->unreported.count > 0 && now >= meter->report_at && now >= meter->quiet_until;
}

void delay_meter_reported(struct delay_meter *meter, bool delivered, int64_t now)
{
    meter->quiet_until = now + REPORT_MIN_MS * MS;
    if (!delivered)
        return;
    meter->unreported.count = 0;
    meter->report_at = now + REPORT_MS * MS;
}
