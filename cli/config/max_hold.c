/* max_hold.c - see max_hold.h. */
#include "cli/config/max_hold.h"

#include <inttypes.h>

#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/delays.h"
#include "proto/lock/config.h"
#include "status/protection.h"
#include "status/timing.h"

enum { DEFAULT_STOP_MS = 20000 };

typedef int64_t hold_function(const struct status_timing *timing, int64_t ms);

static int64_t stop_time(const xmlNode *resource, bool *needs_node_lease)
{
    int64_t ms = 0;

    if (hf_xml_is(resource, "group")) {
        HF_XML_EACH (member, resource, "primitive")
            ms += stop_time(member, needs_node_lease);
    } else if (hf_xml_is(resource, "primitive") &&
               (status_is_exclusive(resource) || status_relies_on_gate(resource))) {
        *needs_node_lease |= status_is_exclusive(resource);
        ms = DEFAULT_STOP_MS;
        hf_duration_ms(cib_operation_meta(resource, "stop", "timeout"), HF_BARE_SECONDS, &ms);
    }
    return ms < INT32_MAX ? ms : INT32_MAX;
}

/* The hold time also covers gated resources, but only the others depend on it. */
int64_t max_hold_longest_stop(const xmlNode *configuration)
{
    int64_t longest = 0;
    bool needs_node_lease = false;

    HF_XML_EACH_ANY (resource, hf_xml_child(configuration, "resources")) {
        int64_t ms = stop_time(resource, &needs_node_lease);

        if (ms > longest)
            longest = ms;
    }
    return needs_node_lease ? longest : 0;
}

/* Returns 0 if the cluster does not use the node lease. */
static int64_t needed_hold(const xmlNode *cib, hold_function *hold, int64_t ms)
{
    int64_t longest = 0;
    bool has_fencing = true;

    hf_parse_bool(cib_property(cib, "stonith-enabled"), &has_fencing);
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state") {
        struct status_timing timing = status_timing_read(state);

        if (!has_fencing && timing.is_published && timing.lease > 0 && hold(&timing, ms) > longest)
            longest = hold(&timing, ms);
    }
    return longest;
}

static void warn(const xmlNode *cib, int64_t needed_ms, const char *what, const char *advice)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    const char *cluster = cib_property(cib, "cluster-name");
    int64_t allowed_ms;

    if (needed_ms == 0)
        return;
    arbiter_config_here(&config);
    allowed_ms = arbiter_config_max_hold(&config, cluster != NULL ? cluster : "");
    if (needed_ms > allowed_ms)
        hf_print_message("holdfast: warning: the node lease cannot cover %s, because max-hold is %s on this "
                         "machine\n"
                         "hint: %s, or set max-hold to at least %" PRId64 "s in " ARBITER_CONFIG
                         " on all lock servers and restart them one at a time\n",
                         what, DELAY_TEXT(allowed_ms), advice, needed_ms / 1000 + 1);
}

void max_hold_warn_of_stop(const xmlNode *cib, int64_t stop_ms)
{
    HF_CLEANUP(hf_freep) char *what = hf_asprintf("stops that may take %s", DELAY_TEXT(stop_ms));

    warn(cib, needed_hold(cib, status_timing_stop_hold, stop_ms), what,
         "shorten the stop timeouts, run 'holdfast watchdog on'");
}

void max_hold_warn_of_watchdog(const xmlNode *cib, int64_t timeout_ms)
{
    warn(cib, needed_hold(cib, status_timing_watchdog_hold, (timeout_ms + 999) / 1000 * 1000), "this timeout",
         "choose a shorter timeout");
}
