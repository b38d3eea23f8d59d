/* gate_clsact.c - see gate_clsact.h.
 *
 * Among BPF filters of equal priority, the kernel runs the newest first.  The gate therefore alternates
 * between two handles: to regain first place, it attaches under the free handle and then removes the old
 * one. */
#include "daemon/guardd/gate_clsact.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { HANDLES = 2 };
static const uint32_t handles[HANDLES] = {0x4846, 0x4847};

/* libbpf refuses these structures unless their padding is zero, which neither an initializer nor a copy
 * guarantees. */
static void init_hook(struct bpf_tc_hook *hook, int ifindex, enum bpf_tc_attach_point point)
{
    memset(hook, 0, sizeof(*hook));
    hook->sz = sizeof(*hook);
    hook->ifindex = ifindex;
    hook->attach_point = point;
}

struct filter {
    struct bpf_tc_hook hook;
    struct bpf_tc_opts options;
};

static void init_filter(struct filter *filter, int ifindex, bool in, uint32_t handle)
{
    memset(filter, 0, sizeof(*filter));
    init_hook(&filter->hook, ifindex, in ? BPF_TC_INGRESS : BPF_TC_EGRESS);
    filter->options.sz = sizeof(filter->options);
    filter->options.handle = handle;
    filter->options.priority = CLSACT_PRIORITY;
}

/* --- queries --- */

struct filters {
    unsigned count;
    uint32_t first; /* handle of the first filter; 0 if its priority is not the gate's */
};

/* Processes part of a netlink reply.  Returns false at the end of the reply. */
static bool take_filters(const char *bytes, size_t length, struct filters *filters)
{
    for (const struct nlmsghdr *message = (const void *)bytes; NLMSG_OK(message, length);
         message = NLMSG_NEXT(message, length)) {
        const struct tcmsg *filter = NLMSG_DATA(message);

        if (message->nlmsg_type == NLMSG_DONE)
            return false;
        if (message->nlmsg_type == NLMSG_ERROR) {
            filters->count++; /* unknown, so assume that there is a filter */
            return false;
        }
        if (message->nlmsg_type != RTM_NEWTFILTER || filter->tcm_handle == 0)
            continue;
        if (filters->count++ == 0 && filter->tcm_info >> 16 == CLSACT_PRIORITY)
            filters->first = filter->tcm_handle;
    }
    return true;
}

static struct filters list_filters(int ifindex, bool in)
{
    struct {
        struct nlmsghdr header;
        struct tcmsg tc;
    } request = {
        .header = {.nlmsg_len = sizeof(request),
                   .nlmsg_type = RTM_GETTFILTER,
                   .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
        .tc = {.tcm_family = AF_UNSPEC,
               .tcm_ifindex = ifindex,
               .tcm_parent = TC_H_MAKE(TC_H_CLSACT, in ? TC_H_MIN_INGRESS : TC_H_MIN_EGRESS)},
    };
    const struct timeval limit = {.tv_sec = 1};
    char answer[16384] __attribute__((aligned(8)));
    struct filters filters = {0};
    bool more = true;
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);

    if (fd < 0)
        return (struct filters){.count = 1};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
    if (send(fd, &request, sizeof(request), 0) != (ssize_t)sizeof(request)) {
        filters.count++;
        more = false;
    }
    while (more) {
        ssize_t length = recv(fd, answer, sizeof(answer), 0);

        if (length <= 0)
            filters.count++;
        more = length > 0 && take_filters(answer, (size_t)length, &filters);
    }
    close(fd);
    return filters;
}

/* The program that one of our handles has; 0 for none. */
static uint32_t find_program(int ifindex, bool in, uint32_t handle)
{
    struct filter filter;

    init_filter(&filter, ifindex, in, handle);
    return bpf_tc_query(&filter.hook, &filter.options) == 0 ? filter.options.prog_id : 0;
}

uint32_t clsact_look(int ifindex, bool in, bool *behind)
{
    uint32_t first = list_filters(ifindex, in).first, program = 0;

    *behind = true;
    for (int i = 0; i < HANDLES && *behind; i++) {
        uint32_t found = find_program(ifindex, in, handles[i]);

        program = found != 0 ? found : program;
        *behind = found == 0 || handles[i] != first;
    }
    return program;
}

/* --- attaching and detaching --- */

int clsact_make(int ifindex)
{
    struct bpf_tc_hook hook;

    init_hook(&hook, ifindex, BPF_TC_INGRESS | BPF_TC_EGRESS);
    return -bpf_tc_hook_create(&hook);
}

void clsact_drop(int ifindex)
{
    struct bpf_tc_hook hook;

    init_hook(&hook, ifindex, BPF_TC_INGRESS | BPF_TC_EGRESS);
    if (list_filters(ifindex, true).count == 0 && list_filters(ifindex, false).count == 0)
        bpf_tc_hook_destroy(&hook);
}

static int remove_handle(int ifindex, bool in, uint32_t handle)
{
    struct filter filter;
    int result;

    init_filter(&filter, ifindex, in, handle);
    result = -bpf_tc_detach(&filter.hook, &filter.options);
    /* No such filter, qdisc or interface: nothing to take away. */
    return result == ENOENT || result == EINVAL || result == ENODEV ? 0 : result;
}

int clsact_put_first(int ifindex, bool in, int program)
{
    int free = find_program(ifindex, in, handles[0]) == 0 ? 0 : 1;
    struct filter filter;
    int result;

    init_filter(&filter, ifindex, in, handles[free]);
    filter.options.prog_fd = program;
    filter.options.flags = BPF_TC_F_REPLACE; /* both are there if a guard was killed between the two steps */
    result = -bpf_tc_attach(&filter.hook, &filter.options);
    return result != 0 ? result : remove_handle(ifindex, in, handles[1 - free]);
}

int clsact_remove(int ifindex, bool in)
{
    int first = remove_handle(ifindex, in, handles[0]), second = remove_handle(ifindex, in, handles[1]);

    return first != 0 ? first : second;
}
