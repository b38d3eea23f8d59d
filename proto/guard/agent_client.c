/* agent_client.c - see agent_client.h. */
#include "proto/guard/agent_client.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/socket.h"

enum {
    RETRY_MS = 50,
    POSTED_MAX = GATE_VIPS_MAX,    /* no gate waits to be shut until the addresses of others are gone */
    SEND_BUFFER = 2 * 1024 * 1024, /* bytes; so many orders fit */
};

struct guard_agent {
    int fd;
    uint32_t serial;
    int64_t until;   /* ms: the limit with which it was opened */
    unsigned posted; /* orders that are not answered */
    struct vip_state *vips;
    size_t count;
    struct guard_address *addresses;
    size_t address_count;
};

/* Forgets what was said, too. */
static void disconnect(struct guard_agent *agent)
{
    if (agent->fd >= 0)
        close(agent->fd);
    agent->fd = -1;
    free(agent->vips);
    free(agent->addresses);
    agent->vips = NULL;
    agent->addresses = NULL;
    agent->count = agent->address_count = 0;
}

void guard_agent_close(struct guard_agent *agent)
{
    if (agent == NULL)
        return;
    disconnect(agent);
    free(agent);
}

/* The next frame before the clock says until. */
static struct hf_error *receive(struct guard_agent *agent, int64_t until, struct guard_frame *frame)
{
    uint8_t bytes[GUARD_FRAME_MAX + 1];
    struct pollfd wait = {.fd = agent->fd, .events = POLLIN};
    int64_t left = until - hf_monotonic_ms();
    ssize_t length;
    int ready;

    do
        ready = poll(&wait, 1, left > 0 ? (int)left : 0);
    while (ready < 0 && errno == EINTR);
    if (ready <= 0)
        return hf_error_new(HF_FAILED, "holdfast-guard did not answer in time");
    length = recv(agent->fd, bytes, sizeof(bytes), 0);
    if (length <= 0)
        return hf_error_new(HF_FAILED, "holdfast-guard exited or closed the connection");
    return guard_decode(bytes, (size_t)length, frame);
}

static struct hf_error *transmit(const struct guard_agent *agent, const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error = guard_encode(frame, &bytes);

    if (error == NULL && send(agent->fd, bytes.data, bytes.length, MSG_NOSIGNAL) < 0)
        error = hf_error_errno(errno, "cannot communicate with holdfast-guard");
    return error;
}

static void keep(struct guard_agent *agent, const struct vip_state *vip)
{
    agent->vips = hf_realloc(agent->vips, agent->count + 1, sizeof(*agent->vips));
    agent->vips[agent->count] = *vip;
    agent->vips[agent->count++].poor = false; /* FITNESS says it */
}

static void keep_fitness(struct guard_agent *agent, const struct guard_fitness *fitness)
{
    for (size_t i = 0; i < agent->count; i++)
        if (strcmp(agent->vips[i].id, fitness->id) == 0)
            agent->vips[i].poor = fitness->poor;
}

static void keep_gated(struct guard_agent *agent, const struct guard_address *gated)
{
    agent->addresses = hf_realloc(agent->addresses, agent->address_count + 1, sizeof(*agent->addresses));
    agent->addresses[agent->address_count++] = *gated;
}

static struct hf_error *greet(struct guard_agent *agent, const char *id, int64_t until)
{
    uint64_t hears =
        GUARD_HEARS_FITNESS | (id == NULL ? 0 : (uint64_t)vip_id_hash(id) << GUARD_HEARS_VIP_SHIFT);
    const struct guard_frame hello = {
        .type = GUARD_HELLO, .instance = hears, .kind = GUARD_AGENT, .pid = (uint32_t)getpid()};
    struct guard_frame frame = {0};
    struct hf_error *error = transmit(agent, &hello);

    while (error == NULL && frame.type != GUARD_SYNCED) {
        error = receive(agent, until, &frame);
        if (error == NULL && frame.type == GUARD_VIP_STATE)
            keep(agent, &frame.vip_state);
        if (error == NULL && frame.type == GUARD_FITNESS)
            keep_fitness(agent, &frame.fitness);
        if (error == NULL && frame.type == GUARD_ADDRESS)
            keep_gated(agent, &frame.address);
    }
    return error;
}

static struct hf_error *no_guard(const char *path)
{
    return hf_error_new(HF_FAILED,
                        "cannot connect to holdfast-guard at %s: is it running (systemctl status "
                        "holdfast-guard), and are you root?",
                        path);
}

struct hf_error *guard_agent_open(const char *socket, const char *id, int timeout_ms,
                                  struct guard_agent **result)
{
    const char *path = socket == NULL ? GUARD_SOCKET : socket;
    const struct timespec pause = {.tv_nsec = RETRY_MS * 1000000L};
    struct guard_agent *agent = hf_calloc(1, sizeof(*agent));
    int64_t until = hf_monotonic_ms() + timeout_ms;
    struct hf_error *error = NULL;

    agent->fd = -1;
    agent->until = until;
    /* One that ends while it greets, or has no room, is tried again, too. */
    do {
        hf_error_free(error);
        error = hf_socket_connect(path, SOCK_SEQPACKET, SEND_BUFFER, &agent->fd);
        if (hf_error_kind(error) == HF_REFUSED)
            break;
        hf_error_free(error);
        error = agent->fd >= 0 ? greet(agent, id, until) : no_guard(path);
        if (error == NULL || hf_monotonic_ms() >= until)
            break;
        disconnect(agent);
        nanosleep(&pause, NULL);
    } while (true);
    if (error != NULL) {
        guard_agent_close(agent);
        return error;
    }
    *result = agent;
    return NULL;
}

struct hf_error *guard_agent_order(struct guard_agent *agent, const struct guard_frame *order, int timeout_ms,
                                   char **refusal)
{
    struct guard_frame sent = *order, frame = {0};
    int64_t until = hf_monotonic_ms() + timeout_ms;
    struct hf_error *error;

    *refusal = NULL;
    sent.serial = ++agent->serial;
    error = transmit(agent, &sent);
    while (error == NULL) {
        error = receive(agent, until, &frame);
        if (error == NULL && frame.type == GUARD_ANSWER && frame.answer.serial == sent.serial)
            break;
    }
    if (error == NULL && !frame.answer.done)
        *refusal = hf_strdup(frame.answer.text);
    return error;
}

struct hf_error *guard_agent_post(struct guard_agent *agent, const struct guard_frame *order)
{
    struct hf_error *error = NULL;
    struct guard_frame frame = {0};

    if (order != NULL) {
        frame = *order;
        frame.serial = ++agent->serial;
        error = transmit(agent, &frame);
        if (++agent->posted < POSTED_MAX)
            return error;
    }
    while (error == NULL && agent->posted > 0) {
        error = receive(agent, agent->until, &frame);
        agent->posted -= error == NULL && frame.type == GUARD_ANSWER;
    }
    return error;
}

const struct vip_state *guard_agent_vip(const struct guard_agent *agent, const char *id)
{
    for (size_t i = 0; i < agent->count; i++)
        if (strcmp(agent->vips[i].id, id) == 0)
            return &agent->vips[i];
    return NULL;
}

const struct vip_state *guard_agent_vips(const struct guard_agent *agent, size_t *count)
{
    *count = agent->count;
    return agent->vips;
}

const char *guard_agent_address_fault(const struct guard_agent *agent, const char *id)
{
    size_t length = strlen(id);

    /* A VIP's addresses are named after it: ID/1, ID/2... */
    for (size_t i = 0; i < agent->address_count; i++) {
        const struct guard_address *vip = &agent->addresses[i];

        if (strncmp(vip->id, id, length) == 0 && vip->id[length] == '/' && vip->fault[0] != '\0')
            return vip->fault;
    }
    return "";
}
