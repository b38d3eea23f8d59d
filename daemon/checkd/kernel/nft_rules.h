/* nft_rules.h - generates the nftables rules for services: marks for groups of addresses and ports, and
 * masquerading for fullnat.
 *
 * Pure.  All rules are in one dedicated table. */
#ifndef HF_CHECKD_KERNEL_NFT_RULES_H
#define HF_CHECKD_KERNEL_NFT_RULES_H

#include "daemon/checkd/service/service.h"

#define RULES_TABLE "inet holdfast_ipvs"

/* The table's contents; "" if no service needs any.  The caller frees. */
char *nft_rules_text(const struct service *const *services, size_t count);

#endif
