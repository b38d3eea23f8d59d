/* routeprobe.c - measures the outage and the overlap of a routed address; a test tool of the lab.
 *
 *     lab-routeprobe ADDRESS SECONDS SOURCE NODE-SOURCE...
 *     lab-routeprobe --echo ADDRESS
 *
 * The first form runs on a router of tests/lab/routed, and sends probes to ADDRESS every millisecond.  The
 * probe from SOURCE follows the router's BGP route, and measures what clients see.  It is a UDP datagram that
 * the second form answers on the nodes, so a node whose processes are stopped does not serve it.  A routing
 * rule sends the probe from each NODE-SOURCE to one node.  That probe is a ping, and shows whose kernel
 * answers.
 *
 * The program ends after SECONDS, or at SIGTERM.  After SIGUSR1 it ends when the owner has changed and the
 * route has worked for STEADY_PROBES probes since.  After SIGUSR2 it ends when the route has worked for that
 * many more probes.  It prints each change of the owner, and then the same summary as lab-arpprobe:
 *
 *     probes N answered N doubly N changes N overlap-ms N longest-gap-ms N longest-pause-ms N
 *
 * Two nodes overlap if one of them answers two consecutive probes, and the other answers a probe that was
 * sent between those.  A gap is the time between two answered probes from SOURCE.  A pause is the time
 * between any two such probes, which is long if this process had no processor. */
#include <errno.h>
#include <netdb.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "tests/lab/tool.h"

enum { SOURCES_MAX = 16, STEADY_PROBES = 200, PERIOD_NS = 1000000, SECONDS_MAX = 7200 };

enum { LATE_PROBES = 100 /* an answer to an older routed probe does not count */ };

#define ECHO_PORT "7"

struct echo {
    struct icmphdr header; /* ICMPv6 has the same layout */
    uint32_t round;
};

struct round {
    int64_t sent_at;
    uint16_t answers; /* one bit for each source; bit 0 is the routed probe */
};

struct prober {
    struct addrinfo *target;
    int sockets[SOURCES_MAX];
    int source_count;
    struct round *rounds;
    uint32_t count;
    int64_t began;
    uint16_t owner; /* the bit of the last node that answered alone */
    uint32_t changes, steady;
};

static struct addrinfo *parse_address(const char *text, const char *port)
{
    struct addrinfo *found;

    if (getaddrinfo(text, port, &(struct addrinfo){.ai_flags = AI_NUMERICHOST}, &found) != 0) {
        errno = EINVAL;
        tool_fail(text);
    }
    return found;
}

static int open_source(const char *text, bool pings)
{
    struct addrinfo *source = parse_address(text, NULL);
    int icmp = source->ai_family == AF_INET ? IPPROTO_ICMP : IPPROTO_ICMPV6;
    int fd = socket(source->ai_family, SOCK_DGRAM | SOCK_NONBLOCK, pings ? icmp : IPPROTO_UDP);

    if (fd < 0 || bind(fd, source->ai_addr, source->ai_addrlen) != 0)
        tool_fail(text);
    freeaddrinfo(source);
    return fd;
}

/* Runs until the machine is switched off. */
static int answer_probes(const char *text)
{
    struct addrinfo *own = parse_address(text, ECHO_PORT);
    int fd = socket(own->ai_family, SOCK_DGRAM, 0), on = 1;
    struct sockaddr_storage sender;
    socklen_t length = sizeof(sender);
    struct echo echo;

    if (setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on)) != 0 ||
        bind(fd, own->ai_addr, own->ai_addrlen) != 0)
        tool_fail(text);
    freeaddrinfo(own);
    while (recvfrom(fd, &echo, sizeof(echo), 0, (struct sockaddr *)&sender, &length) >= 0)
        sendto(fd, &echo, sizeof(echo), 0, (struct sockaddr *)&sender, length);
    tool_fail("recvfrom");
}

/* A probe that cannot be sent, because there is no route, counts as unanswered. */
static void send_round(struct prober *prober)
{
    const struct addrinfo *target = prober->target;
    const struct echo echo = {.header.type = target->ai_family == AF_INET ? ICMP_ECHO : ICMP6_ECHO_REQUEST,
                              .round = prober->count};

    prober->rounds[prober->count++].sent_at = tool_now_ns();
    for (int i = 0; i < prober->source_count; i++)
        sendto(prober->sockets[i], &echo, sizeof(echo), 0, target->ai_addr, target->ai_addrlen);
}

static void receive_answers(struct prober *prober)
{
    struct echo echo;

    for (int i = 0; i < prober->source_count; i++)
        while (recv(prober->sockets[i], &echo, sizeof(echo), 0) == sizeof(echo) && echo.round < prober->count)
            if (i > 0 || prober->count - echo.round <= LATE_PROBES)
                prober->rounds[echo.round].answers |= 1U << i;
}

static void follow_owner(struct prober *prober, const struct round *round)
{
    uint16_t nodes = round->answers & ~1U;

    prober->steady = round->answers & 1 ? prober->steady + 1 : 0;
    if (__builtin_popcount(nodes) != 1 || nodes == prober->owner)
        return;
    printf("%.1f ms: n%d answers\n", (double)(round->sent_at - prober->began) / 1e6, __builtin_ctz(nodes));
    prober->changes += prober->owner != 0;
    prober->owner = nodes;
    prober->steady = 0;
}

/* Within a round, the nodes are probed in order. */
static bool overlap_between(const struct round *first, const struct round *second)
{
    for (unsigned bit = 2; bit <= UINT16_MAX; bit <<= 1) {
        unsigned later = ~(2 * bit - 1), earlier = bit - 2;

        if ((first->answers & second->answers & bit) &&
            ((first->answers & later) || (second->answers & earlier)))
            return true;
    }
    return false;
}

static int64_t longer(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static void print_summary(const struct prober *prober)
{
    int64_t answered_at = prober->began, gap = 0, pause = 0, overlap = 0, overlapping = 0;
    uint32_t answered = prober->rounds[0].answers & 1, doubly = 0;

    for (const struct round *round = prober->rounds + 1; round < prober->rounds + prober->count; round++) {
        int64_t step = round->sent_at - round[-1].sent_at;

        overlapping = overlap_between(round - 1, round) ? overlapping + step : 0;
        doubly += overlapping > 0;
        overlap = longer(overlap, overlapping);
        pause = longer(pause, step);
        gap = longer(gap, round->sent_at - answered_at);
        answered += round->answers & 1;
        answered_at = round->answers & 1 ? round->sent_at : answered_at;
    }
    printf("probes %u answered %u doubly %u changes %u overlap-ms %lld longest-gap-ms %.1f longest-pause-ms "
           "%.1f\n",
           prober->count, answered, doubly, prober->changes, (long long)(overlap + 999999) / 1000000,
           (double)gap / 1e6, (double)pause / 1e6);
}

static bool is_finished(struct prober *prober, int *noted)
{
    if (tool_signal() == SIGUSR2 && *noted != SIGUSR2)
        prober->steady = 0;
    *noted = tool_signal();
    if (*noted == SIGTERM)
        return true;
    return prober->steady >= STEADY_PROBES &&
           (*noted == SIGUSR2 || (*noted == SIGUSR1 && prober->changes > 0));
}

int main(int argc, char **argv)
{
    struct prober prober = {.source_count = argc - 3};
    long seconds = argc > 2 ? strtol(argv[2], NULL, 10) : 0;
    int noted = 0;

    if (argc == 3 && strcmp(argv[1], "--echo") == 0)
        return answer_probes(argv[2]);
    if (argc < 5 || prober.source_count > SOURCES_MAX || seconds < 1 || seconds > SECONDS_MAX) {
        fputs("usage: lab-routeprobe ADDRESS SECONDS SOURCE NODE-SOURCE...\n", stderr);
        return 2;
    }
    prober.target = parse_address(argv[1], ECHO_PORT);
    for (int i = 0; i < prober.source_count; i++)
        prober.sockets[i] = open_source(argv[3 + i], i > 0);
    prober.rounds = calloc((size_t)seconds * 1000, sizeof(*prober.rounds));
    if (prober.rounds == NULL)
        tool_fail("calloc");
    tool_note_signal(SIGTERM);
    tool_note_signal(SIGUSR1);
    tool_note_signal(SIGUSR2);
    prober.began = tool_begin();
    while (prober.count < seconds * 1000 && tool_now_ns() - prober.began < seconds * 1000 * PERIOD_NS &&
           !is_finished(&prober, &noted)) {
        int64_t due = tool_now_ns() + PERIOD_NS;

        send_round(&prober);
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME,
                        &(struct timespec){due / 1000000000, due % 1000000000}, NULL);
        receive_answers(&prober);
        if (prober.count > LATE_PROBES)
            follow_owner(&prober, &prober.rounds[prober.count - LATE_PROBES - 1]);
    }
    print_summary(&prober);
    free(prober.rounds);
    freeaddrinfo(prober.target);
    return 0;
}
