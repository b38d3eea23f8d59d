/* hooks.h - the notify commands of a vrrp_instance and its vrrp_sync_group, as hooks of a VIP.  Private to
 * cli/import. */
#ifndef HF_CLI_IMPORT_HOOKS_H
#define HF_CLI_IMPORT_HOOKS_H

#include "cli/import/work.h"

struct import_hooked {
    struct import_item *instance; /* it has its id */
    struct import_item *twin;     /* in the other machine's file, or NULL */
    struct import_item *group;    /* its sync group, or NULL */
    bool first;                   /* the group's first member, which carries the group's hooks */
};

/* Whether an instance without an address still becomes a VIP, because it has hooks, routes or rules. */
bool import_works_without_address(const struct import_item *instance);
/* Appends " NAME=VALUE" for each hook.  Hooks that differ between the two machines follow in sets with a
 * rule, so no parameter may be appended afterwards. */
void import_hooks(struct import *import, const struct import_hooked *vip, struct hf_buf *parameters);

#endif
