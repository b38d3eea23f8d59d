/* tracking.c - the track_* lists of keepalived's instances and sync groups, with their weights. */
#include "cli/import/tracking.h"

#include <string.h>

#include "proto/guard/track.h"

enum kind { INTERFACE, SCRIPT, PROCESS, FILES };

static const struct {
    const char *list, *block;
    struct import_entry (*entry)(struct import *import, struct import_item *block);
} kinds[] = {
    [INTERFACE] = {"track_interface", NULL, NULL},
    [SCRIPT] = {"track_script", "vrrp_script", import_script_entry},
    [PROCESS] = {"track_process", "vrrp_track_process", import_process_entry},
    [FILES] = {"track_file", "vrrp_track_file", import_file_entry},
};

struct tracked {
    enum kind kind;
    const char *name;
    struct import_item *item, *block; /* the line in the list, and the definition */
    long weight;
    bool reversed;
    size_t repeats; /* how many further lists name it */
};

struct tracker {
    struct import *import;
    const struct import_team *team;
    struct import_preference *preference;
    struct tracked all[VIP_TRACKS_MAX];
    size_t count;
    struct hf_buf interfaces, scripts;
};

static void leave_out(struct import *import, const struct tracked *tracked, enum import_fate fate,
                      const char *why)
{
    import_is(import, tracked->item, fate, "%s is not tracked: %s", tracked->name, why);
    import_look(import, tracked->item, "%s", tracked->item->note);
    if (tracked->block != NULL && tracked->block->fate == IMPORT_OPEN)
        import_is(import, tracked->block, IMPORT_IGNORED, "it is not tracked");
}

/* --- reading a line --- */

/* keepalived takes the first definition, and only one that comes before the instance or group. */
static bool find_definition(struct import *import, struct tracked *tracked)
{
    const struct import_item *user = tracked->item->parent->parent;
    const char *word = kinds[tracked->kind].block;
    struct import_item *block = import_index_named(import->root, word, tracked->name);

    tracked->block = block;
    if (block == NULL) {
        leave_out(import, tracked, IMPORT_IGNORED,
                  hf_arena_printf(import->arena, "there is no %s %s", word, tracked->name));
        return false;
    }
    if (user->parent == block->parent && user->number >= block->number)
        return true;
    leave_out(import, tracked, IMPORT_IGNORED,
              hf_arena_printf(import->arena,
                              "keepalived does not find it, because it is defined later, in line %d; "
                              "hint: move the definition up to track it",
                              block->line));
    return false;
}

/* Reads "N [reverse|noreverse]" from word number at on. */
static void read_weight(struct import *import, const struct import_item *item, size_t at,
                        struct tracked *tracked)
{
    const char *text = import_item_word(item, at), *next = import_item_word(item, at + 1);
    char *end;
    long number = strtol(text, &end, 10);

    if (end == text || *end != '\0' || number < -TRACK_WEIGHT_MAX - 1 || number > TRACK_WEIGHT_MAX + 1)
        import_look(import, item, "'%s' is not a weight from -254 to 254, and is ignored", text);
    else if (tracked->kind != FILES && labs(number) > TRACK_WEIGHT_MAX)
        tracked->weight = number < 0 ? -TRACK_WEIGHT_MAX : TRACK_WEIGHT_MAX;
    else
        tracked->weight = number;
    if (strcmp(next, "reverse") == 0 || strcmp(next, "noreverse") == 0)
        tracked->reversed = *next == 'r';
}

static bool read_line(struct import *import, struct tracked *tracked)
{
    const struct import_item *item = tracked->item;
    struct import_item *weight;

    if (tracked->kind != INTERFACE && !find_definition(import, tracked))
        return false;
    if (item->count > 1 && (item->count == 2 || strcmp(item->words[1], "weight") != 0)) {
        leave_out(import, tracked, IMPORT_IGNORED,
                  "keepalived ignores a line that has anything but 'weight N' after the name");
        return false;
    }
    tracked->weight = tracked->kind == FILES;
    weight = import_find(import, tracked->block, "weight");
    if (weight != NULL)
        read_weight(import, weight, 1, tracked);
    import_is(import, weight, IMPORT_DONE, "the weight in track_script");
    if (item->count > 1)
        read_weight(import, item, 2, tracked);
    return true;
}

/* --- weights that keepalived does not allow --- */

static bool has_address_owner(const struct tracker *tracker)
{
    for (size_t i = 0; i < tracker->team->count; i++)
        if (import_is_address_owner(tracker->import, tracker->team->members[i]))
            return true;
    return false;
}

/* Returns false if keepalived does not track it at all because of its weight. */
static bool restrict_weight(const struct tracker *tracker, struct tracked *tracked)
{
    struct import *import = tracker->import;
    struct import_item *group = tracker->team->group;
    bool of_group = tracked->item->parent->parent == group;
    bool in_group = group != NULL && !of_group && tracked->kind != PROCESS && tracked->kind != INTERFACE &&
                    import_find(import, group, "sync_group_tracking_weight") == NULL &&
                    import_find(import, group, "global_tracking") == NULL;
    const char *where = in_group ? "in a sync group without sync_group_tracking_weight" : "with priority 255";

    if (tracked->weight == 0 || (!in_group && !has_address_owner(tracker)))
        return true;
    if (of_group || (tracked->kind == FILES && tracked->weight == 1)) {
        import_look(import, tracked->item,
                    "%s keepalived ignores the weight of %s and treats a failure as a fault, and so does the "
                    "import",
                    where, tracked->name);
        tracked->weight = 0;
        return true;
    }
    leave_out(import, tracked, IMPORT_IGNORED,
              hf_arena_printf(import->arena, "keepalived ignores it %s, because it has a weight", where));
    return false;
}

/* --- collecting --- */

/* An entry that is listed twice is tracked once. The group's weight replaces a member's, but weight 0 (a
 * fault) always wins. */
static void add(struct tracker *tracker, const struct tracked *tracked)
{
    for (size_t i = 0; i < tracker->count; i++) {
        struct tracked *known = &tracker->all[i];

        if (known->kind != tracked->kind || strcmp(known->name, tracked->name) != 0)
            continue;
        if (known->weight != 0 && known->item->parent != tracked->item->parent &&
            (tracked->weight == 0 || tracked->item->parent->parent == tracker->team->group)) {
            known->weight = tracked->weight;
            known->reversed = tracked->reversed;
        }
        known->repeats += tracked->item->parent->parent == tracker->team->group ? tracker->team->count : 1;
        import_is(tracker->import, tracked->item, IMPORT_DONE, "it is already tracked");
        return;
    }
    if (tracker->count == VIP_TRACKS_MAX)
        leave_out(tracker->import, tracked, IMPORT_MISSING, "a VIP tracks at most 16 items");
    else
        tracker->all[tracker->count++] = *tracked;
}

static void collect(struct tracker *tracker, const struct import_item *parent, enum kind kind)
{
    for (struct import_item *list = NULL; (list = import_each(parent, kinds[kind].list, list)) != NULL;) {
        for (struct import_item *item = list->first; item != NULL; item = item->next) {
            struct tracked tracked = {.kind = kind, .name = import_item_word(item, 0), .item = item};

            if (item->count > 0 && item->fate == IMPORT_OPEN && read_line(tracker->import, &tracked) &&
                restrict_weight(tracker, &tracked))
                add(tracker, &tracked);
        }
        import_is(tracker->import, list, IMPORT_DONE, "%s", "");
    }
}

/* --- writing --- */

/* Whether only some members of the sync group track it. */
static bool is_partial(const struct tracker *tracker, const struct tracked *tracked)
{
    return tracked->repeats + 1 < tracker->team->count &&
           tracked->item->parent->parent != tracker->team->group;
}

/* Reports a weight that is unlikely to do what its author intended. */
static void look_at_weight(const struct tracker *tracker, const struct tracked *tracked)
{
    const struct import_preference *preference = tracker->preference;
    long size = labs(tracked->weight);

    if (is_partial(tracker, tracked))
        import_look(tracker->import, tracked->item,
                    "not all members of the sync group track %s, so under keepalived its weight did not move "
                    "the group; here it counts for the whole group",
                    tracked->name);
    else if (preference->stays && preference->other_stays)
        import_look(tracker->import, tracked->item,
                    "with nopreempt a weight never moves the address, here as under keepalived; "
                    "hint: remove the weight of %s if its failure should move it",
                    tracked->name);
    else if (preference->stays != preference->other_stays)
        import_look(tracker->import, tracked->item,
                    "only one machine has nopreempt, so under keepalived the weight of %s moved the address "
                    "in one direction only; here it can move it in both",
                    tracked->name);
    else if (preference->gap < 0)
        import_look(tracker->import, tracked->item,
                    "the weight %ld of %s moves the address here; under keepalived it did so only if the "
                    "priorities differed by less than %ld; hint: add --peer FILE to keep that",
                    tracked->weight, tracked->name, size);
    else if (size <= preference->gap && tracked->kind != FILES)
        import_look(tracker->import, tracked->item,
                    "the weight %ld of %s does not exceed the priority difference, %ld, so its failure alone "
                    "does not move the address",
                    tracked->weight, tracked->name, preference->gap);
}

static bool write_entry(struct tracker *tracker, const struct tracked *tracked, struct import_entry entry)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    long weight = tracked->reversed ? -tracked->weight : tracked->weight;

    if (tracked->kind == FILES && weight == 0) {
        hf_buf_printf(&text, "%s%s", tracked->reversed ? "" : "! ", entry.subject);
    } else if (tracked->kind == FILES) {
        /* With -254 a 1 in the file is a fault, as with weight 0, so the entry begins in the same way. */
        bool fault = weight < -TRACK_WEIGHT_MAX;

        hf_buf_printf(&text, "%s%s times=%ld", fault ? "! " : "", entry.subject, fault ? -weight : weight);
    } else {
        if (weight != 0)
            hf_buf_printf(&text, "weight=%ld ", weight);
        hf_buf_printf(&text, "%s%s%s%s", entry.options, *entry.options == '\0' ? "" : " ",
                      tracked->reversed ? "! " : "", entry.subject);
    }
    return import_vip_add(tracker->import, tracked->item, NULL, "track_script", &tracker->scripts,
                          hf_buf_text(&text));
}

/* Whether it is the interface of each instance that tracks it.  keepalived then ignores a weight. */
static bool is_own_interface(const struct tracker *tracker, const struct tracked *tracked)
{
    const struct import_item *owner = tracked->item->parent->parent;

    for (size_t i = 0; i < tracker->team->count; i++) {
        struct import_item *member = tracker->team->members[i],
                           *own = import_find(tracker->import, member, "interface");

        if ((owner == member || owner == tracker->team->group) &&
            (own == NULL || strcmp(import_item_word(own, 1), tracked->name) != 0))
            return false;
    }
    return true;
}

static bool write_interface(struct tracker *tracker, const struct tracked *tracked)
{
    struct import *import = tracker->import;
    const char *name = tracked->name;

    if (strlen(name) > GUARD_INTERFACE_MAX || strpbrk(name, ":/ ,{$<") != NULL) {
        leave_out(import, tracked, IMPORT_IGNORED, "it is not a valid interface name");
        return false;
    }
    if (is_own_interface(tracker, tracked)) {
        import_is(import, tracked->item, IMPORT_NEEDLESS, "the instance's own interface is always watched");
        return false;
    }
    if (tracked->reversed) {
        const char *path = hf_arena_printf(import->arena, "/sys/class/net/%s/carrier", name);

        return write_entry(tracker, tracked,
                           (struct import_entry){"interval=1", hf_arena_printf(import->arena, "grep -qx 1 %s",
                                                                               import_quoted(import, path))});
    }
    return import_vip_add(
        import, tracked->item, NULL, "track_interface", &tracker->interfaces,
        tracked->weight == 0 ? name : hf_arena_printf(import->arena, "%s:%ld", name, tracked->weight));
}

static bool write_block(struct tracker *tracker, const struct tracked *tracked)
{
    struct import_entry entry = kinds[tracked->kind].entry(tracker->import, tracked->block);

    if (entry.subject == NULL) {
        import_is(tracker->import, tracked->item, IMPORT_IGNORED, "its definition is incomplete");
        import_is(tracker->import, tracked->block, IMPORT_IGNORED, "its definition is incomplete");
        return false;
    }
    import_is(tracker->import, tracked->block, IMPORT_DONE, "track_script of the address");
    return write_entry(tracker, tracked, entry);
}

void import_tracking(struct import *import, const struct import_team *team,
                     struct import_preference *preference, struct hf_buf *parameters)
{
    struct tracker tracker = {.import = import, .team = team, .preference = preference};

    for (size_t i = 0; i < team->count + (team->group != NULL); i++)
        for (enum kind kind = INTERFACE; kind <= FILES; kind++)
            collect(&tracker, i < team->count ? team->members[i] : team->group, kind);
    for (size_t i = 0; i < tracker.count; i++) {
        const struct tracked *tracked = &tracker.all[i];
        bool written;

        /* A file stays, because a large number in it is a fault. */
        if (tracked->weight != 0 && tracked->kind != FILES && is_partial(&tracker, tracked)) {
            leave_out(import, tracked, IMPORT_IGNORED,
                      "a weight moves a sync group only if all its members track it");
            continue;
        }
        written =
            tracked->kind == INTERFACE ? write_interface(&tracker, tracked) : write_block(&tracker, tracked);

        if (!written || tracked->weight == 0)
            continue;
        preference->weighted = true;
        if (labs(tracked->weight) <= TRACK_WEIGHT_MAX)
            look_at_weight(&tracker, tracked);
    }
    for (size_t i = 0; i < team->count; i++)
        import_route_interfaces(import, team->members[i], &tracker.interfaces);
    import_pair(parameters, "track_interface", hf_buf_text(&tracker.interfaces));
    import_pair(parameters, "track_script", hf_buf_text(&tracker.scripts));
    hf_buf_free(&tracker.interfaces);
    hf_buf_free(&tracker.scripts);
}
