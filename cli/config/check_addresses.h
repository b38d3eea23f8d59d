/* check_addresses.h - the address that a resource's check asks, which may be that of a VIP. */
#ifndef HF_CLI_CONFIG_CHECK_ADDRESSES_H
#define HF_CLI_CONFIG_CHECK_ADDRESSES_H

#include "cli/crm/edit.h"

/* Returns what follows `at' in a check, or NULL.  The caller frees the result. */
char *check_addresses_endpoint(const char *check);
/* Makes the checks that ask one of a VIP's addresses ask its new one.  Call it before the VIP is changed. */
void check_addresses_follow_vip(struct crm_edit *edit, const char *vip, const char *addresses);
/* Warns if the check of a resource that moves asks an address that does not. */
void check_addresses_warn(const xmlNode *primitive);

#endif
