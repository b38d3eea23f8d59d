/* review.h - checks of the resources that a change adds or alters, whichever command makes the change.
 *
 * before and after are <configuration> elements.  Resources that stay as they were are not reported again. */
#ifndef HF_CLI_CONFIG_REVIEW_H
#define HF_CLI_CONFIG_REVIEW_H

#include <libxml/tree.h>

#include "lib/error.h"

/* HF_REFUSED if an IPVS service grows beyond the size that can be started, if a VIP gets use_vmac without
 * vrid, or if review_vip() finds a new fault. */
struct hf_error *review_refuse(const xmlNode *before, const xmlNode *after) HF_MUST_CHECK;
/* HF_REFUSED if the resource is a VIP with announce or probe_port, or its clone, and cannot be started. */
struct hf_error *review_vip(const xmlNode *resource) HF_MUST_CHECK;
/* HF_REFUSED if the guard would refuse the parameters of this VIP. */
struct hf_error *review_vip_parameters(const xmlNode *primitive) HF_MUST_CHECK;
/* Returns a warning if the element is a colocation that names a VIP's clone without the promoted role. */
struct hf_error *review_colocation(const xmlNode *element) HF_MUST_CHECK;
/* Prints warnings on standard error. */
void review_warn(const xmlNode *before, const xmlNode *after);

#endif
