/* loss_record.c - reads and writes the stop times of a lost node's resources (HISTORY_LOST_STOPS).
 *
 * A lost node acts on the configuration that it had when it was lost.  The stop times are therefore computed
 * once and stored, so that later changes cannot shorten the wait.  The record has a word for each resource:
 * ID=MS, or ID=MS,OBSTACLE if the node will not stop it.  Other words are ignored. */
#include <inttypes.h>

#include "daemon/sched/history.h"
#include "daemon/sched/model.h"

static const char *const obstacle_words[] = {
    [STOP_FROZEN] = "freeze",
    [STOP_UNMANAGED] = "unmanaged",
    [STOP_MAINTENANCE] = "maintenance",
    [STOP_BLOCKED] = "blocked",
};

/* The instances of an anonymous clone are numbered differently in each run. */
static const char *key_of(const struct resource *rsc)
{
    return sc_is_anonymous_clone(sc_top(rsc)) ? rsc->xml_id : rsc->id;
}

/* A word of a later version also means that the resource stays. */
static enum stop_obstacle parse_obstacle(const char *word)
{
    for (enum stop_obstacle obstacle = STOP_FROZEN; obstacle <= STOP_BLOCKED; obstacle++)
        if (sc_eq(word, obstacle_words[obstacle]))
            return obstacle;
    return STOP_BLOCKED;
}

void sc_unpack_loss_record(struct run *run, struct node *node)
{
    const char *text = sc_attr(&node->attrs, HISTORY_LOST_STOPS);
    char *rest = text == NULL ? NULL : hf_arena_printf(run->arena, "%s", text);

    for (char *value; (value = strsep(&rest, " ")) != NULL;) {
        const char *key = strsep(&value, "=");
        struct recorded_stop *entry;

        if (value == NULL)
            continue;
        entry = HF_ARENA_NEW(run->arena, struct recorded_stop);
        if (!sc_long(strsep(&value, ","), &entry->time.ms) || entry->time.ms < 0 ||
            entry->time.ms > INT32_MAX)
            entry->time.ms = INT32_MAX;
        entry->time.obstacle = value != NULL ? parse_obstacle(value) : STOP_UNHINDERED;
        entry->next = node->lost.record;
        node->lost.record = entry;
        sc_names_put(run, &node->lost.recorded, key, entry, true);
    }
}

struct recorded_stop *sc_recorded_stop(const struct node *node, const struct resource *rsc)
{
    return sc_names_get(&node->lost.recorded, key_of(rsc));
}

void sc_put_recorded_stop(struct hf_buf *record, const struct resource *rsc, struct stop_time time)
{
    hf_buf_printf(record, "%s%s=%" PRId64, record->length > 0 ? " " : "", key_of(rsc), time.ms);
    if (time.obstacle != STOP_UNHINDERED)
        hf_buf_printf(record, ",%s", obstacle_words[time.obstacle]);
}
