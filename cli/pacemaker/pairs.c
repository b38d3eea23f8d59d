/* pairs.c - changes pairs in the configuration, and expands increments; see compat.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/increment.h"
#include "daemon/cib/pairs.h"

struct hf_error *compat_change_pair(struct compat *compat, const struct cib_pair_place *pair,
                                    const char *value)
{
    HF_CLEANUP(hf_freep) char *change = cib_pair_change(pair, value, compat->name);

    return change == NULL ? NULL : compat_call(compat, change, NULL);
}

char *compat_expand(const char *value, const char *now)
{
    return increment_expand("value", value, now);
}
