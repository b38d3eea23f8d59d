/* unit_triggers.c - see unit_triggers.h. */
#include "daemon/runner/unit_triggers.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/socket.h"
#include "proto/systemd/unit.h"

/* A service may need its socket without saying so.  It must get it back when the cluster starts it here. */
static bool triggers_remember(const char *root, const char *unit, const char *trigger)
{
    HF_CLEANUP(hf_freep) char *link = hf_asprintf("%s/%s.wants/%s", root, unit, trigger);
    HF_CLEANUP(hf_freep) char *target = hf_asprintf("../%s", trigger);

    hf_make_folder_of(link);
    if (symlink(target, link) == 0 || errno == EEXIST)
        return true;
    fprintf(stderr, "%s: %s\n", link, strerror(errno));
    return false;
}

void unit_triggers_stop(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *own_path = systemd_unit_path(unit);
    HF_CLEANUP(systemd_list_freep) char **triggers = systemd_get_list(bus, own_path, "TriggeredBy");

    for (char **trigger = triggers; *trigger != NULL; trigger++) {
        HF_CLEANUP(hf_freep) char *drop_in = hf_asprintf("%s/%s.d/" UNIT_DROP_IN, root, *trigger);
        HF_CLEANUP(hf_freep) char *path = systemd_unit_path(*trigger);
        HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");

        if (state != NULL && strcmp(state, "active") == 0 && access(drop_in, F_OK) != 0 &&
            triggers_remember(root, unit, *trigger))
            sd_bus_call_method(bus, MANAGER, "StopUnit", NULL, NULL, "ss", *trigger, "replace");
    }
}
