/* load.c - see load.h. */
#include "arbiter/load.h"

#define WINDOW INT64_C(250000000)

enum {
    WINDOWS_AVERAGED = 4,
    /* With fewer requests in a window, the time went to a pause of the machine or to another process. */
    WINDOW_SERVED_MIN = 250,
    LATE_SHARE = 4, /* a pass is too slow if one renewal in so many is late */
    SHED_SHARE = 4, /* one connection in so many is then closed */
};

static void load_measure(struct load *load, const struct load_turn *turn)
{
    int64_t length = turn->ended - load->since, weight = length / WINDOW;
    double percent;

    /* A server that is behind has no time to spare, whatever it did between two turns. */
    load->busy += turn->ended - (turn->behind && load->was_behind ? load->last_ended : turn->began);
    load->was_behind = turn->behind;
    load->last_ended = turn->ended;
    load->served += turn->served;
    if (weight == 0)
        return;
    percent = 100.0 * (double)load->busy / (double)length;
    if (load->served < WINDOW_SERVED_MIN && percent > load->percent)
        percent = load->percent;
    /* One long pause must not make the server full, but a long rest clears the average. */
    if (percent > load->percent)
        weight = 1;
    else if (weight > WINDOWS_AVERAGED)
        weight = WINDOWS_AVERAGED;
    load->percent += (percent - load->percent) * (double)weight / WINDOWS_AVERAGED;
    load->full = load->percent >= (load->full ? LOAD_CLEAR_PERCENT : LOAD_FULL_PERCENT);
    load->since = turn->ended;
    load->busy = 0;
    load->served = 0;
}

/* After a pause of the machine, the renewals of one pass are late although the server can keep up. */
static bool load_is_too_slow(struct load *load, const struct load_turn *turn)
{
    uint64_t renewals = turn->renewals - load->renewals, late = turn->late_renewals - load->late_renewals;

    load->pass_served += turn->served;
    if (turn->behind && load->pass_served < turn->connections)
        return false;
    load->passes = turn->behind && late > 0 && late * LATE_SHARE >= renewals ? load->passes + 1 : 0;
    load->pass_served = 0;
    load->renewals = turn->renewals;
    load->late_renewals = turn->late_renewals;
    return load->passes > 1;
}

size_t load_step(struct load *load, const struct load_turn *turn)
{
    load_measure(load, turn);
    if (!load_is_too_slow(load, turn))
        return 0;
    load->passes = 0;
    load->percent = 100;
    load->full = true;
    return turn->connections / SHED_SHARE;
}
