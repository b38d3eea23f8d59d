/* preference.c - priority, state, nopreempt and preempt_delay as a location constraint and stickiness. */
#include <string.h>

#include "cli/import/tracking.h"

enum {
    DEFAULT_PRIORITY = 100,
    OWNER_PRIORITY = 255,
    /* More than a priority and a weight together, but less than a fault costs in the promotion score. */
    STICKINESS_NOPREEMPT = 600,
};

/* What one machine's file says, after keepalived has resolved the contradictions. */
struct machine {
    long priority;
    bool master, stays;
    const char *delay;
};

static long priority_of(struct import *import, struct import_item *instance)
{
    long priority;

    return import_number(import, import_find(import, instance, "priority"), 1, OWNER_PRIORITY, &priority)
               ? priority
               : DEFAULT_PRIORITY;
}

bool import_is_address_owner(struct import *import, struct import_item *instance)
{
    return priority_of(import, instance) == OWNER_PRIORITY ||
           priority_of(import, import_instance_twin(import, instance)) == OWNER_PRIORITY;
}

static bool is_strict(struct import *import, struct import_item *instance)
{
    struct import_item *own = import_find(import, instance, "strict_mode");

    return own != NULL ? import_is_on(own) : import_global(import, "vrrp_strict") != NULL;
}

static bool read_state(struct import *import, struct import_item *instance)
{
    struct import_item *state = import_find(import, instance, "state");
    const char *value = state == NULL ? "BACKUP" : import_item_word(state, 1);

    import_is(import, state, IMPORT_NEEDLESS, "the cluster decides which node has the address first");
    if (strcmp(value, "MASTER") != 0 && strcmp(value, "BACKUP") != 0)
        import_look(import, state, "'%s' is neither MASTER nor BACKUP: keepalived starts as BACKUP", value);
    return strcmp(value, "MASTER") == 0;
}

static void ignore(struct import *import, struct import_item *item, const char *cause)
{
    import_is(import, item, IMPORT_IGNORED, "keepalived ignores %s with %s, and so does the import",
              item->words[0], cause);
    import_look(import, item, "%s", item->note);
}

static bool read_nopreempt(struct import *import, struct import_item *instance, const struct machine *machine)
{
    struct import_item *item = import_find(import, instance, "nopreempt");

    if (item == NULL)
        return false;
    if (import_each(instance, "preempt", item) != NULL)
        ignore(import, item, "'preempt' after it");
    else if (machine->master)
        ignore(import, item, "'state MASTER'");
    else if (machine->priority == OWNER_PRIORITY)
        ignore(import, item, "priority 255");
    else
        import_is(import, item, IMPORT_DONE, "resource-stickiness: the address stays when a node comes back");
    return item->fate == IMPORT_DONE;
}

static const char *read_delay(struct import *import, struct import_item *instance,
                              const struct machine *machine)
{
    enum { LONGEST = 1000 };
    struct import_item *item = import_find(import, instance, "preempt_delay");
    double seconds;

    if (!import_seconds(import, item, &seconds))
        return "";
    if (seconds == 0)
        import_is(import, item, IMPORT_NEEDLESS, "0 is the default");
    else if (seconds > LONGEST)
        ignore(import, item, "more than 1000 seconds");
    else if (machine->master)
        ignore(import, item, "'state MASTER'");
    else if (machine->stays)
        ignore(import, item, "nopreempt");
    else if (is_strict(import, instance))
        ignore(import, item, "strict mode");
    else
        import_is(import, item, IMPORT_DONE, "preempt_delay");
    return item->fate == IMPORT_DONE ? import_item_word(item, 1) : "";
}

static struct machine read_machine(struct import *import, struct import_item *instance)
{
    struct machine machine = {.priority = priority_of(import, instance),
                              .master = read_state(import, instance)};

    machine.stays = read_nopreempt(import, instance, &machine);
    machine.delay = read_delay(import, instance, &machine);
    return machine;
}

static struct import_preference read_alone(struct import *import, struct import_item *instance)
{
    struct machine own = read_machine(import, instance);
    struct import_item *priority = import_find(import, instance, "priority");

    if (own.stays)
        import_is(import, priority, IMPORT_NEEDLESS, "with nopreempt the address stays where it is");
    else
        import_is(import, priority, IMPORT_MISSING,
                  "no node is preferred, so there is no failback; "
                  "hint: add --peer FILE, the other machine's file, "
                  "to keep the preference");
    return (struct import_preference){
        .gap = -1, .stays = own.stays, .other_stays = own.stays, .delay = own.delay};
}

static struct import_preference read_pair(struct import *import, struct import_item *instance,
                                          struct import_item *twin)
{
    struct machine own = read_machine(import, instance), other = read_machine(import, twin);
    const struct machine *high = own.priority >= other.priority ? &own : &other;
    const struct machine *low = high == &own ? &other : &own;
    struct import_item *priority = import_find(import, instance, "priority");
    const char *file = import->input->peer.file;

    import_is(import, priority, IMPORT_DONE, "%ld here, %ld in %s: %s", own.priority, other.priority, file,
              own.priority == other.priority ? "no node is preferred" : "a location constraint");
    if (own.priority == other.priority && !high->stays)
        import_look(
            import, priority == NULL ? instance : priority,
            "both machines have priority %ld: under keepalived the machine with the higher IP address won",
            own.priority);
    if (own.master && other.master)
        import_look(import, import_find(import, instance, "state"),
                    "both files have state MASTER: under keepalived both machines started with the address");
    if (*low->delay != '\0' && strcmp(low->delay, high->delay) != 0)
        import_look(import, instance,
                    "preempt_delay is %s on one machine and %s on the other: all nodes get that of the "
                    "preferred machine, %s",
                    low->delay, *high->delay == '\0' ? "0" : high->delay,
                    *high->delay == '\0' ? "0" : high->delay);
    return (struct import_preference){.gap = high->priority - low->priority,
                                      .own = high == &own,
                                      .stays = high->stays,
                                      .other_stays = low->stays,
                                      .delay = high->delay};
}

/* Under keepalived any member that preempts takes its whole group along. */
static int strength(const struct import_preference *preference)
{
    return preference->gap > 0 ? 3 - preference->stays : 1 - (preference->gap == 0 || preference->stays);
}

struct import_preference import_preference(struct import *import, const struct import_team *team)
{
    struct import_preference chosen = {.delay = ""};

    for (size_t i = 0; i < team->count; i++) {
        struct import_item *instance = team->members[i], *twin = import_instance_twin(import, instance);
        struct import_preference each =
            twin == NULL ? read_alone(import, instance) : read_pair(import, instance, twin);

        if (each.gap > 0 && chosen.gap > 0 && each.own != chosen.own)
            import_look(import, instance,
                        "the members of the sync group prefer different machines: the first one decides");
        else if (i == 0 || strength(&each) > strength(&chosen))
            chosen = each;
    }
    return chosen;
}

const char *import_write_preference(struct import *import, const struct import_preference *preference,
                                    const char *id)
{
    /* The other machine takes over for a weight greater than the gap, and then keeps the address.  So the gap
     * becomes stickiness, and the constraint only breaks the tie at the start. */
    bool one_sided = preference->stays && !preference->other_stays && preference->weighted;
    long stickiness = 0;

    if (preference->gap > 0)
        hf_buf_printf(&import->constraints, "location %s %s-clone rule $role=Promoted %ld: #uname %s %s\n",
                      import_id(import, hf_arena_printf(import->arena, "%s-prefers", id)), id,
                      one_sided ? 1 : preference->gap, preference->own ? "eq" : "ne", import->input->node);
    if (one_sided)
        stickiness = preference->gap > 2 ? preference->gap - 1 : 2;
    else if (preference->stays)
        stickiness = STICKINESS_NOPREEMPT;
    else if (preference->gap <= 0 && !preference->weighted)
        return "";
    return hf_arena_printf(import->arena, " resource-stickiness=%ld", stickiness);
}
