/* unit_unload.c - see unit_unload.h. */
#include "daemon/runner/unit_unload.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"
#include "proto/systemd/reload.h"

#define PROGRAM HF_LIBEXECDIR "/holdfast-systemd"
#define SERVICE "holdfast-reload.service"
/* This file exists while a reload is owed.  Each stop changes its time. */
#define MARK "%s/.holdfast-stale"

enum { IDLE_MS = 30000 };

static bool unload_is_loaded(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;

    sd_bus_call_method(bus, MANAGER, "GetUnit", &error, NULL, "s", unit);
    return !sd_bus_error_has_name(&error, SYSTEMD ".NoSuchUnit");
}

void unit_unload_later(sd_bus *bus, const char *root, const char *unit, bool had_drop_in)
{
    HF_CLEANUP(hf_freep) char *mark = hf_asprintf(MARK, root);
    bool is_stale = had_drop_in && unload_is_loaded(bus, unit);
    int fd = open(mark, O_WRONLY | O_CLOEXEC | (is_stale ? O_CREAT : 0), 0600);

    if (fd < 0)
        return;
    futimens(fd, NULL);
    close(fd);
    /* systemd refuses this if the service is already waiting, and during a shutdown. */
    sd_bus_call_method(bus, MANAGER, "StartTransientUnit", NULL, NULL, "ssa(sv)a(sa(sv))", SERVICE, "fail", 3,
                       "Description", "s", "Reload systemd when Holdfast is idle", "CollectMode", "s",
                       "inactive-or-failed", "ExecStart", "a(sasb)", 1, PROGRAM, 2, PROGRAM,
                       UNIT_UNLOAD_ARGUMENT, 0, 0);
}

static bool unload_is_unchanged(const char *mark, const struct stat *before)
{
    struct stat now;

    return stat(mark, &now) == 0 && now.st_mtim.tv_sec == before->st_mtim.tv_sec &&
           now.st_mtim.tv_nsec == before->st_mtim.tv_nsec;
}

int unit_unload_when_idle(const char *root)
{
    HF_CLEANUP(hf_freep) char *mark = hf_asprintf(MARK, root);

    for (struct stat before; stat(mark, &before) == 0;) {
        hf_sleep_ms(IDLE_MS);

        HF_CLEANUP(reload_unlockp) int turn = reload_take_turn(root, 0);
        HF_CLEANUP(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;

        if (reload_is_held_off(root) || !unload_is_unchanged(mark, &before) || systemd_connect(&bus) < 0)
            continue;
        if (unlink(mark) != 0)
            return 1;
        reload_begins(turn);
        /* systemd completes the reload even if this call times out. */
        reload_ends(turn, sd_bus_call_method(bus, MANAGER, "Reload", NULL, NULL, "") >= 0);
    }
    return 0;
}
