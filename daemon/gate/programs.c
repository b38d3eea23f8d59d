/* programs.c - see programs.h. */
#include "daemon/gate/programs.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "daemon/gate/binding.h"
#include "lib/buf.h"
#include "lib/clock.h"

#define SILENCED_PIN "silenced-1"

enum { ATTACHED_MAX = 64 }; /* the kernel's limit for one cgroup and direction */

static const unsigned char object_bytes[] __attribute__((aligned(8))) = {
#include "daemon/gate/service_bpf.inc"
};

static const struct direction {
    const char *program;
    enum bpf_attach_type type;
} directions[] = {{"hf_service_out", BPF_CGROUP_INET_EGRESS}, {"hf_service_in", BPF_CGROUP_INET_INGRESS}};

static struct service_lock lock_of(const char *resource)
{
    struct service_lock lock = {{0}};

    snprintf(lock.name, sizeof(lock.name), SERVICE_LOCK_PREFIX "%s", resource);
    return lock;
}

/* --- loading --- */

static void close_object(struct bpf_object **object)
{
    bpf_object__close(*object);
}

static void share_map(struct bpf_object *object, const char *name, const char *pins, const char *pin)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", pins, pin);

    if (bpf_map__set_pin_path(bpf_object__find_map_by_name(object, name), path) != 0)
        abort(); /* the map is defined in service.bpf.c */
}

/* Without pins, the object gets maps of its own. */
static struct hf_error *load(const char *pins, struct bpf_object **object)
{
    int directory = -1, failure;

    libbpf_set_print(NULL);
    libbpf_set_strict_mode(LIBBPF_STRICT_CLEAN_PTRS | LIBBPF_STRICT_DIRECT_ERRS);
    *object = bpf_object__open_mem(object_bytes, sizeof(object_bytes), NULL);
    if (*object == NULL)
        return hf_error_errno(errno, "libbpf cannot read the service gate's program");
    if (pins != NULL) {
        share_map(*object, "leases", pins, SERVICE_MAP_PIN);
        share_map(*object, "silenced", pins, SILENCED_PIN);
        /* Two processes must not both create a missing map. */
        directory = open(pins, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (directory < 0)
            return hf_error_errno(errno, "cannot open %s", pins);
        flock(directory, LOCK_EX);
    }
    failure = -bpf_object__load(*object);
    if (directory >= 0)
        close(directory);
    if (failure != 0)
        return hf_error_errno(failure, "the kernel refuses the service gate's BPF program");
    return NULL;
}

struct hf_error *programs_try(void)
{
    HF_CLEANUP(close_object) struct bpf_object *object = NULL;

    return load(NULL, &object);
}

struct hf_error *programs_check_pins(const char *pins)
{
    struct statfs mounted;

    if (statfs(pins, &mounted) == 0 && (uint32_t)mounted.f_type == BPF_FS_MAGIC)
        return NULL;
    return hf_error_new(HF_FAILED, "%s is not on a BPF filesystem that is shared with holdfast-guard", pins);
}

/* --- attaching --- */

struct attached {
    int programs[ATTACHED_MAX];
    size_t count;
};

static void close_attached(struct attached *attached)
{
    for (size_t i = 0; i < attached->count; i++)
        close(attached->programs[i]);
}

/* Other software, such as systemd, may have attached programs too, so ours are recognized by their names. */
static void find_attached(int cgroup, const struct direction *direction, struct attached *attached)
{
    uint32_t ids[ATTACHED_MAX], count = ATTACHED_MAX;

    if (bpf_prog_query(cgroup, direction->type, 0, NULL, ids, &count) != 0)
        return;
    for (uint32_t i = 0; i < count; i++) {
        struct bpf_prog_info info;
        uint32_t size = sizeof(info);
        int program = bpf_prog_get_fd_by_id(ids[i]);

        if (program < 0)
            continue;
        memset(&info, 0, sizeof(info));
        if (bpf_obj_get_info_by_fd(program, &info, &size) == 0 && strcmp(info.name, direction->program) == 0)
            attached->programs[attached->count++] = program;
        else
            close(program);
    }
}

static struct hf_error *detach(int cgroup, const struct direction *direction, const struct attached *old)
{
    for (size_t i = 0; i < old->count; i++)
        if (bpf_prog_detach2(old->programs[i], cgroup, direction->type) != 0)
            return hf_error_errno(errno, "cannot detach the previous service gate");
    return NULL;
}

static struct hf_error *replace(int cgroup, const struct direction *direction, struct bpf_object *object)
{
    HF_CLEANUP(close_attached) struct attached old = {0};
    int program = bpf_program__fd(bpf_object__find_program_by_name(object, direction->program));

    find_attached(cgroup, direction, &old);
    /* With this flag, a program in a descendant cgroup cannot override the gate. */
    if (bpf_prog_attach(program, cgroup, direction->type, BPF_F_ALLOW_MULTI) != 0)
        return hf_error_errno(errno, "cannot attach the service gate to its cgroup");
    return detach(cgroup, direction, &old);
}

struct hf_error *programs_attach(const char *pins, int cgroup, const char *resource, uint64_t token)
{
    HF_CLEANUP(close_object) struct bpf_object *object = NULL;
    const struct binding binding = {lock_of(resource), token};
    const uint32_t first = 0;
    struct hf_error *error = load(pins, &object);

    if (error != NULL)
        return error;
    if (bpf_map_update_elem(bpf_object__find_map_fd_by_name(object, "binding"), &first, &binding, BPF_ANY) !=
        0)
        return hf_error_errno(errno, "cannot configure the service gate");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(directions) && error == NULL; i++)
        error = replace(cgroup, &directions[i], object);
    return error;
}

/* Without pins, the map of leases stays empty. */
struct hf_error *programs_attach_closed(int cgroup)
{
    return programs_attach(NULL, cgroup, "", UINT64_MAX);
}

struct hf_error *programs_detach(int cgroup)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(directions) && error == NULL; i++) {
        HF_CLEANUP(close_attached) struct attached old = {0};

        find_attached(cgroup, &directions[i], &old);
        error = detach(cgroup, &directions[i], &old);
    }
    return error;
}

bool programs_are_attached(int cgroup)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(directions); i++) {
        HF_CLEANUP(close_attached) struct attached attached = {0};

        find_attached(cgroup, &directions[i], &attached);
        if (attached.count == 0)
            return false;
    }
    return true;
}

uint64_t programs_current_token(const char *pins, const char *resource, uint64_t token)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/" SERVICE_MAP_PIN, pins);
    const struct service_lock lock = lock_of(resource);
    struct service_lease lease = {0};
    int map = bpf_obj_get(path);
    /* The clock is read first, so that a pause of this process does not look like the end of the lease. */
    uint64_t now = (uint64_t)hf_boottime_ns();

    if (map < 0)
        return 0;
    bpf_map_lookup_elem(map, &lock, &lease);
    close(map);
    return service_lease_admits(&lease, token, now) ? lease.token : 0;
}
