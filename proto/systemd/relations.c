/* relations.c - see relations.h. */
#include "proto/systemd/relations.h"

#include <string.h>

#include "lib/alloc.h"
#include "proto/systemd/unit.h"

bool unit_set_has(const struct unit_set *set, const char *name)
{
    for (size_t i = 0; i < set->count; i++)
        if (strcmp(set->names[i], name) == 0)
            return true;
    return false;
}

void unit_set_add(struct unit_set *set, const char *name)
{
    if (unit_set_has(set, name))
        return;
    hf_grow(&set->names, &set->capacity, set->count + 1, sizeof(*set->names));
    set->names[set->count++] = hf_strdup(name);
}

void unit_set_clear(struct unit_set *set)
{
    for (size_t i = 0; i < set->count; i++)
        free(set->names[i]);
    free(set->names);
}

/* A NULL filter accepts every unit. */
static void relations_follow(sd_bus *bus, const char *unit, const char *relation,
                             bool (*filter)(const char *name), struct unit_set *set)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(systemd_list_freep) char **names = systemd_get_list(bus, path, relation);

    for (char **name = names; *name != NULL; name++)
        if (filter == NULL || filter(*name))
            unit_set_add(set, *name);
}

static bool relations_get_flag(sd_bus *bus, const char *unit, const char *interface, const char *property)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    int flag = 0;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, interface, property, NULL, 'b', &flag);
    return flag != 0;
}

static bool relations_is_not_target(const char *name)
{
    return !unit_is_target(name);
}

/* A target that requires the unit, as local-fs.target does a mount, would lead to the rest of the system. */
void relations_add_parts(sd_bus *bus, const char *unit, struct unit_set *set)
{
    relations_follow(bus, unit, "ConsistsOf", NULL, set);
    relations_follow(bus, unit, "BoundBy", NULL, set);
    relations_follow(bus, unit, "PropagatesStopTo", NULL, set);
    relations_follow(bus, unit, "RequiredBy", relations_is_not_target, set);
}

static bool relations_leads_to_service(const char *name)
{
    return unit_is_service(name) || unit_is_target(name) || unit_is_trigger(name);
}

void relations_add_wanted(sd_bus *bus, const char *unit, struct unit_set *set)
{
    static const char *const relations[] = {"Wants", "Requires", "BindsTo", "Upholds"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(relations); i++)
        relations_follow(bus, unit, relations[i], relations_leads_to_service, set);
}

void relations_add_wanting(sd_bus *bus, const char *unit, struct unit_set *set)
{
    static const char *const relations[] = {"WantedBy", "RequiredBy", "RequisiteOf", "BoundBy", "UpheldBy"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(relations); i++)
        relations_follow(bus, unit, relations[i], NULL, set);
}

char *relations_connection_pattern(sd_bus *bus, const char *unit)
{
    if (!unit_is_trigger(unit) || !relations_get_flag(bus, unit, SYSTEMD ".Socket", "Accept"))
        return NULL;
    return hf_asprintf("%.*s@[0-9]*-*.service", (int)(strrchr(unit, '.') - unit), unit);
}

/* A reload can make systemd forget which socket these instances belong to, so they are found by name. */
static void relations_add_connections(sd_bus *bus, const char *socket, struct unit_set *set)
{
    HF_CLEANUP(hf_freep) char *pattern = relations_connection_pattern(bus, socket);
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
    const char *name;

    if (pattern == NULL ||
        sd_bus_call_method(bus, MANAGER, "ListUnitsByPatterns", NULL, &reply, "asas", 4, "active",
                           "activating", "deactivating", "reloading", 1, pattern) < 0 ||
        sd_bus_message_enter_container(reply, 'a', "(ssssssouso)") <= 0)
        return;
    while (sd_bus_message_read(reply, "(ssssssouso)", &name, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
                               NULL) > 0)
        unit_set_add(set, name);
}

void relations_add_triggered(sd_bus *bus, const char *unit, struct unit_set *set)
{
    if (!unit_is_trigger(unit))
        return;
    relations_follow(bus, unit, "Triggers", NULL, set);
    relations_add_connections(bus, unit, set);
}

bool relations_needs_reload(sd_bus *bus, const char *unit)
{
    return relations_get_flag(bus, unit, SYSTEMD_UNIT, "NeedDaemonReload");
}

bool relations_stops_when_unneeded(sd_bus *bus, const char *unit)
{
    return relations_get_flag(bus, unit, SYSTEMD_UNIT, "StopWhenUnneeded");
}

bool relations_refuses_manual_stop(sd_bus *bus, const char *unit)
{
    return relations_get_flag(bus, unit, SYSTEMD_UNIT, "RefuseManualStop");
}
