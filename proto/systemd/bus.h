/* bus.h - the connection to systemd.  Only programs that link libsystemd can use it. */
#ifndef HF_PROTO_SYSTEMD_BUS_H
#define HF_PROTO_SYSTEMD_BUS_H

#include <stdbool.h>
#include <systemd/sd-bus.h>

#define SYSTEMD "org.freedesktop.systemd1"
#define SYSTEMD_PATH "/org/freedesktop/systemd1"
#define SYSTEMD_UNIT SYSTEMD ".Unit"
/* The destination, path and interface of a call. */
#define MANAGER SYSTEMD, SYSTEMD_PATH, SYSTEMD ".Manager"

/* Returns a negative errno value on failure. */
int systemd_connect(sd_bus **bus);

/* The caller frees these results.  Reading a property loads the unit. */
char *systemd_unit_path(const char *unit);
/* Returns NULL on failure. */
char *systemd_get_text(sd_bus *bus, const char *path, const char *interface, const char *property);
/* Returns a list that ends with NULL, and is empty on failure. */
char **systemd_get_list(sd_bus *bus, const char *path, const char *property);
void systemd_list_freep(char ***list);

#endif
