/* file_check.h - what the contents of a file mean for a server (`check file').  Pure. */
#ifndef HF_CHECKD_CHECK_FILE_CHECK_H
#define HF_CHECKD_CHECK_FILE_CHECK_H

#include "daemon/checkd/check/definition.h"

/* contents is NULL if the file does not exist.  Returns NULL if the server is good, otherwise the reason,
 * which the caller frees.  *weight is as in struct check_job. */
char *file_check_judge(const struct check *check, const char *contents, int *weight);

#endif
