/* relations.h - follows the dependencies between systemd units. */
#ifndef HF_PROTO_SYSTEMD_RELATIONS_H
#define HF_PROTO_SYSTEMD_RELATIONS_H

#include "proto/systemd/bus.h"

/* The names keep the order in which they were added, so a loop can extend the set that it walks. */
struct unit_set {
    char **names;
    size_t count, capacity;
};

void unit_set_add(struct unit_set *set, const char *name);
bool unit_set_has(const struct unit_set *set, const char *name);
void unit_set_clear(struct unit_set *set);

/* Each of these functions adds only the direct relations of the unit. */

/* Adds the units to which systemd passes on a stop. */
void relations_add_parts(sd_bus *bus, const char *unit, struct unit_set *set);
/* Adds the services, targets and triggers to which systemd passes on a start. */
void relations_add_wanted(sd_bus *bus, const char *unit, struct unit_set *set);
/* Adds what a socket, timer or path unit triggers, including the services of single connections. */
void relations_add_triggered(sd_bus *bus, const char *unit, struct unit_set *set);

/* Adds the units that keep this one from being unneeded. */
void relations_add_wanting(sd_bus *bus, const char *unit, struct unit_set *set);
/* Returns a pattern for the services of a socket's single connections, or NULL.  The caller frees it. */
char *relations_connection_pattern(sd_bus *bus, const char *unit);

bool relations_needs_reload(sd_bus *bus, const char *unit);
bool relations_stops_when_unneeded(sd_bus *bus, const char *unit);
bool relations_refuses_manual_stop(sd_bus *bus, const char *unit);

#endif
