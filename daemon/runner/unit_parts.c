/* unit_parts.c - see unit_parts.h. */
#include "daemon/runner/unit_parts.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "daemon/runner/unit_notes.h"
#include "daemon/runner/unit_phase.h"
#include "lib/alloc.h"
#include "proto/systemd/relations.h"
#include "proto/systemd/unit.h"

struct parts {
    struct unit_set all;       /* the first name is the unit's own */
    struct unit_set remaining; /* those that may still have processes */
    struct unit_set unstopped; /* the triggered services that need a stop job */
};

static void parts_clear(struct parts *parts)
{
    unit_set_clear(&parts->all);
    unit_set_clear(&parts->remaining);
    unit_set_clear(&parts->unstopped);
}

/* Whether the unit runs or is about to, and has no stop job. */
static bool parts_is_up(sd_bus *bus, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(name), *state = NULL;

    if (unit_has_stop_job(bus, name))
        return false;
    if (unit_has_start_job(bus, name))
        return true;
    state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");
    return state != NULL && strcmp(state, "inactive") != 0 && strcmp(state, "failed") != 0;
}

static bool parts_is_resource(const char *root, const char *name)
{
    HF_CLEANUP(hf_freep) char *drop_in = hf_asprintf("%s/%s.d/" UNIT_DROP_IN, root, name);

    return access(drop_in, F_OK) == 0;
}

/* Whether the cluster runs the service here in its own right, or through another trigger. */
static bool parts_has_other_owner(sd_bus *bus, const char *root, const char *service, const char *own_trigger)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(service);
    HF_CLEANUP(systemd_list_freep) char **triggers = systemd_get_list(bus, path, "TriggeredBy");

    for (char **trigger = triggers; *trigger != NULL; trigger++)
        if (strcmp(*trigger, own_trigger) != 0 && parts_is_resource(root, *trigger) &&
            parts_is_up(bus, *trigger))
            return true;
    return parts_is_resource(root, service);
}

static void parts_add_triggered(sd_bus *bus, const char *root, const char *name, struct parts *parts)
{
    HF_CLEANUP(unit_set_clear) struct unit_set services = {0};

    unit_notes_recall(root, name, &services);
    if ((services.count == 0 && !unit_is_trigger(name)) || parts_is_up(bus, name))
        return;
    relations_add_triggered(bus, name, &services);
    for (size_t i = 0; i < services.count; i++) {
        const char *service = services.names[i];

        if (strcmp(service, parts->all.names[0]) == 0 || parts_has_other_owner(bus, root, service, name))
            continue;
        unit_set_add(&parts->all, service);
        if (parts_is_up(bus, service)) {
            unit_set_add(&parts->unstopped, service);
            unit_set_add(&parts->remaining, service);
        }
    }
}

/* A unit that systemd leaves running is still needed by another one. */
static void parts_add_unneeded(sd_bus *bus, const char *name, struct parts *parts)
{
    HF_CLEANUP(unit_set_clear) struct unit_set wanted = {0};

    relations_add_wanted(bus, name, &wanted);
    for (size_t i = 0; i < wanted.count; i++)
        if (relations_stops_when_unneeded(bus, wanted.names[i]) && !parts_is_up(bus, wanted.names[i]))
            unit_set_add(&parts->all, wanted.names[i]);
}

/* A part is examined before its relations, because the end of its stop can begin theirs. */
static struct parts parts_find(sd_bus *bus, const char *root, const char *unit)
{
    struct parts parts = {0};

    unit_set_add(&parts.all, unit);
    for (size_t i = 0; i < parts.all.count; i++) {
        const char *name = parts.all.names[i];

        if (i > 0 && !unit_is_target(name) && (unit_has_stop_job(bus, name) || unit_is_abandoned(bus, name)))
            unit_set_add(&parts.remaining, name);
        relations_add_parts(bus, name, &parts.all);
        parts_add_triggered(bus, root, name, &parts);
        parts_add_unneeded(bus, name, &parts);
    }
    return parts;
}

bool unit_parts_remain(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(parts_clear) struct parts parts = parts_find(bus, root, unit);

    return parts.remaining.count > 0;
}

bool unit_parts_stop(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(parts_clear) struct parts parts = parts_find(bus, root, unit);

    for (size_t i = 0; i < parts.unstopped.count; i++)
        sd_bus_call_method(bus, MANAGER, "StopUnit", NULL, NULL, "ss", parts.unstopped.names[i], "replace");
    return parts.remaining.count > 0;
}

void unit_parts_kill(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(parts_clear) struct parts parts = parts_find(bus, root, unit);

    for (size_t i = 0; i < parts.remaining.count; i++)
        sd_bus_call_method(bus, MANAGER, "KillUnit", NULL, NULL, "ssi", parts.remaining.names[i], "all",
                           SIGKILL);
}

/* --- before the stop --- */

static bool parts_would_be_unneeded(sd_bus *bus, const char *name, const struct unit_set *stopped)
{
    HF_CLEANUP(unit_set_clear) struct unit_set wanting = {0};

    if (!relations_stops_when_unneeded(bus, name))
        return false;
    relations_add_wanting(bus, name, &wanting);
    for (size_t i = 0; i < wanting.count; i++)
        if (!unit_set_has(stopped, wanting.names[i]) && parts_is_up(bus, wanting.names[i]))
            return false;
    return true;
}

static void parts_foresee_from(sd_bus *bus, const char *root, const char *name, struct unit_set *stopped)
{
    HF_CLEANUP(unit_set_clear) struct unit_set services = {0}, wanted = {0};

    relations_add_parts(bus, name, stopped);
    unit_notes_recall(root, name, &services);
    relations_add_triggered(bus, name, &services);
    for (size_t i = 0; i < services.count; i++)
        if (!parts_has_other_owner(bus, root, services.names[i], name))
            unit_set_add(stopped, services.names[i]);
    relations_add_wanted(bus, name, &wanted);
    for (size_t i = 0; i < wanted.count; i++)
        if (parts_would_be_unneeded(bus, wanted.names[i], stopped))
            unit_set_add(stopped, wanted.names[i]);
}

struct unit_set unit_parts_foresee(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(unit_set_clear) struct unit_set stopped = {0};
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *id = NULL;
    struct unit_set result = {0};

    unit_set_add(&stopped, unit);
    for (size_t i = 0; i < stopped.count; i++)
        parts_foresee_from(bus, root, stopped.names[i], &stopped);
    for (size_t i = 0; i < stopped.count; i++) {
        HF_CLEANUP(hf_freep) char *connections = relations_connection_pattern(bus, stopped.names[i]);

        unit_set_add(&result, stopped.names[i]);
        if (connections != NULL)
            unit_set_add(&result, connections);
    }
    /* A lost connection looks like a unit without relations, so this question comes last. */
    id = systemd_get_text(bus, path, SYSTEMD_UNIT, "Id");
    if (id == NULL) {
        unit_set_clear(&result);
        return (struct unit_set){0};
    }
    unit_set_add(&result, id);
    return result;
}
