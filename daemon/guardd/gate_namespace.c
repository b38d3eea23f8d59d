/* gate_namespace.c - see gate_namespace.h.  The C library's headers and libbpf may be older than the kernel,
 * so the request that creates a link is spelled out here. */
#include "daemon/guardd/gate_namespace.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/alloc.h"

static const unsigned char socket_bytes[] __attribute__((aligned(8))) = {
#include "daemon/guardd/gate_socket_bpf.inc"
};

static const unsigned char netfilter_bytes[] __attribute__((aligned(8))) = {
#include "daemon/guardd/gate_netfilter_bpf.inc"
};

enum { PROGRAM_NETFILTER = 32, ATTACH_NETFILTER = 45 };
enum { NETFILTER_IPV4 = 2, NETFILTER_IPV6 = 10, PRE_ROUTING = 0, POST_ROUTING = 4 };
/* The gate sees a packet before connection tracking and destination NAT, and after source NAT. */
enum { PRIORITY_IN = -500, PRIORITY_OUT = 500, PRIORITIES = 16 };

static const struct object {
    const unsigned char *bytes;
    size_t size;
    int program_type, attach_type;
} objects[] = {
    [GATE_HOOK_SOCKET] = {socket_bytes, sizeof(socket_bytes), BPF_PROG_TYPE_SK_LOOKUP, BPF_SK_LOOKUP},
    [GATE_HOOK_NETFILTER] = {netfilter_bytes, sizeof(netfilter_bytes), PROGRAM_NETFILTER, ATTACH_NETFILTER},
};

static const struct link {
    const char *pin, *program;
    enum gate_namespace_hook hook;
    uint32_t family, netfilter_hook;
    int32_t priority;
} links[] = {
    {"socket-link", "hf_gate_socket", GATE_HOOK_SOCKET, 0, 0, 0},
    {"ipv4-in-link", "hf_gate_nf_in", GATE_HOOK_NETFILTER, NETFILTER_IPV4, PRE_ROUTING, PRIORITY_IN},
    {"ipv4-out-link", "hf_gate_nf_out", GATE_HOOK_NETFILTER, NETFILTER_IPV4, POST_ROUTING, PRIORITY_OUT},
    {"ipv6-in-link", "hf_gate_nf_in", GATE_HOOK_NETFILTER, NETFILTER_IPV6, PRE_ROUTING, PRIORITY_IN},
    {"ipv6-out-link", "hf_gate_nf_out", GATE_HOOK_NETFILTER, NETFILTER_IPV6, POST_ROUTING, PRIORITY_OUT},
};

/* The start of union bpf_attr for BPF_LINK_CREATE. */
struct link_request {
    uint32_t program, target, type, flags;
    uint32_t family, netfilter_hook;
    int32_t priority;
    uint32_t netfilter_flags;
};

/* --- loading --- */

/* libbpf reads the kernel's type information, which has several megabytes.  The guard's heap is locked and
 * never shrinks, so those blocks must be mapped apart from it. */
static int load_object(struct bpf_object *object)
{
    enum { MAPPED_BLOCKS = 16 };
    int result;

    mallopt(M_MMAP_MAX, MAPPED_BLOCKS);
    result = -bpf_object__load(object);
    mallopt(M_MMAP_MAX, 0);
    return result;
}

/* Returns 0 or errno. */
static int load(const struct gate *gate, enum gate_namespace_hook hook, struct bpf_object *object)
{
    static const char *const maps[] = {"vips", "ports"};
    int result = 0;

    for (const struct link *link = links; link < links + HF_ARRAY_LENGTH(links); link++) {
        struct bpf_program *program = bpf_object__find_program_by_name(object, link->program);

        if (link->hook != hook)
            continue;
        bpf_program__set_type(program, (enum bpf_prog_type)objects[hook].program_type);
        bpf_program__set_expected_attach_type(program, (enum bpf_attach_type)objects[hook].attach_type);
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(maps) && result == 0; i++)
        result =
            -bpf_map__reuse_fd(bpf_object__find_map_by_name(object, maps[i]), gate_map_fd(gate, maps[i]));
    return result != 0 ? result : load_object(object);
}

/* --- links --- */

/* Returns a descriptor, or -errno.  Two BPF programs cannot have the same priority at a netfilter hook, and
 * the previous guard's program is still there. */
static int create_link(const struct link *link, int program)
{
    int netns = link->hook == GATE_HOOK_SOCKET ? open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC) : 0;
    struct link_request request = {.program = (uint32_t)program,
                                   .target = (uint32_t)netns,
                                   .type = (uint32_t)objects[link->hook].attach_type,
                                   .family = link->family,
                                   .netfilter_hook = link->netfilter_hook,
                                   .priority = link->priority};
    int fd = -EBUSY;

    if (netns < 0)
        return -errno;
    for (int i = 0; i < PRIORITIES && fd == -EBUSY; i++, request.priority++) {
        fd = (int)syscall(__NR_bpf, BPF_LINK_CREATE, &request, sizeof(request));
        fd = fd < 0 ? -errno : fd;
    }
    if (link->hook == GATE_HOOK_SOCKET)
        close(netns);
    return fd;
}

static char *pin_path(const struct gate *gate, const struct link *link, const char *suffix)
{
    return hf_asprintf("%s/%s%s", gate_pins(gate), link->pin, suffix);
}

/* The rename releases the previous link only after the new one is in effect.  Returns 0 or errno. */
static int replace_link(const struct gate *gate, const struct link *link, int program)
{
    HF_CLEANUP(hf_freep) char *path = pin_path(gate, link, "");
    HF_CLEANUP(hf_freep) char *next = pin_path(gate, link, "-new");
    int fd = create_link(link, program), result;

    if (fd < 0)
        return -fd;
    unlink(next);
    result = bpf_obj_pin(fd, next) == 0 && rename(next, path) == 0 ? 0 : errno;
    close(fd);
    return result;
}

struct hf_error *gate_namespace_attach(const struct gate *gate, enum gate_namespace_hook hook)
{
    struct bpf_object *object = bpf_object__open_mem(objects[hook].bytes, objects[hook].size, NULL);
    int result = object == NULL ? errno : load(gate, hook, object);

    for (const struct link *link = links; link < links + HF_ARRAY_LENGTH(links) && result == 0; link++)
        if (link->hook == hook)
            result = replace_link(gate, link,
                                  bpf_program__fd(bpf_object__find_program_by_name(object, link->program)));
    bpf_object__close(object);
    if (result == 0)
        return NULL;
    return hf_error_errno(result, "cannot attach the gate to %s",
                          hook == GATE_HOOK_SOCKET ? "the lookup of sockets" : "netfilter");
}

void gate_namespace_detach(const struct gate *gate, enum gate_namespace_hook hook)
{
    for (const struct link *link = links; link < links + HF_ARRAY_LENGTH(links); link++) {
        HF_CLEANUP(hf_freep) char *path = pin_path(gate, link, "");
        HF_CLEANUP(hf_freep) char *next = pin_path(gate, link, "-new");

        if (link->hook != hook)
            continue;
        unlink(next);
        unlink(path);
    }
}

bool gate_namespace_is_used(const struct gate *gate)
{
    HF_CLEANUP(hf_freep) char *path = pin_path(gate, &links[0], "");

    return access(path, F_OK) == 0;
}
