/* system.c - the loop, the clock and the sockets of a simulated holdfastd.
 *
 * holdfastd's clients of the guard, the runner and holdfast-copy also make decisions: when a lease has
 * expired, what was lost with a runner, and which copy is newest.  The simulation therefore runs the real
 * code, with these functions in place of Linux and libqb.  None of them touches the host. */
#include "daemon/holdfastd/pulse.h"
#include "tests/sim/system.h"

#include <errno.h>
#include <openssl/rand.h>
#include <qb/qbloop.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "proto/runner/protocol.h"
#include "lib/log.h"
#include "lib/socket.h"
#include "lib/wire.h"
#include "tests/sim/machine.h"

enum { TIMERS = 16, COPY_PID = 2 };

/* Its descriptor is its enum sim_socket. */
struct socket {
    struct machine *machine;
    uint64_t connected, accepted; /* equal once the peer has accepted this connection */
    bool hung_up;
    struct hf_buf in; /* packets, each with its length */
    size_t read, read_of_packet;
    qb_loop_poll_dispatch_fn ready; /* NULL: it is not polled */
    void *data;
    struct alarm readable;
};

struct timer {
    struct machine *machine;
    qb_loop_timer_dispatch_fn fire; /* NULL: it is free */
    void *data;
    struct alarm alarm;
};

struct system {
    struct socket sockets[SIM_SOCKETS];
    struct timer timers[TIMERS];
};

static struct machine *current;

void system_enter(struct machine *machine)
{
    current = machine;
}

struct machine *system_machine(void)
{
    return current;
}

/* --- the loop --- */

static void system_fire(void *context)
{
    struct timer *timer = context;
    qb_loop_timer_dispatch_fn fire = timer->fire;

    timer->fire = NULL;
    system_enter(timer->machine);
    fire(timer->data);
}

SIM_WRAP(int32_t, qb_loop_timer_add, qb_loop_t *loop, enum qb_loop_priority priority, uint64_t ns, void *data,
         qb_loop_timer_dispatch_fn fire, qb_loop_timer_handle *handle)
{
    for (size_t i = 0; i < TIMERS; i++) {
        struct timer *timer = &current->system->timers[i];

        if (timer->fire != NULL)
            continue;
        timer->fire = fire;
        timer->data = data;
        alarm_set(&timer->alarm, machine_when(current, machine_now(current) + (int64_t)ns));
        *handle = i + 1;
        return 0;
    }
    abort();
}

SIM_WRAP(int32_t, qb_loop_timer_del, qb_loop_t *loop, qb_loop_timer_handle handle)
{
    current->system->timers[handle - 1].fire = NULL;
    alarm_set(&current->system->timers[handle - 1].alarm, SIM_NEVER);
    return 0;
}

/* Sockets are served in no fixed order, and sometimes with a delay. */
static void system_wake(struct socket *socket)
{
    const struct machine *machine = socket->machine;

    if (socket->ready == NULL || socket->readable.at != SIM_NEVER ||
        (socket->in.length == 0 && !socket->hung_up))
        return;
    alarm_set(&socket->readable,
              machine->cluster->events->now +
                  machine_random(machine, machine_chance(machine, 5) ? 25 * SIM_MS : SIM_MS));
}

static void system_poll(void *context)
{
    struct socket *socket = context;

    system_enter(socket->machine);
    if (socket->ready != NULL)
        socket->ready((int32_t)(socket - current->system->sockets), POLLIN, socket->data);
    system_wake(socket);
}

SIM_WRAP(int32_t, qb_loop_poll_add, qb_loop_t *loop, enum qb_loop_priority priority, int32_t fd,
         int32_t events, void *data, qb_loop_poll_dispatch_fn ready)
{
    current->system->sockets[fd].ready = ready;
    current->system->sockets[fd].data = data;
    return 0;
}

SIM_WRAP(int32_t, qb_loop_poll_mod, qb_loop_t *loop, enum qb_loop_priority priority, int32_t fd,
         int32_t events, void *data, qb_loop_poll_dispatch_fn ready)
{
    return 0; /* a socket here can always be written */
}

SIM_WRAP(int32_t, qb_loop_poll_del, qb_loop_t *loop, int32_t fd)
{
    current->system->sockets[fd].ready = NULL;
    return 0;
}

/* --- sockets --- */

static struct process *system_peer(enum sim_socket socket)
{
    if (socket == SIM_SOCKET_COPY)
        return world_place(current->cluster->world, current->number);
    return socket == SIM_SOCKET_GUARD ? &current->guard_process : &current->runner_process;
}

static void system_accept(void *context, const void *bytes, size_t length)
{
    struct system *system = ((struct machine *)context)->system;

    for (size_t i = 0; system != NULL && i < SIM_SOCKETS; i++)
        if (system->sockets[i].connected == *(const uint64_t *)bytes)
            system->sockets[i].accepted = system->sockets[i].connected;
}

static int system_connect(enum sim_socket fd)
{
    struct socket *socket = &current->system->sockets[fd];

    if (!system_peer(fd)->runs)
        return -1;
    socket->connected = current->cluster->events->posted;
    socket->hung_up = false;
    process_post(system_peer(fd), SIM_LOCAL_DELAY, system_accept, current, &socket->connected,
                 sizeof(uint64_t));
    return (int)fd;
}

SIM_WRAP(struct hf_error *, hf_socket_connect, const char *path, int type, int send_buffer, int *fd)
{
    *fd = system_connect(strcmp(path, RUNNER_SOCKET) == 0 ? SIM_SOCKET_RUNNER : SIM_SOCKET_GUARD);
    return *fd >= 0 ? NULL : hf_error_new(HF_FAILED, "nobody listens at %s", path);
}

SIM_WRAP(int, socketpair, int domain, int type, int protocol, int fds[2])
{
    fds[0] = system_connect(SIM_SOCKET_COPY);
    fds[1] = SIM_SOCKETS;
    return 0;
}

SIM_WRAP(ssize_t, send, int fd, const void *bytes, size_t length, int flags)
{
    static event_handler *const readers[SIM_SOCKETS] = {[SIM_SOCKET_GUARD] = sim_guard_read,
                                                        [SIM_SOCKET_RUNNER] = sim_runner_read,
                                                        [SIM_SOCKET_COPY] = copier_read};

    if (current->system->sockets[fd].hung_up) {
        errno = EPIPE;
        return -1;
    }
    process_post(system_peer(fd), SIM_LOCAL_DELAY, readers[fd], current, bytes, length);
    return (ssize_t)length;
}

SIM_WRAP(bool, hf_socket_has_unread, int fd)
{
    return system_peer(fd)->held != NULL;
}

SIM_WRAP(ssize_t, recv, int fd, void *to, size_t room, int flags)
{
    struct socket *socket = &current->system->sockets[fd];
    struct hf_reader reader;
    const char *packet;
    size_t length, got;

    if (socket->in.length == 0) {
        errno = EAGAIN;
        return socket->hung_up ? 0 : -1;
    }
    reader = hf_reader(socket->in.data + socket->read, socket->in.length - socket->read);
    packet = hf_get_bytes(&reader, &length);
    got = length - socket->read_of_packet < room ? length - socket->read_of_packet : room;
    memcpy(to, packet + socket->read_of_packet, got);
    socket->read_of_packet = (socket->read_of_packet + got) % length;
    if (socket->read_of_packet == 0)
        socket->read = socket->in.length - reader.left;
    if (socket->read == socket->in.length)
        socket->read = socket->in.length = 0;
    return (ssize_t)got;
}

SIM_WRAP(int, close, int fd)
{
    struct socket *socket;

    if (fd >= SIM_SOCKETS)
        return 0;
    socket = &current->system->sockets[fd];
    __wrap_send(fd, NULL, 0, 0);
    socket->connected = socket->read = socket->read_of_packet = 0;
    hf_buf_free(&socket->in);
    return 0;
}

void system_write(struct machine *machine, enum sim_socket fd, const void *bytes, size_t length)
{
    struct socket *socket = machine->system == NULL ? NULL : &machine->system->sockets[fd];

    if (socket == NULL || socket->connected == 0 || socket->accepted != socket->connected || socket->hung_up)
        return;
    hf_put_bytes(&socket->in, bytes, length);
    system_wake(socket);
}

void system_hang_up(struct machine *machine, enum sim_socket fd)
{
    if (machine->system == NULL)
        return;
    machine->system->sockets[fd].hung_up = true;
    system_wake(&machine->system->sockets[fd]);
}

/* --- processes: holdfast-copy is the only child, the guard the only one that gets SIGHUP --- */

SIM_WRAP(int, posix_spawn, pid_t *pid, const char *path, const posix_spawn_file_actions_t *actions,
         const posix_spawnattr_t *attributes, char *const argv[], char *const environment[])
{
    copier_start(current);
    *pid = COPY_PID;
    return 0;
}

SIM_WRAP(int, kill, pid_t pid, int signal)
{
    if (signal == SIGHUP)
        sim_guard_sighup(current);
    else
        copier_end(current);
    return 0;
}

SIM_WRAP(pid_t, waitpid, pid_t pid, int *status, int options)
{
    if (status != NULL)
        *status = SIGTERM;
    return pid;
}

/* The simulated holdfast-copy never hangs. */
struct pulse *pulse_start(qb_loop_t *loop, const char *name, pid_t pid, int fd, void (*ping)(void *context),
                          void *context)
{
    return NULL;
}

void pulse_stop(struct pulse *pulse)
{
}

/* --- clock, randomness and log --- */

SIM_WRAP(int, clock_gettime, clockid_t clock, struct timespec *time)
{
    int64_t now = machine_now(current), second = 1000 * SIM_MS;

    *time = (struct timespec){.tv_sec = now / second, .tv_nsec = now % second};
    return 0;
}

SIM_WRAP(int, RAND_bytes, unsigned char *bytes, int length)
{
    for (int i = 0; i < length; i++)
        bytes[i] = (unsigned char)machine_random(current, 256);
    return 1;
}

__attribute__((format(printf, 2, 3))) SIM_WRAP(void, hf_log, uint8_t priority, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    machine_log(current, "%s", text);
}

/* --- start and stop --- */

void system_open(struct machine *machine)
{
    struct process *process = world_place(machine->cluster->world, machine->number);
    struct system *system = hf_calloc(1, sizeof(*system));

    for (struct socket *socket = system->sockets; socket < system->sockets + SIM_SOCKETS; socket++) {
        socket->machine = machine;
        alarm_init(&socket->readable, process, system_poll, socket);
    }
    for (struct timer *timer = system->timers; timer < system->timers + TIMERS; timer++) {
        timer->machine = machine;
        alarm_init(&timer->alarm, process, system_fire, timer);
    }
    machine->system = system;
    system_enter(machine);
}

void system_close(struct machine *machine)
{
    free(HF_STEAL(machine->system));
}
