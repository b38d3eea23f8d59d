/* bypass.c - see bypass.h. */
#include "daemon/gate/units/bypass.h"

#include <string.h>

#include "daemon/gate/inspection.h"
#include "lib/alloc.h"
#include "lib/error_hint.h"
#include "proto/systemd/relations.h"

/* Unix sockets, FIFOs and netlink reach only local clients, which the gate admits anyway. */
static bool bypass_listens_on_network(sd_bus *bus, const char *path)
{
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
    const char *type, *address;

    if (sd_bus_get_property(bus, SYSTEMD, path, SYSTEMD ".Socket", "Listen", NULL, &reply, "a(ss)") < 0 ||
        sd_bus_message_enter_container(reply, 'a', "(ss)") < 0)
        return false;
    while (sd_bus_message_read(reply, "(ss)", &type, &address) > 0)
        if (*address != '/' && *address != '@' && strcmp(type, "Netlink") != 0)
            return true;
    return false;
}

/* Distributions ship socket units as an alternative, which matter only if something starts them. */
static bool bypass_socket_is_used(sd_bus *bus, const char *unit_path, const char *socket, const char *path)
{
    static const char *const dependencies[] = {"Requires", "Wants", "BindsTo", "Requisite"};
    HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");
    HF_CLEANUP(hf_freep) char *enabled = systemd_get_text(bus, path, SYSTEMD_UNIT, "UnitFileState");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(dependencies); i++) {
        HF_CLEANUP(systemd_list_freep) char **names = systemd_get_list(bus, unit_path, dependencies[i]);

        for (char **name = names; *name != NULL; name++)
            if (strcmp(*name, socket) == 0)
                return true;
    }
    return (state != NULL && strcmp(state, "active") == 0) ||
           (enabled != NULL && strcmp(enabled, "enabled") == 0);
}

static char *bypass_find_socket(sd_bus *bus, const char *unit_path)
{
    HF_CLEANUP(systemd_list_freep) char **triggers = systemd_get_list(bus, unit_path, "TriggeredBy");

    for (char **trigger = triggers; *trigger != NULL; trigger++) {
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(*trigger);

        if (bypass_listens_on_network(bus, path) && bypass_socket_is_used(bus, unit_path, *trigger, path))
            return hf_asprintf("it uses socket activation (%s), which bypasses the gate", *trigger);
    }
    return NULL;
}

static char *bypass_find_in_processes(sd_bus *bus, const char *unit_path)
{
    HF_CLEANUP(hf_freep) char *cgroup = systemd_get_text(bus, unit_path, SYSTEMD ".Service", "ControlGroup");
    HF_CLEANUP(hf_freep) char *leak = cgroup != NULL && *cgroup != '\0' ? inspect(cgroup).leak : NULL;

    return leak == NULL ? NULL : hf_strndup(leak, (size_t)hf_length_before_hint(leak));
}

/* A service that starts and stops with the unit belongs to it, but has a cgroup of its own. */
static char *bypass_find_companion(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(unit_set_clear) struct unit_set wanted = {0}, parts = {0};

    relations_add_wanted(bus, unit, &wanted);
    relations_add_parts(bus, unit, &parts);
    for (size_t i = 0; i < wanted.count; i++) {
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(wanted.names[i]), *type = NULL;

        if (unit_set_has(&parts, wanted.names[i]))
            type = systemd_get_text(bus, path, SYSTEMD ".Service", "Type");
        if (type != NULL && strcmp(type, "oneshot") != 0)
            return hf_asprintf("a part of it, %s, runs outside the gate", wanted.names[i]);
    }
    return NULL;
}

char *bypass_find(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    char *found = bypass_find_socket(bus, path);

    if (found == NULL)
        found = bypass_find_companion(bus, unit);
    return found != NULL ? found : bypass_find_in_processes(bus, path);
}
