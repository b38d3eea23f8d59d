/* vips.c - see vips.h. */
#include "daemon/tickle/vips.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

#include "daemon/tickle/sender.h"

/* The VIP agent creates an empty file with this prefix and the VIP's id. */
#define EXCLUDED_PREFIX HF_RUNDIR "/no-reset-"

char *vips_read_excluded(void)
{
    struct hf_buf ids = {0};
    glob_t found = {0};

    glob(EXCLUDED_PREFIX "*", 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        hf_buf_printf(&ids, " %s ", found.gl_pathv[i] + strlen(EXCLUDED_PREFIX));
    globfree(&found);
    return hf_buf_take(&ids);
}

static int vip_compare(const void *one, const void *other)
{
    return strcmp(*(const char *const *)one, *(const char *const *)other);
}

/* Returns the sorted ids of the VIPs that are MASTER.  A guard that has died renews no lease. */
static const char **vips_owned(const struct guard_status *status, size_t *count)
{
    const char **ids = hf_calloc(status->vip_count + 1, sizeof(*ids));

    *count = 0;
    for (size_t i = 0; i < status->vip_count && status->attached; i++)
        if (status->vips[i].state == VRRP_MASTER)
            ids[(*count)++] = status->vips[i].id;
    qsort(ids, *count, sizeof(*ids), vip_compare);
    return ids;
}

struct lists_address *vips_addresses(const struct guard_status *status, const char *excluded, size_t *count)
{
    size_t owned_count;
    HF_CLEANUP(hf_freep) const char **owned = vips_owned(status, &owned_count);
    struct lists_address *addresses = hf_calloc(status->address_count + 1, sizeof(*addresses));
    const char *name = "";
    struct tickle_interface interface = {0};

    *count = 0;
    for (size_t i = 0; i < status->address_count; i++) {
        const struct guard_address *address = &status->addresses[i];
        const char *slash = strrchr(address->id, '/');
        char word[sizeof(address->id) + 2], *id = word + 1;
        int length = slash == NULL ? 0 : (int)(slash - address->id);
        bool is_owned;

        snprintf(word, sizeof(word), " %.*s ", length, address->id);
        if (strstr(excluded, word) != NULL)
            continue;
        id[length] = '\0';
        is_owned = bsearch(&id, owned, owned_count, sizeof(*owned), vip_compare) != NULL;
        if (is_owned && strcmp(name, address->interface) != 0) {
            name = address->interface;
            interface = sender_find_interface(name);
        }
        addresses[(*count)++] = (struct lists_address){address->address, is_owned, interface};
    }
    return addresses;
}
