/* arbiter.c - loads one lock server: 5,000 clusters of two nodes, a renewal every 250 ms each.
 *
 *     arbiter SERVER-PROGRAM [--clusters N] [--lease MS] [--seconds N] [--copies KIB] [--more N]
 *                            [--pin CPU] [--share PERCENT] [--restart MS]
 *
 * Starts the server on loopback with keys of its own, and plays all nodes with the real holder
 * (daemon/lease/) and the real connections (proto/lock/link.c) in this process: the first node of each
 * cluster owns its lock and renews it, the second waits for it and asks half as often.  Prints the server's CPU
 * and memory and how long renewals took; asserts nothing about time.  Exits with 1 if a lock is lost.
 * --copies: each cluster changes its configuration of so many KiB once a minute, and brings it to the server.
 * --more: afterwards so many more clusters connect all at once from a second process, and it measures again
 * for twice as long.
 * --restart: at the end the server is down for so long, and it measures until all clusters are back.
 * --pin: all threads of the server share this processor.
 * --share: the server runs only for this part of every 10 ms.  A node costs about as much as the server spends on
 * it, so a small machine can overload only a server that is slowed down.
 *
 * The file builds in the tree of version 0.2.0 as well, after changing the paths of the headers.  It then plays
 * nodes of that version.
 */
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "proto/lock/copy_frame.h"
#include "proto/lock/key.h"
#include "daemon/copy/remote.h"
#include "proto/lock/link.h"
#include "daemon/lease/lease.h"

#define MS INT64_C(1000000)

enum { AT_ONCE = 64 /* connections being made */, ATTEMPTS_PER_SCAN = 16, COPIERS = 32, RAMP_UP_S = 40 };

struct node {
    struct bench *bench;
    struct lease *lease;
    struct link *link;
    struct tls_client *tls;
    int64_t asked; /* when the request was sent whose answer is awaited, or 0 */
    int64_t deadline;
    int fd; /* watched */
    uint32_t events;
    bool owns, up, first;
};

/* Shared with the process that plays the additional clusters. */
struct newcomers {
    _Atomic unsigned started, up, owners, failures;
    _Atomic bool go;
};

struct bench {
    char dir[64];
    _Atomic pid_t server;
    int port;
    unsigned clusters, more;
    unsigned first_cluster; /* of this process */
    int pin;                /* or -1 */
    unsigned share;         /* percent */
    struct newcomers *newcomers;
    unsigned failures;      /* of attempts to connect */
    uint32_t lease_ms;
    struct node *nodes;
    int64_t *due; /* by node; the scan of this array is the benchmark's timer */
    int64_t own_delay; /* the longest time between two scans */
    unsigned scan_from;
    unsigned count, started, up, owners, lost;
    int epoll_fd;
    struct lease_updates updates;
    unsigned copy_kib; /* 0: none */
    _Atomic unsigned copied, refused, copiers; /* by the copiers */
    _Atomic int64_t slowest;                   /* ns */
    bool measuring;
    uint32_t *latencies; /* us */
    size_t latency_count, latency_capacity;
};

static int64_t now_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_BOOTTIME, &now);
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

static void die(struct hf_error *error)
{
    if (error == NULL)
        return;
    fprintf(stderr, "arbiter: %s\n", hf_error_text(error));
    exit(2);
}

static void watch(struct node *node)
{
    int fd = link_fd(node->link);
    struct epoll_event event = {.events = link_events(node->link), .data.ptr = node};

    node->bench->due[node - node->bench->nodes] =
        node->deadline < link_deadline(node->link) ? node->deadline : link_deadline(node->link);
    if (fd == node->fd && event.events == node->events)
        return;
    if (fd >= 0 &&
        epoll_ctl(node->bench->epoll_fd, fd == node->fd ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, fd, &event) != 0 &&
        errno == ENOENT)
        epoll_ctl(node->bench->epoll_fd, EPOLL_CTL_ADD, fd, &event);
    node->fd = fd;
    node->events = event.events;
}

static void step(struct node *node, struct lease_event event)
{
    struct bench *bench = node->bench;
    struct lease_updates updates = bench->updates;

    bench->updates = (struct lease_updates){0};
    event.now = now_ns();
    lease_step(node->lease, &event, &updates);
    for (size_t i = 0; i < updates.count; i++) {
        const struct lease_update *update = &updates.items[i];

        if (update->action == LEASE_SEND) {
            node->asked = node->asked == 0 ? event.now : node->asked;
            link_send(node->link, event.now, (uint8_t *)updates.bytes.data + update->offset, update->length);
        } else if (update->action == LEASE_OWNED) {
            node->owns = true;
            bench->owners++;
        } else if (update->action == LEASE_LOST) {
            node->owns = false;
            bench->owners--;
            bench->lost++;
        } else if (update->action == LEASE_RECONNECT) {
            bench->up -= node->up;
            node->up = false;
            link_reconnect(node->link, event.now);
        }
    }
    node->deadline = lease_deadline(node->lease);
    lease_updates_reset(&updates);
    lease_updates_free(&bench->updates);
    bench->updates = updates;
}

static void on_up(void *context)
{
    struct node *node = context;

    node->up = true;
    node->asked = 0;
    node->bench->up++;
    step(node, (struct lease_event){.type = LEASE_LINK_UP});
}

static void on_down(void *context, const char *why)
{
    struct node *node = context;

    if (node->up)
        node->bench->up--;
    node->up = false;
    step(node, (struct lease_event){.type = LEASE_LINK_DOWN});
}

static void on_frame(void *context, const uint8_t *bytes, size_t length)
{
    struct node *node = context;
    struct bench *bench = node->bench;

    if (bench->measuring && node->asked != 0) {
        hf_grow(&bench->latencies, &bench->latency_capacity, bench->latency_count + 1, sizeof(uint32_t));
        bench->latencies[bench->latency_count++] = (uint32_t)((now_ns() - node->asked) / 1000);
    }
    node->asked = 0;
    step(node, (struct lease_event){.type = LEASE_FRAME, .bytes = bytes, .length = length});
}

static void on_failed(void *context, const char *why)
{
    ((struct node *)context)->bench->failures++;
}

static const struct link_handler handler = {.up = on_up, .down = on_down, .failed = on_failed, .frame = on_frame};

static void add_node(struct bench *bench, unsigned index)
{
    struct node *node = &bench->nodes[index];
    char cluster[32], name[8], file[128], server[32];
    struct lease_config config = {
        .servers = 1, .lease_ms = bench->lease_ms, .seed = index, .now = now_ns(), .open_until = 1};
    struct tls_client_config tls = {.cluster = cluster, .node = name, .key_file = file};
    struct link_config link = {.server = server, .seed = index, .handler = &handler, .context = node};

    snprintf(cluster, sizeof(cluster), "c%u", bench->first_cluster + index / 2);
    snprintf(name, sizeof(name), "n%u", index % 2 + 1);
    snprintf(file, sizeof(file), "%s/keys/%s.key", bench->dir, cluster);
    /* One address has too few ports for both processes. */
    snprintf(server, sizeof(server), "127.0.0.%d:%d", bench->first_cluster == 0 ? 1 : 2, bench->port);
    memcpy(config.boot, &index, sizeof(index));
    node->bench = bench;
    node->fd = -1;
    node->first = index % 2 == 0;
    node->lease = lease_new(&config);
    node->deadline = INT64_MAX;
    die(tls_client_new(&tls, &node->tls));
    die(link_new(node->tls, &link, &node->link));
    step(node, (struct lease_event){.type = LEASE_WANT, .lock = "cluster", .rank = index % 2});
    bench->started++;
}

/* Real nodes have a processor each.  These share one, so their handshakes must not crowd out their renewals. */
static void serve_timers(struct bench *bench, int64_t now)
{
    unsigned attempts = 0, from = bench->scan_from;

    for (unsigned i = 0; i < bench->started; i++) {
        unsigned index = from + i < bench->started ? from + i : from + i - bench->started;
        struct node *node = &bench->nodes[index];

        if (bench->due[index] > now)
            continue;
        if (node->deadline <= now)
            step(node, (struct lease_event){.type = LEASE_TICK});
        if (link_deadline(node->link) <= now && attempts < ATTEMPTS_PER_SCAN) {
            attempts++;
            bench->scan_from = index;
            link_step(node->link, now, 0);
        }
        watch(node);
    }
}

static void run_until(struct bench *bench, int64_t until)
{
    struct epoll_event events[512];
    int64_t last_scan = 0;

    while (now_ns() < until) {
        int count = epoll_wait(bench->epoll_fd, events, 512, 1);
        int64_t now;

        for (int i = 0; i < count; i++) {
            struct node *node = events[i].data.ptr;

            link_step(node->link, now_ns(), events[i].events);
            watch(node);
        }
        now = now_ns();
        /* Answers come first, so that a server which has spoken does not seem silent. */
        if (now - last_scan < (count == 512 ? 50 : 4) * MS)
            continue;
        if (last_scan != 0 && now - last_scan > bench->own_delay)
            bench->own_delay = now - last_scan;
        last_scan = now;
        for (int i = 0; i < 8 && bench->started < bench->count && bench->started - bench->up < AT_ONCE; i++)
            add_node(bench, bench->started);
        serve_timers(bench, now);
    }
}

/* --- copies of configurations --- */

/* Waits for the answer to a message; false if none comes. */
static bool exchange(struct remote *remote, struct hf_buf *message)
{
    const char *answer;
    size_t length;
    bool sent = false;

    for (int64_t until = now_ns() + 5000 * MS; now_ns() < until;) {
        struct pollfd look = remote_poll(remote);

        if (remote_state(remote) == REMOTE_UP && !sent) {
            remote_send(remote, message->data, message->length);
            hf_buf_free(message);
            sent = true;
        }
        if (sent && remote_next(remote, &answer, &length))
            return length > 1 && (answer[1] == COPY_DONE || answer[1] == COPY_BLANK);
        if (poll(&look, 1, 100) > 0)
            remote_step(remote, look.revents);
    }
    return false;
}

/* As a node does while none is missing: what is there, all of it anew, and good-bye. */
static bool bring_copy(const struct bench *bench, unsigned cluster)
{
    struct remote *remote;
    struct hf_buf message = {0}, part = {0};
    char server[32], name[32], file[128];
    const struct tls_client_config tls = {.cluster = name, .node = "n1", .key_file = file};
    size_t begin;
    bool done;

    snprintf(server, sizeof(server), "127.0.0.1:%d", bench->port);
    snprintf(name, sizeof(name), "c%u", cluster);
    snprintf(file, sizeof(file), "%s/keys/%s.key", bench->dir, name);
    die(remote_new(&tls, server, NULL, &remote));
    remote_connect(remote);
    begin = copy_begin(&message, COPY_OPEN);
    hf_put_u64(&message, 1);
    copy_end(&message, begin);
    done = exchange(remote, &message);
    hf_buf_printf(&part, "%*u", (int)bench->copy_kib * 1024, cluster);
    begin = copy_begin(&message, COPY_WHOLE);
    hf_put_u64(&message, 1);
    hf_put_bytes(&message, part.data, part.length);
    copy_end(&message, begin);
    done = done && exchange(remote, &message);
    remote_free(remote);
    hf_buf_free(&message);
    hf_buf_free(&part);
    return done;
}

static void *copy(void *context)
{
    struct bench *bench = context;
    unsigned first = bench->copiers++;
    int64_t each = 60000 * MS / bench->clusters, due = now_ns() + first * each;

    for (unsigned cluster = first;; cluster += COPIERS, due += COPIERS * each) {
        int64_t left = due - now_ns(), began;

        if (left > 0)
            usleep((useconds_t)(left / 1000));
        began = now_ns();
        if (bring_copy(bench, cluster % bench->clusters))
            bench->copied++;
        else
            bench->refused++;
        if (now_ns() - began > bench->slowest)
            bench->slowest = now_ns() - began;
    }
    return NULL;
}

static long disk_bytes;

static int add_size(const char *path, const struct stat *info, int type, struct FTW *ftw)
{
    disk_bytes += info->st_blocks * 512L;
    return 0;
}

static void say_copies(const struct bench *bench, unsigned copied, double wall)
{
    char path[128];

    snprintf(path, sizeof(path), "%s/state", bench->dir);
    disk_bytes = 0;
    nftw(path, add_size, 8, FTW_PHYS);
    printf("copies of %u KiB: %.0f a minute, %u refused, the slowest took %.0f ms; %.0f MB of disk\n",
           bench->copy_kib, copied / wall * 60, bench->refused, (double)bench->slowest / 1e6,
           (double)disk_bytes / 1e6);
}

/* --- the server --- */

static int free_port(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1;

    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    if (bind(fd, (struct sockaddr *)&address, length) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &length) != 0)
        die(hf_error_errno(errno, "cannot find a port"));
    close(fd);
    return ntohs(address.sin_port);
}

/* lock_key_new() would wait for the disk thousands of times. */
static void write_key(const char *path, const char *cluster, unsigned number)
{
    int fd = open(path, O_WRONLY | O_CREAT, 0600);

    if (fd < 0 || dprintf(fd, "cluster %s\nkey %016" PRIx64 "%048x\n", cluster, now_ns(), number) < 0)
        die(hf_error_errno(errno, "cannot write %s", path));
    close(fd);
}

static void pin_server(const struct bench *bench)
{
    cpu_set_t set;

    if (bench->pin < 0)
        return;
    CPU_ZERO(&set);
    CPU_SET(bench->pin, &set);
    if (sched_setaffinity(0, sizeof(set), &set) != 0)
        die(hf_error_errno(errno, "cannot give the server processor %d", bench->pin));
}

static void *throttle(void *context)
{
    const struct bench *bench = context;

    for (;;) {
        kill(bench->server, SIGSTOP);
        usleep((100 - bench->share) * 100);
        kill(bench->server, SIGCONT);
        usleep(bench->share * 100);
    }
    return NULL;
}

/* Prints the lines of the server's status that are about its load. */
static void say_status(const struct bench *bench)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    FILE *status = fdopen(fd, "r");
    char line[256];

    snprintf(address.sun_path, sizeof(address.sun_path), "%s/status", bench->dir);
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0 || dprintf(fd, "status text\n") < 0)
        die(hf_error_errno(errno, "cannot ask the server for its status"));
    while (fgets(line, sizeof(line), status) != NULL && strncmp(line, "cluster ", strlen("cluster ")) != 0)
        if (strncmp(line, "load:", 5) == 0 || strncmp(line, "OVERLOADED:", 11) == 0 || strncmp(line, "refused:", 8) == 0)
            printf("status: %s", line);
    fclose(status);
}

static void launch_server(struct bench *bench, const char *program)
{
    char path[128];
    pid_t pid;

    snprintf(path, sizeof(path), "%s/conf", bench->dir);
    pid = fork();
    if (pid < 0)
        die(hf_error_errno(errno, "cannot start the server"));
    if (pid > 0) {
        bench->server = pid;
        return;
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    pin_server(bench);
    execl(program, program, "-c", path, "-f", (char *)NULL);
    _exit(127);
}

static void start_server(struct bench *bench, const char *program)
{
    char path[128];
    FILE *file;

    snprintf(path, sizeof(path), "%s/keys", bench->dir);
    mkdir(path, 0700);
    for (unsigned i = 0; i < bench->clusters + bench->more; i++) {
        char cluster[32];

        snprintf(cluster, sizeof(cluster), "c%u", i);
        snprintf(path, sizeof(path), "%s/keys/%s.key", bench->dir, cluster);
        write_key(path, cluster, i);
    }
    bench->port = free_port();
    snprintf(path, sizeof(path), "%s/conf", bench->dir);
    file = fopen(path, "w");
    fprintf(file,
            "[server]\nlisten = 127.0.0.1:%d\nlisten = 127.0.0.2:%d\n"
            "state = %s/state\nkeys = %s/keys\nstatus-socket = %s/status\n"
            "connections = 20000\nconnections-per-address = 20000\nmax-hold = %ums\n",
            bench->port, bench->port, bench->dir, bench->dir, bench->dir, bench->lease_ms);
    fclose(file);
    launch_server(bench, program);
    usleep(1500000); /* it reads its keys, and the longest hold passes */
}

static double server_cpu(const struct bench *bench)
{
    char path[64], text[1024] = {0};
    unsigned long user = 0, system = 0;
    FILE *file;

    snprintf(path, sizeof(path), "/proc/%d/stat", (int)bench->server);
    file = fopen(path, "r");
    if (file == NULL || fgets(text, sizeof(text), file) == NULL)
        die(hf_error_new(HF_FAILED, "the server is gone"));
    fclose(file);
    sscanf(strrchr(text, ')') + 2, "%*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu", &user, &system);
    return (double)(user + system) / (double)sysconf(_SC_CLK_TCK);
}

static unsigned long server_kb(const struct bench *bench, const char *what)
{
    char path[64], line[256];
    unsigned long value = 0;
    FILE *file;

    snprintf(path, sizeof(path), "/proc/%d/%s", (int)bench->server,
             strcmp(what, "Pss:") == 0 ? "smaps_rollup" : "status");
    file = fopen(path, "r");
    while (file != NULL && fgets(line, sizeof(line), file) != NULL)
        if (strncmp(line, what, strlen(what)) == 0)
            value = strtoul(line + strlen(what), NULL, 10);
    if (file != NULL)
        fclose(file);
    return value;
}

static int by_size(const void *a, const void *b)
{
    uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

    return x < y ? -1 : x > y;
}

static double percentile(const struct bench *bench, double share)
{
    if (bench->latency_count == 0)
        return 0;
    return bench->latencies[(size_t)((double)(bench->latency_count - 1) * share)] / 1000.0;
}

/* --- the measurements --- */

static void prepare_nodes(struct bench *bench, unsigned clusters)
{
    bench->count = clusters * 2;
    bench->nodes = hf_calloc(bench->count, sizeof(*bench->nodes));
    bench->due = hf_calloc(bench->count, sizeof(*bench->due));
    bench->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
}

/* Real clusters do not share a processor, so these must not take that of the clusters that are measured. */
static pid_t start_newcomers(struct bench *bench)
{
    pid_t pid = fork();

    if (pid != 0)
        return pid;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    bench->first_cluster = bench->clusters;
    prepare_nodes(bench, bench->more);
    while (bench->started < bench->count)
        add_node(bench, bench->started);
    bench->newcomers->started = bench->started;
    setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 10);
    while (!bench->newcomers->go)
        usleep(10000);
    for (;;) {
        run_until(bench, now_ns() + 100 * MS);
        bench->newcomers->up = bench->up;
        bench->newcomers->owners = bench->owners;
        bench->newcomers->failures = bench->failures;
    }
}

static void await_owners(struct bench *bench, const char *what)
{
    int64_t begin = now_ns(), limit = begin + RAMP_UP_S * (1000 * MS);

    while ((bench->started < bench->count || bench->up < bench->count || bench->owners < bench->clusters) &&
           now_ns() < limit)
        run_until(bench, now_ns() + 100 * MS);
    printf("%s: %u connections, %u owners in %.1f s, server CPU %.1f s\n", what, bench->up, bench->owners,
           (double)(now_ns() - begin) / 1e9, server_cpu(bench));
}

static void ramp_up(struct bench *bench)
{
    pthread_t copier;

    if (bench->share < 100 && pthread_create(&copier, NULL, throttle, bench) != 0)
        abort();
    await_owners(bench, "ramp-up");
    run_until(bench, now_ns() + 2000 * MS);
    for (int i = 0; i < COPIERS && bench->copy_kib > 0; i++)
        if (pthread_create(&copier, NULL, copy, bench) != 0)
            abort();
}

static int measure(struct bench *bench, int seconds)
{
    int64_t begin;
    double cpu, wall;
    unsigned lost = bench->lost, copied = bench->copied;

    bench->latency_count = 0;
    bench->refused = 0;
    bench->slowest = 0;
    bench->own_delay = 0;
    bench->measuring = true;
    begin = now_ns();
    cpu = server_cpu(bench);
    run_until(bench, now_ns() + seconds * 1000 * MS);
    cpu = server_cpu(bench) - cpu;
    wall = (double)(now_ns() - begin) / 1e9;
    bench->measuring = false;
    qsort(bench->latencies, bench->latency_count, sizeof(uint32_t), by_size);
    printf("%u clusters, %u connections, lease %u ms: %.0f requests/s\n", bench->clusters, bench->up,
           bench->lease_ms, (double)bench->latency_count / wall);
    printf("server: %.0f %% of one core, %.1f MB resident (PSS %.1f MB, peak %.1f MB)\n", cpu / wall * 100,
           (double)server_kb(bench, "VmRSS:") / 1024, (double)server_kb(bench, "Pss:") / 1024,
           (double)server_kb(bench, "VmHWM:") / 1024);
    printf("renewal, send to answer (both ends on this machine): median %.2f ms, p99 %.2f ms, p99.9 %.2f ms, "
           "worst %.2f ms\n",
           percentile(bench, 0.5), percentile(bench, 0.99), percentile(bench, 0.999), percentile(bench, 1));
    printf("locks lost meanwhile: %u\n", bench->lost - lost);
    printf("the benchmark itself was late by up to %.0f ms\n", (double)bench->own_delay / 1e6);
    if (bench->copy_kib > 0)
        say_copies(bench, bench->copied - copied, wall);
    say_status(bench);
    return bench->up < bench->count || bench->lost > lost;
}

static int measure_overload(struct bench *bench, int seconds)
{
    int failed;

    run_until(bench, now_ns() + 1000 * MS); /* to catch up after printing */
    printf("\n%u more clusters connect.  The first %u meanwhile:\n", bench->more, bench->clusters);
    bench->newcomers->go = true;
    failed = measure(bench, seconds);
    printf("the %u others: %u connections, %u owners, %u failed attempts to connect\n", bench->more,
           bench->newcomers->up, bench->newcomers->owners, bench->newcomers->failures);
    return failed;
}

static void measure_restart(struct bench *bench, const char *program, int down_ms)
{
    kill(bench->server, SIGKILL);
    while (bench->up > 0)
        run_until(bench, now_ns() + MS);
    run_until(bench, now_ns() + down_ms * MS);
    waitpid(bench->server, NULL, 0);
    launch_server(bench, program);
    await_owners(bench, "after a restart");
}

static void clean_up(struct bench *bench)
{
    char command[128];

    kill(bench->server, SIGTERM);
    waitpid(bench->server, NULL, 0);
    snprintf(command, sizeof(command), "rm -rf %s", bench->dir);
    if (system(command) != 0)
        fprintf(stderr, "could not remove %s\n", bench->dir);
}

int main(int argc, char **argv)
{
    struct bench bench = {.dir = "/tmp/bench-arbiter.XXXXXX", .clusters = 5000, .lease_ms = 1000, .pin = -1, .share = 100};
    struct rlimit files = {.rlim_cur = 65536, .rlim_max = 65536};
    int seconds = 20, down_ms = -1, failed;
    pid_t newcomers = 0;

    for (int i = 2; i + 1 < argc; i += 2) {
        if (strcmp(argv[i], "--clusters") == 0)
            bench.clusters = (unsigned)atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--lease") == 0)
            bench.lease_ms = (uint32_t)atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--seconds") == 0)
            seconds = atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--copies") == 0)
            bench.copy_kib = (unsigned)atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--more") == 0)
            bench.more = (unsigned)atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--pin") == 0)
            bench.pin = atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--restart") == 0)
            down_ms = atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--share") == 0)
            bench.share = (unsigned)atoi(argv[i + 1]);
    }
    if (argc < 2 || bench.clusters == 0 || bench.share > 100 || mkdtemp(bench.dir) == NULL) {
        fprintf(stderr,
                "usage: arbiter SERVER-PROGRAM [--clusters N] [--lease MS] [--seconds N] [--copies KIB]\n"
                "                              [--more N] [--pin CPU] [--share PERCENT] [--restart MS]\n");
        return 2;
    }
    if (setrlimit(RLIMIT_NOFILE, &files) != 0) {
        getrlimit(RLIMIT_NOFILE, &files);
        files.rlim_cur = files.rlim_max;
        setrlimit(RLIMIT_NOFILE, &files);
    }
    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    bench.newcomers = mmap(NULL, sizeof(*bench.newcomers), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    start_server(&bench, argv[1]);
    if (bench.more > 0)
        newcomers = start_newcomers(&bench);
    for (int i = 0; i < RAMP_UP_S * 10 && bench.newcomers->started < 2 * bench.more; i++)
        usleep(100000);
    prepare_nodes(&bench, bench.clusters);
    ramp_up(&bench);
    failed = measure(&bench, seconds);
    if (newcomers > 0) {
        failed |= measure_overload(&bench, 2 * seconds);
        kill(newcomers, SIGKILL);
        waitpid(newcomers, NULL, 0);
    }
    if (down_ms >= 0)
        measure_restart(&bench, argv[1], down_ms);
    clean_up(&bench);
    return failed;
}
