/* this_boot.c - tells the start records of this boot from older ones.
 *
 * A resource that was started in an earlier boot has ended with it.  One of this boot may be running, even if
 * no agent can confirm that.  Call ids only grow while a record exists, so the boot and its lowest call id
 * are enough. */
#include "daemon/node/local/private.h"

#define BOOT_RECORD "#boot"  /* not a valid resource name */
enum { BOOT_VERSION = 128 }; /* differs from the record versions of start_records.c */

void this_boot_load(struct node *node, const struct node_kept *kept, size_t count)
{
    struct this_boot *stored = &node->local->this_boot;

    for (size_t i = 0; i < count; i++) {
        struct hf_reader in = hf_reader(kept[i].bytes, kept[i].length);

        if (strcmp(kept[i].resource, BOOT_RECORD) != 0 || hf_get_u8(&in) != BOOT_VERSION)
            continue;
        for (size_t at = 0; at < sizeof(stored->boot.id); at++)
            stored->boot.id[at] = hf_get_u8(&in);
        stored->first_call = hf_get_u64(&in);
        stored->boot.known = hf_reader_done(&in);
    }
}

bool this_boot_has(const struct node *node, uint64_t call_id)
{
    const struct this_boot *stored = &node->local->this_boot;
    const struct node_boot *boot = &quorum_own_lock(node)->boot;

    return stored->boot.known && boot->known && memcmp(stored->boot.id, boot->id, sizeof(boot->id)) == 0 &&
           call_id >= stored->first_call;
}

void this_boot_add(struct node *node, uint64_t call_id)
{
    const struct node_boot *boot = &quorum_own_lock(node)->boot;
    struct hf_buf record = {0};
    struct node_effect *effect;

    if (!boot->known || this_boot_has(node, call_id))
        return;
    node->local->this_boot = (struct this_boot){.boot = *boot, .first_call = call_id};
    hf_put_u8(&record, BOOT_VERSION);
    hf_buf_add(&record, boot->id, sizeof(boot->id));
    hf_put_u64(&record, call_id);
    effect = node_effect_add(node, NODE_KEEP);
    effect->resource = hf_strdup(BOOT_RECORD);
    effect->length = record.length;
    effect->bytes = hf_buf_take(&record);
}
