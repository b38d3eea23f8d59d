/* drill_observer.c - see drill_observer.h. */
#include "daemon/guardd/drill_observer.h"

#include <errno.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sched.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/guardd/probe.h"
#include "lib/clock.h"
#include "proto/guard/address.h"

enum { READS_AT_ONCE = 256 };

/* The kernel's timestamp does not depend on when this process is scheduled. */
static int64_t drill_arrival_us(struct msghdr *message)
{
    const struct cmsghdr *control = CMSG_FIRSTHDR(message);
    struct timeval time;

    if (control == NULL || control->cmsg_level != SOL_SOCKET || control->cmsg_type != SCM_TIMESTAMP)
        return hf_realtime_ns() / 1000;
    memcpy(&time, CMSG_DATA(control), sizeof(time));
    return (int64_t)time.tv_sec * 1000000 + time.tv_usec;
}

/* Returns false if no frame is waiting. */
static bool drill_receive(int fd, const struct gate_address *address, struct drill_meter *meter)
{
    uint8_t frame[PROBE_ANSWER_MAX], mac[6];
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct timeval))];
    struct sockaddr_ll from;
    struct iovec vector = {.iov_base = frame, .iov_len = sizeof(frame)};
    struct msghdr message = {.msg_name = &from,
                             .msg_namelen = sizeof(from),
                             .msg_iov = &vector,
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof(control)};
    ssize_t length = recvmsg(fd, &message, MSG_DONTWAIT);
    struct gate_address claimed;

    if (length > 0 && probe_claim(frame, (size_t)length, &claimed, mac) &&
        guard_address_equal(&claimed, address))
        drill_meter_answered(meter, mac, from.sll_pkttype == PACKET_OUTGOING, drill_arrival_us(&message));
    return length >= 0;
}

static struct hf_error *drill_probe(int fd, const char *interface, const struct gate_address *address,
                                    int64_t limit_ms, struct drill_meter *meter)
{
    const int on = 1, off = 0;
    int64_t end = hf_monotonic_ms() + limit_ms;
    struct sockaddr_ll self = {0};
    socklen_t size = sizeof(self);
    uint8_t frame[PROBE_ANSWER_MAX];
    size_t length;

    if (getsockname(fd, (struct sockaddr *)&self, &size) != 0 || self.sll_hatype != ARPHRD_ETHER)
        return hf_error_new(HF_REFUSED, "%s is not an Ethernet interface", interface);
    setsockopt(fd, SOL_PACKET, PROBE_IGNORE_OUTGOING, &off, sizeof(off));
    setsockopt(fd, SOL_SOCKET, SO_TIMESTAMP, &on, sizeof(on));
    length = probe_question(address, self.sll_addr, frame);
    while (!drill_meter_is_complete(meter) && hf_monotonic_ms() < end) {
        if (send(fd, frame, length, MSG_DONTWAIT) >= 0)
            drill_meter_probed(meter, hf_realtime_ns() / 1000);
        hf_sleep_ms(1);
        for (int i = 0; i < READS_AT_ONCE && drill_receive(fd, address, meter); i++)
            continue;
    }
    return NULL;
}

struct hf_error *drill_observe(const char *interface, const struct gate_address *address, int64_t limit_ms,
                               struct drill_meter *meter)
{
    int ifindex = (int)if_nametoindex(interface);
    int fd = ifindex == 0 ? -1 : probe_open_socket(ifindex);
    struct hf_error *error;

    if (fd < 0)
        return hf_error_errno(errno, "cannot send probes on %s", interface);
    /* The lowest real-time priority keeps the probes regular. Without it, only the resolution suffers. */
    sched_setscheduler(0, SCHED_RR, &(struct sched_param){.sched_priority = 1});
    error = drill_probe(fd, interface, address, limit_ms, meter);
    close(fd);
    return error;
}
