/* unit_phase.c - see unit_phase.h. */
#include "daemon/runner/unit_phase.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/file.h"

/* By default, systemd gives up on a stop or a start after 90 s.  A unit may have turned that off. */
enum { STUCK_MS = 120 * 1000 };
enum { START_MS = 10 * 1000 }; /* a unit that fails sooner has failed to start */
enum { REREADS_MAX = 5 };
enum { CGROUP_FILE_MAX = 64 * 1024 };

/* Returns NULL if the unit has no job.  The caller frees. */
static char *phase_job_type(sd_bus *bus, const char *path)
{
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
    const char *job;
    uint32_t id;

    if (sd_bus_get_property(bus, SYSTEMD, path, SYSTEMD_UNIT, "Job", NULL, &reply, "(uo)") < 0 ||
        sd_bus_message_read(reply, "(uo)", &id, &job) < 0 || id == 0)
        return NULL;
    return systemd_get_text(bus, job, SYSTEMD ".Job", "JobType");
}

static bool phase_has_start_job(sd_bus *bus, const char *path)
{
    HF_CLEANUP(hf_freep) char *type = phase_job_type(bus, path);

    return type != NULL && (strcmp(type, "start") == 0 || strcmp(type, "restart") == 0);
}

static uint64_t phase_time(sd_bus *bus, const char *path, const char *property)
{
    uint64_t us = 0;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD_UNIT, property, NULL, 't', &us);
    return us;
}

static bool phase_is_stuck(sd_bus *bus, const char *path)
{
    uint64_t changed_us = phase_time(bus, path, "StateChangeTimestampMonotonic");

    return changed_us != 0 && hf_monotonic_ms() - (int64_t)(changed_us / 1000) > STUCK_MS;
}

static bool phase_packages_are_locked(void)
{
    static const char *const paths[] = {"/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock",
                                        "/usr/lib/sysimage/rpm/.rpm.lock"};
    bool locked = false;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(paths) && !locked; i++) {
        struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
        int fd = open(paths[i], O_RDONLY | O_CLOEXEC);

        if (fd < 0)
            continue;
        locked = fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
        close(fd);
    }
    return locked;
}

static enum unit_phase phase_read(sd_bus *bus, const char *path)
{
    HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");

    if (state == NULL)
        return UNIT_OTHER;
    if (strcmp(state, "active") == 0)
        return UNIT_ACTIVE;
    if (phase_has_start_job(bus, path))
        return phase_is_stuck(bus, path) ? UNIT_OTHER : UNIT_RESTARTING;
    if ((strcmp(state, "inactive") == 0 || strcmp(state, "deactivating") == 0) && phase_packages_are_locked())
        return UNIT_UPGRADING;
    return strcmp(state, "deactivating") == 0 ? UNIT_STOPPING : UNIT_OTHER;
}

/* The state and the job are read separately.  A restart that ends between the two would look like a stop. */
enum unit_phase unit_phase(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    enum unit_phase phase = phase_read(bus, path);

    for (int i = 0; i < REREADS_MAX && phase != UNIT_ACTIVE && phase != UNIT_RESTARTING; i++) {
        uint64_t changed_us = phase_time(bus, path, "StateChangeTimestampMonotonic");

        phase = phase_read(bus, path);
        if (phase_time(bus, path, "StateChangeTimestampMonotonic") == changed_us)
            break;
    }
    return phase;
}

static bool phase_has_text(sd_bus *bus, const char *path, const char *interface, const char *property,
                           const char *wanted)
{
    HF_CLEANUP(hf_freep) char *text = systemd_get_text(bus, path, interface, property);

    return text != NULL && strcmp(text, wanted) == 0;
}

bool unit_has_failed_to_start(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *result = NULL;
    uint64_t began_us, ended_us;

    if (!phase_has_text(bus, path, SYSTEMD_UNIT, "ActiveState", "deactivating"))
        return false;
    result = systemd_get_text(bus, path, SYSTEMD ".Service", "Result");
    began_us = phase_time(bus, path, "InactiveExitTimestampMonotonic");
    ended_us = phase_time(bus, path, "ActiveExitTimestampMonotonic");
    return result != NULL && strcmp(result, "success") != 0 &&
           ended_us < began_us + START_MS * UINT64_C(1000);
}

static bool phase_lacks_process(sd_bus *bus, const char *path, const char *property)
{
    uint32_t pid = 1;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Service", property, NULL, 'u', &pid);
    return pid == 0;
}

bool unit_awaits_orphans(sd_bus *bus, const char *unit, int64_t for_ms)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    int may_kill = 0;

    if (!phase_has_text(bus, path, SYSTEMD_UNIT, "SubState", "stop-sigterm") &&
        !phase_has_text(bus, path, SYSTEMD_UNIT, "SubState", "final-sigterm"))
        return false;
    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Service", "SendSIGKILL", NULL, 'b', &may_kill);
    return may_kill && phase_lacks_process(bus, path, "MainPID") &&
           phase_lacks_process(bus, path, "ControlPID") &&
           hf_monotonic_ms() - (int64_t)(phase_time(bus, path, "StateChangeTimestampMonotonic") / 1000) >=
               for_ms;
}

/* With the other values of KillMode, processes such as ssh sessions are meant to outlive their service. */
static bool phase_has_survivors(sd_bus *bus, const char *path)
{
    HF_CLEANUP(hf_freep) char *mode = systemd_get_text(bus, path, SYSTEMD ".Service", "KillMode");
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;

    return mode != NULL && (strcmp(mode, "control-group") == 0 || strcmp(mode, "mixed") == 0) &&
           sd_bus_call_method(bus, SYSTEMD, path, SYSTEMD ".Service", "GetProcesses", NULL, &reply, "") >=
               0 &&
           sd_bus_message_enter_container(reply, 'a', "(sus)") > 0 &&
           sd_bus_message_at_end(reply, false) == 0;
}

/* systemd remembers the process id after the exit, so the cgroup must match too. */
bool unit_is_abandoned(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *state = NULL, *cgroup = NULL, *file = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf its_cgroups = {0};
    uint32_t pid = 0;

    state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");
    if (state == NULL || (strcmp(state, "inactive") != 0 && strcmp(state, "failed") != 0))
        return false;
    if (phase_has_survivors(bus, path))
        return true;
    /* A later attempt to start the unit erases this. */
    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Service", "ExecMainPID", NULL, 'u', &pid);
    if (pid == 0)
        return false;
    cgroup = systemd_get_text(bus, path, SYSTEMD ".Service", "ControlGroup");
    file = hf_asprintf("/proc/%u/cgroup", pid);
    return cgroup != NULL && *cgroup != '\0' && hf_read_file(file, CGROUP_FILE_MAX, &its_cgroups) == 0 &&
           strstr(hf_buf_text(&its_cgroups), cgroup) != NULL;
}

static bool phase_has_stop_command(sd_bus *bus, const char *path)
{
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;

    return sd_bus_get_property(bus, SYSTEMD, path, SYSTEMD ".Service", "ExecStop", NULL, &reply,
                               "a(sasbttttuii)") >= 0 &&
           sd_bus_message_enter_container(reply, 'a', "(sasbttttuii)") > 0 &&
           sd_bus_message_at_end(reply, false) == 0;
}

/* The times tell a failed stop from a failed start. */
bool unit_stop_command_failed(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *type = systemd_get_text(bus, path, SYSTEMD ".Service", "Type");

    return type != NULL && strcmp(type, "oneshot") == 0 && phase_has_stop_command(bus, path) &&
           phase_time(bus, path, "ActiveExitTimestampMonotonic") >
               phase_time(bus, path, "InactiveExitTimestampMonotonic");
}

bool unit_has_stop_job(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *type = phase_job_type(bus, path);

    return type != NULL && strcmp(type, "stop") == 0;
}

bool unit_is_to_go_down(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *type = phase_job_type(bus, path);

    return type != NULL && (strcmp(type, "stop") == 0 || strcmp(type, "restart") == 0);
}

bool unit_has_start_job(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);

    return phase_has_start_job(bus, path);
}
