/* features.h - tests whether the kernel supports the features that a service needs.
 *
 * The test uses a temporary service that no packet reaches, before the real service is changed. */
#ifndef HF_CHECKD_KERNEL_FEATURES_H
#define HF_CHECKD_KERNEL_FEATURES_H

#include "daemon/checkd/service/service.h"

/* HF_REFUSED names what is missing: "this kernel has no scheduler 'mh' (module ip_vs_mh)".  *known caches
 * earlier results.  It starts as NULL, and the caller frees it. */
struct hf_error *features_check(const struct service *service, char **known) HF_MUST_CHECK;

#endif
