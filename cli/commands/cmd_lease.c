/* cmd_lease.c - see cmd_lease.h. */
#include "cli/commands/cmd_lease.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "cli/session/result.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/ini.h"
#include "proto/delays.h"
#include "setup/lease.h"

static void lease_write_delays(struct hf_writer *writer, const char *key, const char *label,
                               struct delay_summary summary)
{
    hf_write_object(writer, key);
    hf_write_int(writer, "count", NULL, (int64_t)summary.times);
    hf_write_int(writer, "median-ms", NULL, summary.median_ms);
    hf_write_int(writer, "longest-ms", NULL, summary.longest_ms);
    hf_write_int(writer, "too-long", NULL, (int64_t)summary.excessive);
    hf_write_end(writer);
    if (summary.times == 0)
        hf_write_line(writer, "  %s: none recorded", label);
    else
        hf_write_line(writer, "  %s: %" PRIu64 " (median %s, longest %s), of which %" PRIu64 " too long",
                      label, summary.times, DELAY_TEXT(summary.median_ms), DELAY_TEXT(summary.longest_ms),
                      summary.excessive);
}

static struct hf_error *lease_show(struct hf_writer *writer)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(delays_clear) struct delays record = {0};
    int number = hf_read_file(DELAYS_PATH, DELAYS_FILE_MAX, &text);
    uint32_t today = delays_day(hf_realtime_ms());
    struct guard_lease lease;
    struct hf_error *error = lease_current(&lease);

    if (error != NULL)
        return error;
    if (number != 0 && number != ENOENT)
        return hf_error_errno(number, "cannot read " DELAYS_PATH);
    delays_parse(&record, hf_buf_text(&text));
    hf_write_int(writer, "lease-ms", NULL, lease.lease_ms);
    hf_write_bool(writer, "changing", NULL, lease.longest_ms != lease.lease_ms);
    hf_write_line(writer, "The lease is %s, which allows delays of up to %s.", DELAY_TEXT(lease.lease_ms),
                  DELAY_TEXT(delay_allowed_ms(lease.lease_ms)));
    hf_write_line(writer, "Delays on this node in the last %d days:", DELAYS_DAYS);
    lease_write_delays(writer, "pauses", "Pauses",
                       delays_summarize(&record, DELAY_PAUSE, lease.lease_ms, today));
    lease_write_delays(writer, "round-trips", "Lock round trips",
                       delays_summarize(&record, DELAY_ROUND_TRIP, lease.lease_ms, today));
    if (lease.longest_ms != lease.lease_ms)
        hf_write_line(writer,
                      "A change of the lease has not finished. If it was interrupted, repeat the command.");
    return NULL;
}

struct hf_error *run_lease(struct session *session, int argc, char **argv)
{
    uint32_t lease_ms = 0;
    struct hf_error *error;

    if (argc > 1 && !hf_ini_number(argv[1], true, GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS, &lease_ms))
        return hf_error_new(HF_USAGE, "found '%s', expected a time from %dms to %ds, such as 1500ms or 2s",
                            argv[1], GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS / 1000);
    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    if (argc == 1)
        return lease_show(session->writer);
    error = lease_change(lease_ms);
    if (error == NULL)
        hf_write_int(session->writer, "lease-ms", NULL, lease_ms);
    return result_add(session, error, "The lease is now %s on all nodes. It allows delays of up to %s.",
                      DELAY_TEXT(lease_ms), DELAY_TEXT(delay_allowed_ms(lease_ms)));
}
