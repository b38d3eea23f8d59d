/* files.h - the files that a statement names: scripts, CAs, certificates and keys. */
#ifndef HF_CHECKD_SERVICE_FILES_H
#define HF_CHECKD_SERVICE_FILES_H

#include "daemon/checkd/service/service.h"

/* Fails with HF_FAILED and the reason if a file cannot be used on this machine. */
struct hf_error *files_check(const struct service *service) HF_MUST_CHECK;
/* The password of a check, or the first line of its password file; NULL if it has neither.  The caller frees.
 */
struct hf_error *files_password(const struct check *check, char **password) HF_MUST_CHECK;

#endif
