/* dates.c - iso8601, which pcs runs to validate the dates of rules and the durations of properties; see
 * compat.h. */
#include <stdio.h>
#include <time.h>

#include "cli/pacemaker/compat.h"
#include "daemon/sched/dates.h"
#include "lib/duration.h"
#include "lib/zone.h"

static void print_time(const char *title, int64_t when, bool epoch)
{
    char text[API_TIME_SIZE];

    if (epoch)
        printf("%s: %lld\n", title, (long long)when);
    else
        printf("%s: %s\n", title, api_utc_text(when, text));
}

int compat_run_dates(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"now", no_argument, NULL, 'n'},
        {"date", required_argument, NULL, 'd'},
        {"duration", required_argument, NULL, 'D'},
        {"epoch", no_argument, NULL, 'S'},
        {NULL, 0, NULL, 0},
    };
    const char *date = NULL, *duration = NULL;
    int64_t now = time(NULL), when = now, ms = 0;
    bool current = false, epoch = false;
    int option;

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    while ((option = getopt_long(argc, argv, "nd:D:S", known, NULL)) != -1) {
        if (option == '?')
            return compat_bad_option(compat);
        current = current || option == 'n';
        epoch = epoch || option == 'S';
        date = option == 'd' ? optarg : date;
        duration = option == 'D' ? optarg : duration;
    }
    if (optind < argc || current + (date != NULL) + (duration != NULL) != 1)
        return compat_fail(compat, COMPAT_USAGE, "exactly one of --now, --date and --duration is supported");
    if (date != NULL && !sched_date_parse(date, now, hf_utc_offset(now), &when))
        return compat_fail(compat, COMPAT_INVALID, "invalid date '%s'", date);
    if (duration != NULL && (*duration != 'P' || !hf_duration_ms(duration, HF_BARE_SECONDS, &ms)))
        return compat_fail(compat, COMPAT_INVALID, "invalid duration '%s'", duration);
    if (duration != NULL)
        printf("Duration: %lld seconds\n", (long long)(ms / 1000));
    else
        print_time(current ? "Current date/time" : "Date", when, epoch);
    return COMPAT_OK;
}
