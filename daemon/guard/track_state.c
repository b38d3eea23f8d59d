/* track_state.c - how the results of a tracked command, file or process become its state; see track_state.h.
 */
#include <string.h>

#include "daemon/guard/track_state.h"

int64_t track_take_result(const struct track_entry *entry, struct track_state *state, bool good,
                          int64_t now_ms)
{
    int64_t due;

    if (!state->known)
        state->good = good && !entry->starts_failed;
    state->known = true;
    if (good == state->good) {
        state->streak = 0;
        return 0;
    }
    if (state->streak == 0)
        state->since_ms = now_ms;
    state->streak += state->streak < INT32_MAX;
    due = state->since_ms + (good ? entry->up_delay_ms : entry->down_delay_ms);
    if (now_ms < due)
        return due;
    if (state->streak >= (good ? entry->rise : entry->fall)) {
        state->good = good;
        state->streak = 0;
    }
    return 0;
}

struct track_verdict track_verdict(const struct track_entry *entry, const struct track_state *state)
{
    int64_t amount = state->number * (entry->reversed ? -entry->times : entry->times);

    /* Before the first result an entry without a weight is a fault, and a weight does not count. */
    if (!state->known)
        return (struct track_verdict){.up = entry->weight < 0 || entry->times != 0};
    if (entry->times == 0)
        return (struct track_verdict){.up = state->good != entry->reversed};
    if (amount < -TRACK_WEIGHT_MAX)
        return (struct track_verdict){.up = false};
    return (struct track_verdict){.up = true,
                                  .amount = amount > TRACK_WEIGHT_MAX ? TRACK_WEIGHT_MAX : (int32_t)amount};
}

void track_tell(struct track_news *news, struct track_verdict verdict, bool is_owner, int64_t now_ms)
{
    if (verdict.up != is_owner && now_ms < news->shared_ms)
        return;
    news->told = verdict;
    news->is_told = true;
}

int64_t track_next_run_ms(const struct track_entry *entry, int64_t wall_ms)
{
    int64_t interval_ms = entry->interval_ms, wait_ms = interval_ms - wall_ms % interval_ms;

    return wait_ms < interval_ms / 2 ? wait_ms + interval_ms : wait_ms;
}

bool track_matches_command_line(const struct track_entry *entry, const char *line, size_t length)
{
    const char *word = entry->subject;

    for (size_t i = 0; word != NULL; word = entry->words[i++]) {
        bool may_go_on = entry->match == TRACK_ARGS_PREFIX && i > 0 && entry->words[i] == NULL;
        size_t size = strlen(word) + !may_go_on;

        if (length < size || memcmp(line, word, size) != 0)
            return false;
        line += size;
        length -= size;
    }
    return entry->match != TRACK_ARGS_EXACT || length == 0;
}
