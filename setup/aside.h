/* aside.h - what a machine had in a cluster before is not found by its next one, and is not lost either. */
#ifndef SETUP_ASIDE_H
#define SETUP_ASIDE_H

#include <stdbool.h>

#include "lib/error.h"

/* The file gets ".left" behind its name; one that is not there is fine. */
void aside_file(const char *path);
/* Whether that was done, and no other file has taken its place. */
bool aside_has(const char *path);
/* What is in holdfastd's folder goes into its folder "left": the configuration, what ran, the lock servers.
 */
struct hf_error *aside_state(void) HF_MUST_CHECK;
/* And back. */
void aside_undo(void);

#endif
