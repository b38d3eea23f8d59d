/* backup.h - the managed files in a backup, which has their current versions in a store of its own.
 *
 * `backup' is the directory of the unpacked backup. Restoring a backup without managed files does nothing. */
#ifndef HF_CLI_FILES_BACKUP_H
#define HF_CLI_FILES_BACKUP_H

#include "cli/session/session.h"

struct hf_error *files_backup_save(struct session *session, const char *backup) HF_MUST_CHECK;
bool files_backup_has_any(const char *backup);
/* Writes the files on a machine without a cluster. Failures are warnings, because a push follows. */
void files_backup_install(struct session *session, const char *backup);
/* Pushes the files to a running cluster. Other managed files are left alone. */
struct hf_error *files_backup_push(struct session *session, const char *backup) HF_MUST_CHECK;

#endif
