/* unit_notes.h - remembers which other units do the work of a running resource.
 *
 * These are the services of a socket, timer or path unit, and the real unit behind an alias.  systemd forgets
 * them if a unit file is edited, masked or removed, and the stop would then leave them running. */
#ifndef HF_RUNNER_UNIT_NOTES_H
#define HF_RUNNER_UNIT_NOTES_H

#include "proto/systemd/bus.h"
#include "proto/systemd/relations.h"

/* root is systemd's directory for runtime units. */
void unit_notes_take(sd_bus *bus, const char *root, const char *unit);
/* Adds the units that were noted. */
void unit_notes_recall(const char *root, const char *unit, struct unit_set *noted);
void unit_notes_forget(const char *root, const char *unit);

#endif
