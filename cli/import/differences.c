/* differences.c - VRRP settings that differ between the files of the two machines.
 *
 * All nodes get the settings of the imported file.  Whatever the other file says differently is lost, so each
 * difference is reported. */
#include <string.h>

#include "cli/import/tracking.h"
#include "lib/secret.h"

struct import_item *import_instance_twin(struct import *import, struct import_item *instance)
{
    struct import_item *twin = import_twin(import, instance),
                       *vrid = import_find(import, instance, "virtual_router_id");

    for (struct import_item *item = NULL;
         twin == NULL && import->peer != NULL && vrid != NULL &&
         (item = import_each(import->peer, "vrrp_instance", item)) != NULL;) {
        struct import_item *other = import_find(import, item, "virtual_router_id");

        if (other != NULL && strcmp(import_item_word(other, 1), import_item_word(vrid, 1)) == 0)
            twin = item;
    }
    return twin;
}

/* Whether a difference in this keyword is lost, and no other translator reports it. */
static bool is_compared(const struct import_item *item)
{
    static const char *const elsewhere[] = {
        "state",        "priority",      "nopreempt",         "preempt_delay",
        "interface",    "unicast_peer",  "unicast_src_ip",    "virtual_router_id",
        "advert_int",   "notify",        "virtual_ipaddress", "virtual_ipaddress_excluded",
        "notify_fault", "notify_backup", "notify_master",     "notify_stop"};

    if (item->known == NULL || item->known->fate == IMPORT_NEEDLESS || hf_secret_name(item->known->name))
        return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(elsewhere); i++)
        if (strcmp(item->known->name, elsewhere[i]) == 0)
            return false;
    return true;
}

/* --- the lines of a block, sorted --- */

struct line {
    const char *text; /* a value in a list has the list's keyword before it */
    const struct import_item *item;
};

struct lines {
    struct line *line;
    size_t count, capacity;
};

static void add_line(struct lines *lines, const struct import_item *item, const char *text)
{
    hf_grow(&lines->line, &lines->capacity, lines->count + 1, sizeof(*lines->line));
    lines->line[lines->count++] = (struct line){text, item};
}

static int by_text(const void *one, const void *other)
{
    return strcmp(((const struct line *)one)->text, ((const struct line *)other)->text);
}

static struct lines lines_of(struct import *import, const struct import_item *block)
{
    struct lines lines = {0};

    for (const struct import_item *item = block->first; item != NULL; item = item->next) {
        if (!is_compared(item))
            continue;
        if (!item->has_block)
            add_line(&lines, item, import_item_rest(import->arena, item, 0));
        for (const struct import_item *value = item->first; value != NULL; value = value->next)
            if (value->count > 0)
                add_line(&lines, value,
                         hf_arena_printf(import->arena, "%s { %s }", item->words[0],
                                         import_item_rest(import->arena, value, 0)));
    }
    if (lines.count > 0)
        qsort(lines.line, lines.count, sizeof(*lines.line), by_text);
    return lines;
}

static void compare_blocks(struct import *import, const struct import_item *own,
                           const struct import_item *twin)
{
    struct lines ours = lines_of(import, own), theirs = lines_of(import, twin);
    const char *file = import->input->peer.file;

    for (size_t i = 0, k = 0; i < ours.count || k < theirs.count;) {
        int order = i == ours.count ? 1 : k == theirs.count ? -1 : by_text(&ours.line[i], &theirs.line[k]);

        if (order < 0)
            import_look(import, ours.line[i].item,
                        "the other machine (%s) does not have '%s': here it applies to all nodes", file,
                        ours.line[i].text);
        if (order > 0)
            import_look(import, own, "only the other machine (%s, line %d) has '%s': it is not imported",
                        file, theirs.line[k].item->line, theirs.line[k].text);
        i += order <= 0;
        k += order >= 0;
    }
    free(ours.line);
    free(theirs.line);
}

void import_differences(struct import *import)
{
    static const char *const blocks[] = {"global_defs", "vrrp_instance",      "vrrp_sync_group",
                                         "vrrp_script", "vrrp_track_process", "vrrp_track_file"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(blocks) && import->peer != NULL; i++) {
        bool instances = strcmp(blocks[i], "vrrp_instance") == 0;

        for (struct import_item *own = NULL; (own = import_each(import->root, blocks[i], own)) != NULL;) {
            const struct import_item *twin =
                instances ? import_instance_twin(import, own) : import_twin(import, own);

            if (own->fate == IMPORT_IGNORED)
                continue;
            if (twin != NULL)
                compare_blocks(import, own, twin);
            else if (own->count > 1)
                import_look(import, own, "the other machine (%s) has no %s %s: here it applies to all nodes",
                            import->input->peer.file, own->words[0], own->words[1]);
        }
    }
    for (struct import_item *theirs = NULL;
         import->peer != NULL && (theirs = import_each(import->peer, "vrrp_sync_group", theirs)) != NULL;)
        if (import_each(import->root, "vrrp_sync_group", NULL) == NULL)
            import_look(import, theirs, "only the other machine has a sync group: it is not imported");
}
