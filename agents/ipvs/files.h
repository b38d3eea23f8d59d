/* files.h - the files that a statement names: scripts, authorities, certificates and keys. */
#ifndef HF_IPVS_FILES_H
#define HF_IPVS_FILES_H

#include "agents/ipvs/service.h"

/* HF_FAILED: one that cannot be used on this machine, and what was expected of it. */
struct hf_error *files_check(const struct service *service) HF_MUST_CHECK;
/* The password of a check, or the first line of its password file; NULL if it has neither.  The caller frees.
 */
struct hf_error *files_password(const struct check *check, char **password) HF_MUST_CHECK;

#endif
