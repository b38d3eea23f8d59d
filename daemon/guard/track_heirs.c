/* track_heirs.c - see track_heirs.h. */
#include "daemon/guard/track_heirs.h"

#include <string.h>

enum likeness { SAME_NAME = 1, SAME_WEIGHT = 2 };

static bool is_script(const struct vip_config *vip, unsigned index)
{
    return vip->tracks[index].kind == VIP_TRACK_SCRIPT;
}

static unsigned count_scripts(const struct vip_config *vip)
{
    unsigned count = 0;

    for (unsigned i = 0; i < vip->track_count; i++)
        count += is_script(vip, i);
    return count;
}

static bool are_alike(const struct vip_track *a, const struct vip_track *b, unsigned likeness)
{
    return (!(likeness & SAME_NAME) || strcmp(a->name, b->name) == 0) &&
           (!(likeness & SAME_WEIGHT) || a->weight == b->weight);
}

/* Returns the number of new pairs. */
static unsigned pair_scripts(const struct vip_config *old, const struct vip_config *new, unsigned likeness,
                             bool *is_taken, int *sources)
{
    unsigned pairs = 0;

    for (unsigned i = 0; i < new->track_count; i++)
        for (unsigned k = 0; k < old->track_count && sources[i] < 0 && is_script(new, i); k++)
            if (!is_taken[k] && is_script(old, k) && are_alike(&old->tracks[k], &new->tracks[i], likeness)) {
                sources[i] = (int)k;
                is_taken[k] = true;
                pairs++;
            }
    return pairs;
}

static int find_failed_script(const struct vip_config *vip, const bool *is_down)
{
    for (unsigned i = 0; i < vip->track_count; i++)
        if (is_script(vip, i) && is_down[i])
            return (int)i;
    return -1;
}

void track_heirs_find(const struct vip_config *old, const bool *was_down, const struct vip_config *new,
                      bool is_owner, int sources[VIP_TRACKS_MAX])
{
    bool is_taken[VIP_TRACKS_MAX] = {0};
    int failed = is_owner ? -1 : find_failed_script(old, was_down);
    unsigned unchanged;

    for (unsigned i = 0; i < VIP_TRACKS_MAX; i++)
        sources[i] = -1;
    unchanged = pair_scripts(old, new, SAME_NAME | SAME_WEIGHT, is_taken, sources);
    if (unchanged == count_scripts(old) && unchanged == count_scripts(new))
        return;
    pair_scripts(old, new, SAME_WEIGHT, is_taken, sources);
    pair_scripts(old, new, SAME_NAME, is_taken, sources);
    for (unsigned i = 0; i < new->track_count &&failed >= 0; i++)
        if (is_script(new, i))
            sources[i] = failed;
}
