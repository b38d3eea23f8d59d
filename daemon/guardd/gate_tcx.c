/* gate_tcx.c - see gate_tcx.h.  The C library's headers and libbpf may be older than the kernel, so that the
 * three requests are spelled out here. */
#include "daemon/guardd/gate_tcx.h"

#include <errno.h>
#include <linux/bpf.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { ATTACH_TCX_INGRESS = 46, ATTACH_TCX_EGRESS = 47 }; /* of enum bpf_attach_type */
enum { FLAG_BEFORE = 1 << 3 };                            /* BPF_F_BEFORE */

/* The start of union bpf_attr for BPF_PROG_ATTACH and BPF_PROG_DETACH. */
struct attach_request {
    uint32_t ifindex;
    uint32_t program;
    uint32_t type;
    uint32_t flags;
    uint32_t replace;
    uint32_t relative;
    uint64_t revision;
};

/* The start of union bpf_attr for BPF_PROG_QUERY. */
struct query_request {
    uint32_t ifindex;
    uint32_t type;
    uint32_t flags;
    uint32_t attach_flags;
    uint64_t ids;
    uint32_t count;
    uint32_t unused;
    uint64_t others[3];
    uint64_t revision;
};

static int ask(enum bpf_cmd command, void *request, size_t size)
{
    return syscall(__NR_bpf, command, request, size) < 0 ? errno : 0;
}

static uint32_t type_of(bool in)
{
    return in ? ATTACH_TCX_INGRESS : ATTACH_TCX_EGRESS;
}

int tcx_look(int ifindex, bool in, struct tcx_list *list)
{
    struct query_request request = {.ifindex = (uint32_t)ifindex,
                                    .type = type_of(in),
                                    .ids = (uintptr_t)list->ids,
                                    .count = TCX_PROGRAMS_MAX};
    int result = ask(BPF_PROG_QUERY, &request, sizeof(request));

    list->count = result == 0 ? request.count : 0;
    return result == ENOENT ? 0 : result; /* no program was ever attached */
}

int tcx_put_first(int ifindex, bool in, int program)
{
    struct attach_request request = {.ifindex = (uint32_t)ifindex,
                                     .program = (uint32_t)program,
                                     .type = type_of(in),
                                     .flags = FLAG_BEFORE};

    return ask(BPF_PROG_ATTACH, &request, sizeof(request));
}

int tcx_remove(int ifindex, bool in, int program)
{
    struct attach_request request = {
        .ifindex = (uint32_t)ifindex, .program = (uint32_t)program, .type = type_of(in)};

    return ask(BPF_PROG_DETACH, &request, sizeof(request));
}
