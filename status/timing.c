/* timing.c - see timing.h. */
#include "status/timing.h"

#include <inttypes.h>

#include "daemon/cib/query.h"
#include "proto/attributes.h"
#include "proto/facts/facts.h"

enum {
    DEFAULT_DETECTION_MS = 6600, /* corosync's token and consensus timeouts */
    DEFAULT_LEASE_MS = 1000,
    /* These two follow daemon/node/quorum/drain.c. */
    DECISION_MS = 1000,
    PARTITION_ROUNDS = 3,
    /* These follow "The hold time" in doc/node-lease.md. */
    RECONNECT_MS = 300,
    RESET_MARGIN_MS = 500,
    HEARTBEAT_MS = 5000, /* NODE_WATCHDOG includes it */
};

struct status_timing status_timing_read(const xmlNode *state)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};
    struct status_timing timing = {.detection = DEFAULT_DETECTION_MS, .lease = DEFAULT_LEASE_MS};
    const struct fact *fact;

    timing.has_watchdog = hf_parse_int64(hf_xml_get(state, NODE_WATCHDOG), &timing.watchdog);
    hf_parse_int64(hf_xml_get(state, NODE_LEASE_HOLD), &timing.hold);
    facts_parse(&facts, cib_transient(state, facts_attribute(FACTS_GUARD)));
    fact = facts_next(&facts, FACT_SHORT_MAX_HOLD, NULL);
    if (fact != NULL)
        timing.short_hold = fact_number(fact, 0);
    fact = facts_next(&facts, FACT_TIMING, NULL);
    if (fact == NULL)
        return timing;
    timing.is_published = true;
    timing.detection = fact_number(fact, 0);
    timing.lease = fact_number(fact, 1);
    timing.drains = !fact_is(fact, 2, "");
    timing.drain = fact_number(fact, 2);
    return timing;
}

static int64_t status_timing_reaction(const struct status_timing *timing, int n_nodes)
{
    return timing->detection + timing->detection * (n_nodes > 2 ? PARTITION_ROUNDS : 1) + 2 * timing->lease +
           DECISION_MS;
}

int64_t status_timing_reset(const struct status_timing *timing, int n_nodes)
{
    return status_timing_reaction(timing, n_nodes) + timing->watchdog;
}

static int64_t status_timing_needed_hold(const struct status_timing *timing, int64_t stop_ms)
{
    return timing->lease + (timing->detection * 10 / 22 + RECONNECT_MS + stop_ms) * 10 / 9;
}

int64_t status_timing_watchdog_hold(const struct status_timing *timing, int64_t timeout_ms)
{
    return status_timing_needed_hold(timing, timeout_ms + RESET_MARGIN_MS);
}

int64_t status_timing_stop_hold(const struct status_timing *timing, int64_t stop_ms)
{
    return timing->has_watchdog || timing->drains ? 0 : status_timing_needed_hold(timing, stop_ms);
}

/* The pause may begin a quarter of the timeout after the last feeding. */
int64_t status_timing_least_watchdog(const struct status_timing *timing)
{
    int64_t token_ms = timing->detection * 10 / 22;

    return (token_ms * 4 / 3 + 999) / 1000 * 1000;
}

/* The node holds its lock for the slowest of its resources, which may not run there yet. */
static int64_t status_timing_hold(const struct status_timing *timing, int64_t stop_ms)
{
    int64_t ms = timing->watchdog > 0 ? timing->watchdog - HEARTBEAT_MS + RESET_MARGIN_MS
                 : timing->drains     ? timing->drain
                                      : stop_ms;

    ms = status_timing_needed_hold(timing, ms);
    if (ms < timing->hold)
        ms = timing->hold;
    return ms > timing->detection ? ms : timing->detection;
}

int64_t status_timing_drain(const struct status_timing *timing)
{
    return timing->drains ? timing->detection + timing->lease + timing->drain : 0;
}

int64_t status_timing_takeover(const struct status_timing *timing, int n_nodes, int64_t stop_ms)
{
    int64_t ms =
        status_timing_reaction(timing, n_nodes) + (stop_ms > timing->watchdog ? stop_ms : timing->watchdog);

    if (timing->hold > 0)
        return status_timing_hold(timing, stop_ms);
    if (ms < timing->short_hold)
        ms = timing->short_hold;
    return ms > status_timing_drain(timing) ? ms : status_timing_drain(timing);
}

char *status_timing_text(int64_t ms)
{
    int64_t tenths = (ms + 99) / 100;

    if (tenths >= 100 || tenths % 10 == 0)
        return hf_asprintf("%" PRId64 " s", (ms + 999) / 1000);
    return hf_asprintf("%" PRId64 ".%" PRId64 " s", tenths / 10, tenths % 10);
}
