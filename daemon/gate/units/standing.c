/* standing.c - see standing.h. */
#include "daemon/gate/units/standing.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/gate/cgroup.h"
#include "daemon/gate/programs.h"
#include "daemon/gate/record.h"
#include "lib/durable.h"
#include "lib/file.h"
#include "lib/socket.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/gate_map.h"
#include "proto/runner/gate.h"
#include "proto/systemd/bus.h"
#include "proto/systemd/reload.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

/* systemd's directory for persistent settings that programs manage. */
#define DIRECTORY "/etc/systemd/system.control"
/* It sorts after the administrator's drop-ins, which may set Slice=. */
#define DROP_IN "zz-holdfast-gate.conf"
#define HEADER "# Written by holdfastd for the gated resource "
/* It exists from before a change until systemd has been reloaded, in case this process is killed between. */
#define RELOAD_MARK HF_RUNDIR "/units-changed"

enum { FILE_MAX = 16 * 1024 };
enum { STOPS_AWAITED_MS = 5000 }; /* a new standing gate takes effect only with the reload */

/* --- the gate --- */

/* A stop of the slice removes its cgroup, and with it the gate that the cluster has bound to the lease. */
static struct hf_error *standing_restore(int cgroup, const char *resource, uint64_t token)
{
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    struct hf_error *error;

    if (programs_are_attached(cgroup))
        return NULL;
    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard)); /* the guard reports a broken file */
    error = programs_attach(guard.pins != NULL ? guard.pins : GATE_PINS, cgroup, resource, token);
    if (error == NULL)
        return NULL;
    hf_error_free(error);
    return programs_attach_closed(cgroup);
}

static bool standing_is_run_by_cluster(const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(UNIT_RUNTIME_DIRECTORY "/%s.d/" UNIT_DROP_IN, unit);

    return access(path, F_OK) == 0;
}

/* The lock orders this process and a start by the cluster, which writes its record before it takes the lock.
 * A unit that the cluster runs without a record was started before it became gated. */
static struct hf_error *standing_shut(const char *resource, const char *unit, const char *path)
{
    int cgroup = cgroup_open_locked(path);
    HF_CLEANUP(record_clear) struct record record = {0};
    struct hf_error *error = NULL;

    if (cgroup < 0)
        return hf_error_errno(errno, "cannot open the cgroup %s", path);
    record = record_load(resource);
    if (record.cgroup != NULL)
        error = standing_restore(cgroup, resource, record.token);
    else if (!standing_is_run_by_cluster(unit))
        error = programs_attach_closed(cgroup);
    close(cgroup);
    return error;
}

/* A unit whose resource was renamed during maintenance stays in the slice of the old name. */
static bool standing_is_other_gate(const char *resource, const char *slice)
{
    HF_CLEANUP(hf_freep) char *own = cgroup_for_resource(resource, true);
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%.*s/%s", (int)(strrchr(own, '/') - own), own, slice);
    int cgroup = cgroup_open(path);
    bool is_gate = cgroup >= 0 && programs_are_attached(cgroup);

    if (cgroup >= 0)
        close(cgroup);
    return is_gate;
}

/* A drop-in that sorts after the gate's can still move the unit to another slice. */
static struct hf_error *standing_check_slice(const char *resource, const char *unit)
{
    HF_CLEANUP(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit), *slice = gate_slice(resource), *actual = NULL;

    if (systemd_connect(&bus) >= 0)
        actual = systemd_get_text(bus, path, SYSTEMD ".Service", "Slice");
    if (actual == NULL || strcmp(actual, slice) == 0 ||
        (standing_is_run_by_cluster(unit) && standing_is_other_gate(resource, actual)))
        return NULL;
    return hf_error_new(HF_FAILED,
                        "%s would run outside its service gate, because a drop-in sets Slice=%s\n"
                        "hint: remove that setting; 'systemctl cat %s' shows the file",
                        unit, actual, unit);
}

struct hf_error *standing_close(const char *resource, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = cgroup_for_resource(resource, true);
    struct hf_error *error = cgroup_check();

    if (error == NULL)
        error = standing_check_slice(resource, unit);
    if (error == NULL)
        error = cgroup_create(path);
    return error != NULL ? error : standing_shut(resource, unit, path);
}

static struct hf_error *standing_open(const char *resource)
{
    HF_CLEANUP(hf_freep)
    char *path = cgroup_for_resource(resource, true), *record = gate_record_path(resource);
    int cgroup = cgroup_open_locked(path);
    struct hf_error *error;

    if (cgroup < 0)
        return NULL;
    error = access(record, F_OK) != 0 ? programs_detach(cgroup) : NULL;
    close(cgroup);
    return error;
}

/* --- the files --- */

static char *standing_drop_in_path(const char *unit)
{
    return hf_asprintf(DIRECTORY "/%s.d/" DROP_IN, unit);
}

static char *standing_service_path(const char *resource)
{
    HF_CLEANUP(hf_freep) char *service = gate_service(resource);

    return hf_asprintf(DIRECTORY "/%s", service);
}

static char *standing_drop_in_text(const struct listed_unit *unit)
{
    HF_CLEANUP(hf_freep) char *service = gate_service(unit->resource), *slice = gate_slice(unit->resource);

    return hf_asprintf(HEADER "%s\n[Unit]\nRequires=%s\nAfter=%s\n\n[Service]\nSlice=%s\n", unit->resource,
                       service, service, slice);
}

/* The first two conditions disable the gate after a downgrade, and on a machine that has left the cluster.
 * The other two save time in a start by the cluster, which has just bound the gate. */
static char *standing_service_text(const struct listed_unit *unit)
{
    HF_CLEANUP(hf_freep) char *slice = gate_slice(unit->resource);
    HF_CLEANUP(hf_freep) char *cgroup = cgroup_for_resource(unit->resource, true);

    return hf_asprintf(HEADER "%s\n"
                              "[Unit]\n"
                              "Description=Close the Holdfast service gate of %s\n"
                              "Documentation=man:holdfast-helpers(8)\n"
                              "DefaultDependencies=no\n"
                              "StartLimitIntervalSec=0\n"
                              "Wants=%s\n"
                              "After=%s\n"
                              "ConditionFileIsExecutable=" UNITS_PROGRAM "\n"
                              "ConditionPathExists=" GUARD_CONFIG "\n"
                              "ConditionPathExists=|!" UNIT_RUNTIME_DIRECTORY "/%s.d/" UNIT_DROP_IN "\n"
                              "ConditionPathExists=|!" CGROUP_MOUNT "%s/" CGROUP_BOUND_MARK "\n\n"
                              "[Service]\n"
                              "Type=oneshot\n"
                              "ExecStart=" UNITS_PROGRAM " close %s %s\n",
                       unit->resource, unit->name, slice, slice, unit->name, cgroup, unit->resource,
                       unit->name);
}

static void standing_mark(void)
{
    int fd = open(RELOAD_MARK, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (fd >= 0)
        close(fd);
}

static struct hf_error *standing_write(const char *path, const char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf old = {0};
    int failure;

    if (hf_read_file(path, FILE_MAX, &old) == 0 && strcmp(hf_buf_text(&old), text) == 0)
        return NULL;
    standing_mark();
    mkdir(DIRECTORY, 0755);
    hf_make_folder_of(path);
    failure = hf_replace_file(path, text, strlen(text), 0644, (gid_t)-1);
    return failure == 0 ? NULL : hf_error_errno(failure, "cannot write %s", path);
}

/* The service comes first, because the unit cannot start with the drop-in alone. */
static struct hf_error *standing_install(const struct listed_unit *unit)
{
    HF_CLEANUP(hf_freep) char *service_path = standing_service_path(unit->resource);
    HF_CLEANUP(hf_freep) char *service = standing_service_text(unit);
    HF_CLEANUP(hf_freep) char *drop_in_path = standing_drop_in_path(unit->name);
    HF_CLEANUP(hf_freep) char *drop_in = standing_drop_in_text(unit);
    struct hf_error *error = standing_write(service_path, service);

    return error != NULL ? error : standing_write(drop_in_path, drop_in);
}

/* Returns the resource that a file was written for, or NULL if it is not ours.  The caller frees it. */
static char *standing_resource_of(const char *path)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *resource;

    if (hf_read_file(path, FILE_MAX, &text) != 0 || strncmp(hf_buf_text(&text), HEADER, strlen(HEADER)) != 0)
        return NULL;
    resource = hf_buf_text(&text) + strlen(HEADER);
    return hf_strndup(resource, strcspn(resource, "\n"));
}

static bool standing_is_wanted(const struct unit_list *units, const char *resource, const char *path)
{
    for (const struct listed_unit *unit = units->at; unit < units->at + units->count; unit++) {
        if (unit->mode == UNIT_UNGATED || strcmp(unit->resource, resource) != 0)
            continue;

        HF_CLEANUP(hf_freep) char *drop_in = standing_drop_in_path(unit->name);
        HF_CLEANUP(hf_freep) char *service = standing_service_path(resource);

        return strcmp(path, drop_in) == 0 || strcmp(path, service) == 0;
    }
    return false;
}

/* After a rename, a second instance stays in the old slice until holdfastd has stopped it. */
static bool standing_holds_gated_unit(const struct unit_list *units, const char *resource)
{
    HF_CLEANUP(hf_freep) char *slice = cgroup_for_resource(resource, true);

    for (const struct listed_unit *unit = units->at; unit < units->at + units->count; unit++) {
        HF_CLEANUP(hf_freep) char *cgroup = hf_asprintf("%s/%s", slice, unit->name);

        if (unit->mode != UNIT_UNGATED && cgroup_is_populated(cgroup))
            return true;
    }
    return false;
}

static struct hf_error *standing_remove(const struct unit_list *units, const char *path)
{
    HF_CLEANUP(hf_freep) char *resource = standing_resource_of(path);
    HF_CLEANUP(hf_freep) char *folder = hf_strndup(path, (size_t)(strrchr(path, '/') - path));

    if (resource == NULL || standing_is_wanted(units, resource, path))
        return NULL;
    standing_mark();
    if (unlink(path) != 0)
        return hf_error_errno(errno, "cannot remove %s", path);
    rmdir(folder);
    return standing_holds_gated_unit(units, resource) ? NULL : standing_open(resource);
}

static struct hf_error *standing_reload(void)
{
    HF_CLEANUP(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
    int number;

    if (access(RELOAD_MARK, F_OK) != 0)
        return NULL;

    HF_CLEANUP(reload_unlockp) int turn = reload_take_turn(UNIT_RUNTIME_DIRECTORY, STOPS_AWAITED_MS);

    number = systemd_connect(&bus);
    if (number >= 0)
        number = sd_bus_call_method(bus, MANAGER, "Reload", NULL, NULL, "");
    if (number < 0)
        return hf_error_errno(-number, "cannot reload systemd");
    unlink(RELOAD_MARK);
    return NULL;
}

static void standing_keep_first(struct hf_error **first, struct hf_error *error)
{
    if (*first == NULL)
        *first = error;
    else
        hf_error_free(error);
}

struct hf_error *standing_sync(const struct unit_list *units)
{
    struct hf_error *error = NULL;
    glob_t found = {0};

    /* This order removes a drop-in before the service that it requires. */
    glob(DIRECTORY "/{*.service.d/" DROP_IN "," GATE_SERVICE_PREFIX "*.service}", GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        standing_keep_first(&error, standing_remove(units, found.gl_pathv[i]));
    globfree(&found);
    for (size_t i = 0; i < units->count; i++)
        if (units->at[i].mode == UNIT_GATED)
            standing_keep_first(&error, standing_install(&units->at[i]));
    standing_keep_first(&error, standing_reload());
    return error;
}
