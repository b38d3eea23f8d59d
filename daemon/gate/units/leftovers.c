/* leftovers.c - see leftovers.h. */
#include "daemon/gate/units/leftovers.h"

#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "proto/systemd/relations.h"
#include "proto/systemd/unit.h"

/* Returns the unit, followed by the units that stop with it.  systemd knows of a PartOf= only while the unit
 * that has it is loaded, which holds for the units that a loaded unit wants. */
static struct unit_set leftovers_stopped_with(sd_bus *bus, const char *unit)
{
    struct unit_set stopped = {0};

    unit_set_add(&stopped, unit);
    for (size_t i = 0; i < stopped.count; i++) {
        HF_CLEANUP(unit_set_clear) struct unit_set wanted = {0};

        relations_add_parts(bus, stopped.names[i], &stopped);
        relations_add_triggered(bus, stopped.names[i], &stopped);
        relations_add_wanted(bus, stopped.names[i], &wanted);
        for (size_t k = 0; k < wanted.count; k++)
            if (relations_stops_when_unneeded(bus, wanted.names[k]))
                unit_set_add(&stopped, wanted.names[k]);
    }
    return stopped;
}

char *leftovers_find_processes(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(unit_set_clear) struct unit_set stopped = leftovers_stopped_with(bus, unit);

    for (size_t i = 0; i < stopped.count; i++) {
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(stopped.names[i]);
        HF_CLEANUP(hf_freep) char *mode = systemd_get_text(bus, path, SYSTEMD ".Service", "KillMode");

        if (mode != NULL && (strcmp(mode, "process") == 0 || strcmp(mode, "none") == 0))
            return hf_asprintf("the unit %s has KillMode=%s", stopped.names[i], mode);
    }
    return NULL;
}

/* A wanted target that does not stop is usually one of the system's, such as network-online.target. */
char *leftovers_find_units(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(unit_set_clear) struct unit_set stopped = leftovers_stopped_with(bus, unit), wanted = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (size_t i = 0; i < stopped.count; i++)
        if (unit_is_target(stopped.names[i]))
            relations_add_wanted(bus, stopped.names[i], &wanted);
    for (size_t i = 0; i < wanted.count; i++)
        if (!unit_is_target(wanted.names[i]) && !unit_set_has(&stopped, wanted.names[i]))
            hf_buf_printf(&list, "%s%s", list.length > 0 ? ", " : "", wanted.names[i]);
    return list.length == 0 ? NULL : hf_asprintf("a stop of %s does not stop %s", unit, hf_buf_text(&list));
}
