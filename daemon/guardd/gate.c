/* gate.c - loads gate.bpf.c, keeps its map pinned and attaches its programs to interfaces; see gate.h. */
#include "daemon/guardd/gate.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if_arp.h>
#include <linux/magic.h>
#include <net/if.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "daemon/guardd/gate_clsact.h"
#include "daemon/guardd/gate_tcx.h"
#include "lib/log.h"

/* The compiled gate.bpf.c, made by module.am. */
static const unsigned char object_bytes[] __attribute__((aligned(8))) = {
#include "daemon/guardd/gate_bpf.inc"
};

#define BPFFS "/sys/fs/bpf"
/* The name includes the layout's version, so an incompatible guard creates its own map. */
#define VIPS_PIN "vips-1"
#define HOOKS_PIN "hooks-1"
#define FORWARDING_PIN "forwarding-1"

enum { LOOPBACK = 1 /* the index of lo in every network namespace */ };

enum { OUT, IN, BARE_OUT, BARE_IN, PROGRAMS, COPIES = 2 };
/* The next guard also recognises the programs by these names. */
static const char *const program_names[PROGRAMS] = {"hf_gate_out", "hf_gate_in", "hf_bare_out", "hf_bare_in"};

struct gate {
    char *pins;
    char *reason; /* of GATE_USER_SPACE; NULL: GATE_KERNEL */
    struct bpf_object *object;
    struct bpf_map *vips;
    struct bpf_map *hooks; /* interfaces whose clsact qdisc is ours */
    struct bpf_map *forwarding;
    /* A program can be attached to a hook only once.  To regain first place, the gate attaches a second copy,
     * which is loaded on demand. */
    struct program {
        int fd; /* -1: not loaded */
        uint32_t id;
    } programs[COPIES][PROGRAMS];
    bool pinned;
    bool lacks_resources; /* it was not loaded, for want of memory or descriptors */
    bool tcx; /* the kernel has it */
    atomic_bool keeps_covering;
    pthread_mutex_t *lock; /* for the attachments of interfaces, and the members below */
    int *named;            /* the interfaces that gate_attach() was called for */
    size_t named_count, named_capacity;
    struct {
        struct gate_address vips[GATE_VIPS_MAX];
        struct gate_entry entries[GATE_VIPS_MAX];
        uint32_t count;
        bool refused; /* the kernel did not take a batch */
    } renewals;
};

/* --- loading --- */

static __attribute__((format(printf, 2, 0))) int on_libbpf(enum libbpf_print_level level, const char *format,
                                                           va_list arguments)
{
    char *text HF_CLEANUP(hf_freep) = NULL;

    if (level == LIBBPF_DEBUG || gettid() != getpid()) /* only the main thread may log */
        return 0;
    text = hf_vasprintf(format, arguments);
    text[strcspn(text, "\n")] = '\0';
    hf_debug("%s", text);
    return 0;
}

static bool is_bpffs(const char *path)
{
    struct statfs fs;

    return statfs(path, &fs) == 0 && fs.f_type == BPF_FS_MAGIC;
}

/* Makes the directory of pins, on a BPF filesystem. */
static struct hf_error *make_pins(const char *pins)
{
    if (strncmp(pins, BPFFS "/", strlen(BPFFS "/")) == 0 && !is_bpffs(BPFFS) &&
        mount("bpf", BPFFS, "bpf", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=0700") != 0)
        return hf_error_errno(errno, "cannot mount a BPF filesystem on " BPFFS "\n"
                                     "hint: run 'mount -t bpf bpf " BPFFS "'");
    if (mkdir(pins, 0700) != 0 && errno != EEXIST)
        return hf_error_errno(errno, "cannot create the directory %s", pins);
    if (!is_bpffs(pins))
        return hf_error_new(HF_FAILED,
                            "%s is not on a BPF filesystem\n"
                            "hint: mount one with 'mount -t bpf'",
                            pins);
    return NULL;
}

static struct hf_error *load_error(int number, const char *pins)
{
    switch (number) {
    case EPERM:
    case EACCES:
        return hf_error_new(HF_FAILED, "not permitted to load BPF programs: this needs CAP_BPF and "
                                       "CAP_NET_ADMIN (or root), and a kernel that is not locked down");
    case ENOSYS:
        return hf_error_new(HF_FAILED, "this kernel has no BPF (CONFIG_BPF_SYSCALL)");
    case EINVAL:
        return hf_error_new(HF_FAILED,
                            "the kernel refuses the gate's program or map\n"
                            "hint: if %s is from another "
                            "version of Holdfast, remove it and start again",
                            pins);
    case EMFILE:
    case ENFILE:
    case ENOMEM:
        return hf_error_errno(number, "cannot load the gate's BPF program");
    default:
        return hf_error_errno(number, "cannot load the gate's BPF program (kernel 5.8 or later is needed)");
    }
}

static struct bpf_map *find_map(const struct gate *gate, const char *name, const char *pin)
{
    struct bpf_map *map = bpf_object__find_map_by_name(gate->object, name);
    char *path HF_CLEANUP(hf_freep) = hf_asprintf("%s/%s", gate->pins, pin);

    if (map == NULL || bpf_map__set_pin_path(map, path) != 0)
        abort(); /* it is in gate.bpf.c */
    return map;
}

static void set_program(struct program *program, int fd)
{
    struct bpf_prog_info info = {0};
    uint32_t size = sizeof(info);

    program->fd = fd;
    program->id = bpf_obj_get_info_by_fd(fd, &info, &size) == 0 ? info.id : 0;
}

/* NULL with errno set if libbpf cannot read it. */
static struct bpf_object *open_object(void)
{
    DECLARE_LIBBPF_OPTS(bpf_object_open_opts, options, .object_name = "holdfast_gate");
    struct bpf_object *object = bpf_object__open_mem(object_bytes, sizeof(object_bytes), &options);

    /* libbpf 0.5 does not know the section name "tc". */
    for (int i = 0; object != NULL && i < PROGRAMS; i++)
        bpf_program__set_type(bpf_object__find_program_by_name(object, program_names[i]),
                              BPF_PROG_TYPE_SCHED_CLS);
    return object;
}

static bool is_shortage(int number)
{
    return number == EMFILE || number == ENFILE || number == ENOMEM;
}

static struct hf_error *load(struct gate *gate)
{
    struct hf_error *error = make_pins(gate->pins);

    if (error != NULL)
        return error;
    libbpf_set_print(on_libbpf);
    /* Errors are NULL or -errno.  That is the default only since libbpf 1.0. */
    libbpf_set_strict_mode(LIBBPF_STRICT_CLEAN_PTRS | LIBBPF_STRICT_DIRECT_ERRS);
    gate->object = open_object();
    gate->lacks_resources = gate->object == NULL && is_shortage(errno);
    if (gate->object == NULL)
        return hf_error_errno(errno, "libbpf cannot read the gate's program");
    gate->vips = find_map(gate, "vips", VIPS_PIN);
    gate->hooks = find_map(gate, "hooks", HOOKS_PIN);
    gate->forwarding = find_map(gate, "forwarding", FORWARDING_PIN);

    int result = bpf_object__load(gate->object);

    gate->lacks_resources = is_shortage(-result);
    if (result != 0)
        return load_error(-result, gate->pins);
    gate->pinned = true;
    for (int i = 0; i < PROGRAMS; i++)
        set_program(&gate->programs[0][i],
                    bpf_program__fd(bpf_object__find_program_by_name(gate->object, program_names[i])));

    struct tcx_list list;

    gate->tcx = tcx_look(LOOPBACK, true, &list) == 0;
    return NULL;
}

/* The real-time loop lends its priority to a thread that it waits for. */
static pthread_mutex_t *lock_new(void)
{
    pthread_mutex_t *lock = hf_calloc(1, sizeof(pthread_mutex_t));
    pthread_mutexattr_t attributes;

    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
    pthread_mutex_init(lock, &attributes);
    pthread_mutexattr_destroy(&attributes);
    return lock;
}

static pthread_mutex_t *lock_take(const struct gate *gate)
{
    pthread_mutex_lock(gate->lock);
    return gate->lock;
}

static void lock_release(pthread_mutex_t **lock)
{
    pthread_mutex_unlock(*lock);
}

/* Holds the lock until the end of the block. */
#define LOCK(gate) HF_CLEANUP(lock_release) __attribute__((unused)) pthread_mutex_t *held = lock_take(gate)

struct gate *gate_open(const char *pins)
{
    struct gate *gate = hf_calloc(1, sizeof(*gate));

    gate->lock = lock_new();
    gate->pins = hf_strdup(pins == NULL ? GATE_PINS : pins);
    for (int i = 0; i < PROGRAMS; i++)
        gate->programs[1][i].fd = -1;

    struct hf_error *error HF_CLEANUP(hf_error_freep) = load(gate);

    if (error != NULL) {
        gate->reason = hf_strdup(hf_error_text(error));
        bpf_object__close(gate->object);
        gate->object = NULL;
    }
    return gate;
}

bool gate_lacks_resources(const struct gate *gate)
{
    return gate->lacks_resources;
}

bool gate_is_out_of_reach(const struct gate *gate)
{
    char *path HF_CLEANUP(hf_freep) = hf_asprintf("%s/" VIPS_PIN, gate->pins);

    return gate->lacks_resources && access(path, F_OK) == 0;
}

void gate_close(struct gate *gate)
{
    if (gate == NULL)
        return;
    for (int i = 0; i < PROGRAMS; i++)
        if (gate->programs[1][i].fd >= 0)
            close(gate->programs[1][i].fd);
    bpf_object__close(gate->object);
    pthread_mutex_destroy(gate->lock);
    free(gate->lock);
    free(gate->named);
    free(gate->pins);
    free(gate->reason);
    free(gate);
}

enum gate_mode gate_mode(const struct gate *gate)
{
    return gate->reason == NULL ? GATE_KERNEL : GATE_USER_SPACE;
}

const char *gate_reason(const struct gate *gate)
{
    return gate->reason == NULL ? "" : gate->reason;
}

const char *gate_hook(const struct gate *gate)
{
    return gate_mode(gate) == GATE_USER_SPACE ? "" : gate->tcx ? "tcx" : "clsact";
}

void gate_avoid_tcx(struct gate *gate)
{
    gate->tcx = false;
}

const char *gate_pins(const struct gate *gate)
{
    return gate->pins;
}

int gate_map_fd(const struct gate *gate, const char *name)
{
    return bpf_map__fd(bpf_object__find_map_by_name(gate->object, name));
}

/* --- VIPs --- */

struct hf_error *gate_set_port(struct gate *gate, uint16_t port, const struct gate_address *vip)
{
    const uint32_t key = port;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return NULL;
    if (vip == NULL)
        bpf_map_delete_elem(gate_map_fd(gate, "ports"), &key);
    else if (bpf_map_update_elem(gate_map_fd(gate, "ports"), &key, vip, BPF_ANY) != 0)
        return hf_error_errno(errno, "cannot gate the probe port %u", port);
    return NULL;
}

void gate_set_zone(struct gate *gate, int ifindex, uint32_t zone)
{
    const uint32_t key = (uint32_t)ifindex;

    if (gate_mode(gate) == GATE_KERNEL)
        bpf_map_update_elem(gate_map_fd(gate, "zones"), &key, &zone, BPF_ANY);
}

/* The map is pinned while it holds at least one VIP. */
static struct hf_error *set_pinned(struct gate *gate, bool pinned)
{
    if (gate->pinned == pinned)
        return NULL;

    int result = pinned ? bpf_map__pin(gate->vips, NULL) : bpf_map__unpin(gate->vips, NULL);

    if (result != 0)
        return hf_error_errno(-result, "cannot %s the gate's map in %s", pinned ? "pin" : "unpin",
                              gate->pins);
    gate->pinned = pinned;
    return NULL;
}

static struct hf_error *map_error(int number, const char *what, const struct gate_address *vip)
{
    const uint8_t *b = vip->bytes;

    return hf_error_errno(number,
                          "cannot %s the gate of VIP %02x%02x:%02x%02x:%02x%02x:%02x%02x:%02x%02x:"
                          "%02x%02x:%02x%02x:%02x%02x",
                          what, b[0], b[1], b[2], b[3], b[4], b[5], b[6], b[7], b[8], b[9], b[10], b[11],
                          b[12], b[13], b[14], b[15]);
}

void gate_flush(struct gate *gate)
{
    uint32_t count = gate->renewals.count, written = count;

    gate->renewals.count = 0;
    if (count == 0 || bpf_map_update_batch(bpf_map__fd(gate->vips), gate->renewals.vips,
                                           gate->renewals.entries, &written, NULL) == 0)
        return;
    gate->renewals.refused = true;
    for (uint32_t i = 0; i < count; i++) /* the next renewal reports any failure */
        bpf_map_update_elem(bpf_map__fd(gate->vips), &gate->renewals.vips[i], &gate->renewals.entries[i],
                            BPF_EXIST);
}

/* flag: BPF_NOEXIST, BPF_EXIST or BPF_ANY; 0 or errno */
static int write_entry(struct gate *gate, const struct gate_address *vip, const struct gate_entry *entry,
                       uint64_t flag)
{
    gate_flush(gate);
    return -bpf_map_update_elem(bpf_map__fd(gate->vips), vip, entry, flag);
}

bool gate_look(const struct gate *gate, const struct gate_address *vip, struct gate_entry *entry)
{
    return gate_mode(gate) == GATE_KERNEL && bpf_map_lookup_elem(bpf_map__fd(gate->vips), vip, entry) == 0;
}

struct hf_error *gate_arm(struct gate *gate, const struct gate_address *vip, uint32_t flags)
{
    struct gate_entry entry = {.flags = flags};
    struct gate_entry known;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return NULL;

    struct hf_error *error = set_pinned(gate, true);

    if (error != NULL)
        return error;
    if (gate_look(gate, vip, &known)) {
        if (known.flags == flags)
            return NULL;
        entry.deadline = known.deadline;
    }

    int result = write_entry(gate, vip, &entry, BPF_ANY);

    if (result == E2BIG)
        return hf_error_new(HF_REFUSED, "the gate can protect at most %d addresses", GATE_VIPS_MAX);
    return result == 0 ? NULL : map_error(result, "arm", vip);
}

struct hf_error *gate_disarm(struct gate *gate, const struct gate_address *vip)
{
    struct gate_address next;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return NULL;
    gate_flush(gate);

    int result = -bpf_map_delete_elem(bpf_map__fd(gate->vips), vip);

    if (result != 0 && result != ENOENT)
        return map_error(result, "disarm", vip);
    if (bpf_map_get_next_key(bpf_map__fd(gate->vips), NULL, &next) == 0)
        return NULL;
    return set_pinned(gate, false);
}

struct hf_error *gate_open_until(struct gate *gate, const struct gate_address *vip, uint32_t flags,
                                 int64_t deadline)
{
    const struct gate_entry entry = {.deadline = deadline < 0 ? 0 : (uint64_t)deadline, .flags = flags};
    int result = gate_mode(gate) == GATE_USER_SPACE ? 0 : write_entry(gate, vip, &entry, BPF_EXIST);

    return result == 0 ? NULL : map_error(result, "open", vip);
}

struct hf_error *gate_renew(struct gate *gate, const struct gate_address *vip, uint32_t flags,
                            int64_t deadline)
{
    if (gate_mode(gate) == GATE_USER_SPACE || gate->renewals.refused || gate->renewals.count == GATE_VIPS_MAX)
        return gate_open_until(gate, vip, flags, deadline);
    gate->renewals.vips[gate->renewals.count] = *vip;
    gate->renewals.entries[gate->renewals.count++] =
        (struct gate_entry){.deadline = (uint64_t)deadline, .flags = flags};
    return NULL;
}

struct hf_error *gate_shut(struct gate *gate, const struct gate_address *vip)
{
    struct gate_entry entry;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return NULL;
    if (!gate_look(gate, vip, &entry))
        return map_error(ENOENT, "shut", vip);
    entry.deadline = 0;

    int result = write_entry(gate, vip, &entry, BPF_EXIST);

    if (result != 0)
        return map_error(result, "shut", vip);
    if (!gate_look(gate, vip, &entry) || entry.deadline != 0)
        return map_error(EIO, "close and verify", vip);
    return NULL;
}

size_t gate_list(const struct gate *gate, struct gate_address **vips)
{
    struct gate_address *list = hf_calloc(GATE_VIPS_MAX, sizeof(*list));
    size_t count = 0;

    *vips = list;
    if (gate_mode(gate) == GATE_USER_SPACE)
        return 0;
    while (count < GATE_VIPS_MAX &&
           bpf_map_get_next_key(bpf_map__fd(gate->vips), count == 0 ? NULL : &list[count - 1],
                                &list[count]) == 0)
        count++;
    return count;
}

/* --- forwarding --- */

bool gate_forwarding_look(const struct gate *gate, int ifindex, struct gate_forwarding *forwarding)
{
    return gate_mode(gate) == GATE_KERNEL &&
           bpf_map_lookup_elem(bpf_map__fd(gate->forwarding), &ifindex, forwarding) == 0;
}

struct hf_error *gate_forwarding_set(struct gate *gate, int ifindex, const struct gate_forwarding *forwarding)
{
    int result;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return hf_error_new(HF_FAILED, "forward=true needs the gate in the kernel: %s", gate->reason);
    result = -bpf_map_update_elem(bpf_map__fd(gate->forwarding), &ifindex, forwarding, BPF_ANY);
    return result == 0 ? NULL : hf_error_errno(result, "cannot gate the forwarding on interface %d", ifindex);
}

void gate_forwarding_remove(struct gate *gate, int ifindex)
{
    if (gate_mode(gate) == GATE_KERNEL)
        bpf_map_delete_elem(bpf_map__fd(gate->forwarding), &ifindex);
}

int gate_forwarding_first(const struct gate *gate)
{
    int ifindex = 0;

    if (gate_mode(gate) == GATE_KERNEL)
        bpf_map_get_next_key(bpf_map__fd(gate->forwarding), NULL, &ifindex);
    return ifindex;
}

/* --- interfaces --- */

/* Whether frames of such an interface begin with an Ethernet header; *known is false if it is not known. */
static bool has_ethernet_header(unsigned link_type, bool *known)
{
    *known = true;
    switch (link_type) {
    case ARPHRD_ETHER:
    case ARPHRD_LOOPBACK:
        return true;
    case ARPHRD_NONE:
    case ARPHRD_PPP:
    case ARPHRD_TUNNEL:
    case ARPHRD_TUNNEL6:
    case ARPHRD_SIT:
    case ARPHRD_IPGRE:
    case ARPHRD_RAWIP:
        return false;
    default:
        *known = false;
        return false;
    }
}

static struct hf_error *attach_error(int number, int ifindex, bool in)
{
    const char *way = in ? "ingress" : "egress";

    if (number == EINVAL || number == EEXIST)
        return hf_error_new(HF_FAILED,
                            "cannot attach the gate to %s of interface %d: another kind of tc filter has "
                            "priority %d there (tc filter show dev ... %s)",
                            way, ifindex, CLSACT_PRIORITY, way);
    return hf_error_errno(number, "cannot attach the gate to %s of interface %d", way, ifindex);
}

/* Gets a loaded program's name ("" if unknown).  Returns true if it is one of the gate's programs. */
static bool program_name(uint32_t id, char name[GATE_NAME_MAX + 1])
{
    struct bpf_prog_info info = {0};
    uint32_t size = sizeof(info);
    int fd = bpf_prog_get_fd_by_id(id);

    if (fd >= 0) {
        bpf_obj_get_info_by_fd(fd, &info, &size);
        close(fd);
    }
    snprintf(name, GATE_NAME_MAX + 1, "%.*s", GATE_NAME_MAX, info.name);
    for (int i = 0; i < PROGRAMS; i++)
        if (strcmp(name, program_names[i]) == 0)
            return true;
    return false;
}

/* Loads one program again, with the maps of the first.  0 or errno */
static int load_copy(struct gate *gate, int which)
{
    struct bpf_object *object = open_object();
    struct bpf_map *map;
    int result = 0, fd;

    if (object == NULL)
        return errno;
    for (int i = 0; i < PROGRAMS; i++)
        bpf_program__set_autoload(bpf_object__find_program_by_name(object, program_names[i]), i == which);
    bpf_object__for_each_map(map, object) if (result == 0) result =
        -bpf_map__reuse_fd(map, gate_map_fd(gate, bpf_map__name(map)));
    if (result == 0)
        result = -bpf_object__load(object);
    if (result == 0) {
        fd = fcntl(bpf_program__fd(bpf_object__find_program_by_name(object, program_names[which])),
                   F_DUPFD_CLOEXEC, 0);
        if (fd < 0)
            result = errno;
        else
            set_program(&gate->programs[1][which], fd);
    }
    bpf_object__close(object);
    return result;
}

/* Detaches the gate programs in the list: those of an earlier guard, or copies that lost first place. */
static void remove_others(int ifindex, bool in, const struct tcx_list *before)
{
    char name[GATE_NAME_MAX + 1];

    for (uint32_t i = 0; i < before->count; i++) {
        int fd = program_name(before->ids[i], name) ? bpf_prog_get_fd_by_id(before->ids[i]) : -1;

        if (fd < 0)
            continue;
        tcx_remove(ifindex, in, fd);
        close(fd);
    }
}

static int put_first(struct gate *gate, int ifindex, bool in, int which)
{
    struct program *copy = &gate->programs[1][which];
    struct tcx_list before;
    int result;

    if (!gate->tcx)
        return clsact_put_first(ifindex, in, gate->programs[0][which].fd);
    result = tcx_look(ifindex, in, &before);
    if (result == 0)
        result = tcx_put_first(ifindex, in, gate->programs[0][which].fd);
    if (result == EEXIST) {
        result = copy->fd >= 0 ? 0 : load_copy(gate, which);
        if (result == 0)
            result = tcx_put_first(ifindex, in, copy->fd);
    }
    if (result == 0)
        remove_others(ifindex, in, &before);
    return result;
}

/* Creates the clsact qdisc if it is missing, and then records in the hooks map that it is ours. */
static struct hf_error *make_clsact(struct gate *gate, int ifindex)
{
    const uint32_t key = (uint32_t)ifindex, ours = 1;
    int result = clsact_make(ifindex);

    if (result == EEXIST)
        return NULL;
    if (result == ENOENT || result == EOPNOTSUPP)
        return hf_error_new(
            HF_FAILED,
            "interface %d does not support tc's clsact qdisc (CONFIG_NET_CLS_ACT, CONFIG_NET_SCH_INGRESS)",
            ifindex);
    if (result != 0)
        return hf_error_errno(result, "cannot add tc's clsact qdisc to interface %d", ifindex);
    bpf_map_update_elem(bpf_map__fd(gate->hooks), &key, &ours, BPF_ANY);
    return NULL;
}

/* Removes the gate's tc filters, and the qdisc if it is ours.  Returns 0 or errno. */
static int leave_clsact(struct gate *gate, int ifindex)
{
    const uint32_t key = (uint32_t)ifindex;
    uint32_t ours = 0;
    int in = clsact_remove(ifindex, true), out = clsact_remove(ifindex, false);

    if (in != 0 || out != 0)
        return in != 0 ? in : out;
    if (bpf_map_lookup_elem(bpf_map__fd(gate->hooks), &key, &ours) != 0)
        return 0;
    bpf_map_delete_elem(bpf_map__fd(gate->hooks), &key);
    clsact_drop(ifindex);
    return 0;
}

/* Returns the interface's place in gate->named, or named_count. */
static size_t named_find(const struct gate *gate, int ifindex)
{
    size_t place = 0;

    while (place < gate->named_count && gate->named[place] != ifindex)
        place++;
    return place;
}

static void named_remove(struct gate *gate, int ifindex)
{
    size_t place = named_find(gate, ifindex);

    if (place < gate->named_count)
        gate->named[place] = gate->named[--gate->named_count];
}

/* If the map is full, the interface gates all VIPs, which is safe. */
static void set_uplink(const struct gate *gate, int ifindex, bool only_everywhere)
{
    const uint32_t key = (uint32_t)ifindex, value = 1;

    if (only_everywhere)
        bpf_map_update_elem(gate_map_fd(gate, "uplinks"), &key, &value, BPF_ANY);
    else
        bpf_map_delete_elem(gate_map_fd(gate, "uplinks"), &key);
}

static struct hf_error *attach(struct gate *gate, int ifindex, unsigned link_type)
{
    bool known, ethernet = has_ethernet_header(link_type, &known);
    struct hf_error *error = NULL;

    if (!known)
        return hf_error_new(HF_FAILED, "the gate does not support interface %d (link type %u)", ifindex,
                            link_type);
    if (!gate->tcx)
        error = make_clsact(gate, ifindex);
    for (int in = 1; in >= 0 && error == NULL; in--) {
        int result = put_first(gate, ifindex, in, in + (ethernet ? 0 : BARE_OUT));

        if (result != 0)
            error = attach_error(result, ifindex, in);
    }
    if (error == NULL && gate->tcx)
        leave_clsact(gate, ifindex); /* an earlier guard's */
    return error;
}

struct hf_error *gate_attach(struct gate *gate, int ifindex, unsigned link_type)
{
    LOCK(gate);

    if (gate_mode(gate) == GATE_USER_SPACE)
        return hf_error_new(HF_FAILED, "no gate in the kernel: %s", gate->reason);
    named_remove(gate, ifindex);
    hf_grow(&gate->named, &gate->named_capacity, gate->named_count + 1, sizeof(*gate->named));
    gate->named[gate->named_count++] = ifindex;
    set_uplink(gate, ifindex, false);
    return attach(gate, ifindex, link_type);
}

/* Loaded by this gate, and not by an earlier guard's. */
static bool is_own(const struct gate *gate, uint32_t id)
{
    for (int i = 0; i < PROGRAMS; i++)
        if (id == gate->programs[0][i].id || (gate->programs[1][i].fd >= 0 && id == gate->programs[1][i].id))
            return true;
    return false;
}

/* Whether the gate runs first in one direction.  If another program precedes it, before receives that
 * name. */
static bool is_first(const struct gate *gate, int ifindex, bool in, char before[GATE_NAME_MAX + 1])
{
    struct tcx_list list;
    bool behind, ours = false;

    if (!gate->tcx) {
        ours = is_own(gate, clsact_look(ifindex, in, &behind));
        if (ours && behind)
            snprintf(before, GATE_NAME_MAX + 1, "a tc filter");
        return ours && !behind;
    }
    if (tcx_look(ifindex, in, &list) != 0 || list.count == 0)
        return false;
    if (is_own(gate, list.ids[0]))
        return true;
    for (uint32_t i = 1; i < list.count && !ours; i++)
        ours = is_own(gate, list.ids[i]);
    if (ours)
        program_name(list.ids[0], before);
    return false;
}

bool gate_attached(const struct gate *gate, int ifindex, char before[GATE_NAME_MAX + 1])
{
    LOCK(gate);

    before[0] = '\0';
    return gate_mode(gate) == GATE_KERNEL && is_first(gate, ifindex, true, before) &&
           is_first(gate, ifindex, false, before);
}

bool gate_needs_polling(const struct gate *gate)
{
    return gate->tcx;
}

void gate_poll(int ifindex, uint32_t first[2])
{
    struct tcx_list list;

    for (int in = 0; in < 2; in++)
        first[in] = tcx_look(ifindex, in, &list) == 0 && list.count > 0 ? list.ids[0] : 0;
}

bool gate_owns(const struct gate *gate, const uint32_t programs[2])
{
    return is_own(gate, programs[OUT]) && is_own(gate, programs[IN]);
}

static struct hf_error *detach(struct gate *gate, int ifindex)
{
    struct tcx_list list;
    int result;

    for (int in = 0; in < 2; in++)
        if (tcx_look(ifindex, in, &list) == 0)
            remove_others(ifindex, in, &list);
    result = leave_clsact(gate, ifindex);
    return result == 0 ? NULL : hf_error_errno(result, "cannot detach the gate from interface %d", ifindex);
}

struct hf_error *gate_detach(struct gate *gate, int ifindex)
{
    LOCK(gate);

    if (gate_mode(gate) == GATE_USER_SPACE)
        return NULL;
    named_remove(gate, ifindex);
    if (!gate->keeps_covering)
        return detach(gate, ifindex);
    set_uplink(gate, ifindex, true);
    return NULL;
}

void gate_forget(struct gate *gate, int ifindex)
{
    const uint32_t key = (uint32_t)ifindex;
    LOCK(gate);

    if (gate_mode(gate) == GATE_USER_SPACE)
        return;
    named_remove(gate, ifindex);
    set_uplink(gate, ifindex, false);
    bpf_map_delete_elem(bpf_map__fd(gate->hooks), &key);
    bpf_map_delete_elem(gate_map_fd(gate, "zones"), &key);
}

bool gate_supports(unsigned link_type)
{
    bool known;

    has_ethernet_header(link_type, &known);
    return known;
}

struct hf_error *gate_cover(struct gate *gate, int ifindex, unsigned link_type)
{
    char before[GATE_NAME_MAX + 1];
    LOCK(gate);

    if (named_find(gate, ifindex) < gate->named_count)
        return NULL;
    set_uplink(gate, ifindex, true);
    if (is_first(gate, ifindex, true, before) && is_first(gate, ifindex, false, before))
        return NULL;
    return attach(gate, ifindex, link_type);
}

void gate_uncover(struct gate *gate, int ifindex)
{
    LOCK(gate);

    if (named_find(gate, ifindex) < gate->named_count)
        return;
    hf_error_free(detach(gate, ifindex));
    set_uplink(gate, ifindex, false);
}

void gate_keep_covering(struct gate *gate, bool on)
{
    gate->keeps_covering = on;
}

struct hf_error *gate_detach_all(struct gate *gate)
{
    struct if_nameindex *all = if_nameindex();
    struct hf_error *error = NULL;

    if (all == NULL)
        return hf_error_errno(errno, "cannot list the network interfaces");
    for (const struct if_nameindex *one = all; one->if_index != 0 && error == NULL; one++)
        error = gate_detach(gate, (int)one->if_index);
    if_freenameindex(all);
    return error;
}
