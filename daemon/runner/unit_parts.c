/* unit_parts.c - see unit_parts.h. */
#include "daemon/runner/unit_parts.h"

#include <signal.h>
#include <string.h>

#include "daemon/runner/unit_phase.h"
#include "lib/alloc.h"

/* The first name is the unit's own. */
struct parts {
    char **names;
    size_t count, capacity;
};

static void parts_clear(struct parts *parts)
{
    for (size_t i = 0; i < parts->count; i++)
        free(parts->names[i]);
    free(parts->names);
}

static void parts_add(struct parts *parts, const char *name)
{
    for (size_t i = 0; i < parts->count; i++)
        if (strcmp(parts->names[i], name) == 0)
            return;
    hf_grow(&parts->names, &parts->capacity, parts->count + 1, sizeof(*parts->names));
    parts->names[parts->count++] = hf_strdup(name);
}

static bool parts_is_target(const char *name)
{
    return strcmp(strrchr(name, '.'), ".target") == 0;
}

static void parts_follow(sd_bus *bus, struct parts *parts, const char *path, const char *relation,
                         bool with_targets)
{
    HF_CLEANUP(systemd_list_freep) char **names = systemd_get_list(bus, path, relation);

    for (char **name = names; *name != NULL; name++)
        if (with_targets || !parts_is_target(*name))
            parts_add(parts, *name);
}

/* A target that requires the unit, as local-fs.target does a mount, would lead to the rest of the system. */
static struct parts parts_find(sd_bus *bus, const char *unit)
{
    struct parts parts = {0};

    parts_add(&parts, unit);
    for (size_t i = 0; i < parts.count; i++) {
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(parts.names[i]);

        parts_follow(bus, &parts, path, "ConsistsOf", true);
        parts_follow(bus, &parts, path, "BoundBy", true);
        parts_follow(bus, &parts, path, "PropagatesStopTo", true);
        parts_follow(bus, &parts, path, "RequiredBy", false);
    }
    return parts;
}

static bool parts_is_stopping(sd_bus *bus, const char *name)
{
    return !parts_is_target(name) && (unit_has_stop_job(bus, name) || unit_is_abandoned(bus, name));
}

bool unit_parts_are_stopping(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(parts_clear) struct parts parts = parts_find(bus, unit);

    for (size_t i = 1; i < parts.count; i++)
        if (parts_is_stopping(bus, parts.names[i]))
            return true;
    return false;
}

void unit_parts_kill(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(parts_clear) struct parts parts = parts_find(bus, unit);

    for (size_t i = 1; i < parts.count; i++)
        if (parts_is_stopping(bus, parts.names[i]))
            sd_bus_call_method(bus, MANAGER, "KillUnit", NULL, NULL, "ssi", parts.names[i], "all", SIGKILL);
}
