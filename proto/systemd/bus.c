/* bus.c - see bus.h. */
#include "proto/systemd/bus.h"

#include <stdlib.h>
#include <unistd.h>

#include "lib/alloc.h"

/* Like systemctl, this prefers systemd's own socket, which also works while D-Bus is down. */
int systemd_connect(sd_bus **bus)
{
    if (geteuid() == 0 && getenv("DBUS_SYSTEM_BUS_ADDRESS") == NULL && sd_bus_new(bus) >= 0) {
        if (sd_bus_set_address(*bus, "unix:path=/run/systemd/private") >= 0 && sd_bus_start(*bus) >= 0)
            return 0;
        *bus = sd_bus_unref(*bus);
    }
    return sd_bus_open_system(bus);
}

char *systemd_unit_path(const char *unit)
{
    char *path = NULL;

    if (sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path) < 0)
        abort(); /* out of memory */
    return path;
}

char *systemd_get_text(sd_bus *bus, const char *path, const char *interface, const char *property)
{
    char *text = NULL;

    return sd_bus_get_property_string(bus, SYSTEMD, path, interface, property, NULL, &text) < 0 ? NULL : text;
}

char **systemd_get_list(sd_bus *bus, const char *path, const char *property)
{
    char **list = NULL;

    if (sd_bus_get_property_strv(bus, SYSTEMD, path, SYSTEMD_UNIT, property, NULL, &list) < 0 || list == NULL)
        return hf_calloc(1, sizeof(*list));
    return list;
}

void systemd_list_freep(char ***list)
{
    for (size_t i = 0; *list != NULL && (*list)[i] != NULL; i++)
        free((*list)[i]);
    free(*list);
}
