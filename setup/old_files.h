/* old_files.h - sets aside the files of a machine's previous cluster, so that they are kept but not reused.
 */
#ifndef SETUP_OLD_FILES_H
#define SETUP_OLD_FILES_H

#include <stdbool.h>

#include "lib/error.h"

/* Renames the file with the suffix ".left". A missing file is ignored. */
void old_files_move(const char *path);
/* Whether the file was set aside and has not been created again. */
bool old_files_exist(const char *path);
/* Moves holdfastd's state (configuration, resource history and lock servers) into the subdirectory "left". */
struct hf_error *old_files_move_state(void) HF_MUST_CHECK;
/* Reverts old_files_move_state(). */
void old_files_undo(void);

#endif
