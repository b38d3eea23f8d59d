/* gateway.c - see gateway.h. */
#include "setup/gateway.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/descriptor.h"
#include "lib/log.h"
#include "lib/privilege.h"
#include "setup/channel.h"

#define MAPPED "::ffff:"

enum { HANDSHAKES_MAX = 256, TURN_MS = 1000 };

struct handshake {
    struct channel *channel; /* NULL: the place is free */
    char address[INET6_ADDRSTRLEN];
    uint64_t number; /* in the order of arrival */
    int64_t deadline;
};

struct relay {
    pid_t pid; /* 0: the place is free */
    char key_id[LOCK_KEY_ID + 1];
};

struct gateway {
    int parent, listener;
    struct tls_server *tls;
    struct lock_keys found;
    struct handshake handshakes[HANDSHAKES_MAX];
    struct relay relays[GATEWAY_RELAYS_MAX];
    uint64_t arrivals;
    int64_t logged_at;
};

/* --- authenticated connections --- */

static struct relay *gateway_free_relay(struct gateway *gateway, const char *key_id)
{
    struct relay *found = NULL;
    int same = 0;

    for (struct relay *relay = gateway->relays; relay < gateway->relays + GATEWAY_RELAYS_MAX; relay++) {
        if (relay->pid > 0 && waitpid(relay->pid, NULL, WNOHANG) == 0) {
            same += strcmp(relay->key_id, key_id) == 0;
        } else {
            relay->pid = 0;
            found = relay;
        }
    }
    return same < GATEWAY_RELAYS_PER_TOKEN ? found : NULL;
}

/* Runs in a process of its own. */
static void gateway_relay(struct gateway *gateway, struct handshake *own)
{
    struct gateway_request request = {0};
    int pair[2];

    close(gateway->listener);
    for (struct handshake *other = gateway->handshakes; other < gateway->handshakes + HANDSHAKES_MAX; other++)
        if (other != own)
            channel_drop(other->channel);
    snprintf(request.key_id, sizeof(request.key_id), "%s", channel_key_id(own->channel));
    memcpy(request.address, own->address, sizeof(request.address));
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0 ||
        !hf_descriptors_send(gateway->parent, &request, sizeof(request),
                             &(struct hf_descriptors){{pair[1]}, 1}))
        return;
    close(pair[1]);
    close(gateway->parent);
    channel_relay(own->channel, channel_local(pair[0]));
}

static void gateway_admit(struct gateway *gateway, struct handshake *handshake)
{
    const char *key_id = channel_key_id(handshake->channel);
    struct relay *relay = gateway_free_relay(gateway, key_id);
    pid_t child = relay == NULL ? -1 : fork();

    if (child == 0) {
        gateway_relay(gateway, handshake);
        _exit(0);
    }
    if (child < 0) {
        hf_error_free(channel_tell(handshake->channel, "refused",
                                   "the node is busy with other attempts to use this token"));
        return;
    }
    relay->pid = child;
    snprintf(relay->key_id, sizeof(relay->key_id), "%s", key_id);
}

/* --- handshakes --- */

static const struct lock_keys *gateway_find_key(void *context, const char *cluster, const char *key_id)
{
    struct gateway *gateway = context;
    struct gateway_request request = {0};
    struct lock_key *key = &gateway->found.keys[0];

    snprintf(request.key_id, sizeof(request.key_id), "%s", key_id);
    if (send(gateway->parent, &request, sizeof(request), MSG_NOSIGNAL) < 0 ||
        recv(gateway->parent, key, sizeof(*key), 0) != sizeof(*key))
        _exit(0); /* The parent has ended.  A TLS alert would wrongly report an unknown token. */
    if (key->id[0] == '\0')
        return NULL;
    gateway->found.count = 1;
    return &gateway->found;
}

static void gateway_step(struct gateway *gateway, struct handshake *handshake)
{
    bool done = false;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = channel_handshake(handshake->channel, &done);

    lock_keys_wipe(&gateway->found);
    if (error != NULL && gateway->logged_at != tokens_now()) {
        gateway->logged_at = tokens_now();
        hf_warn("refused %s: %s", handshake->address, hf_error_text(error));
    }
    if (done)
        gateway_admit(gateway, handshake);
    if (done || error != NULL)
        channel_drop(HF_STEAL(handshake->channel));
}

/* A newcomer always gets a place, because it might have a token.  It preferably displaces a connection from
 * its own address, then one that has shown no token, then the oldest. */
static struct handshake *gateway_choose_place(struct gateway *gateway, const char *address)
{
    struct handshake *chosen = gateway->handshakes;
    int best = -1;

    for (struct handshake *place = gateway->handshakes; place < gateway->handshakes + HANDSHAKES_MAX;
         place++) {
        int rank;

        if (place->channel == NULL)
            return place;
        rank = 2 * (strcmp(place->address, address) == 0) + (*channel_key_id(place->channel) == '\0');
        if (rank > best || (rank == best && place->number < chosen->number)) {
            best = rank;
            chosen = place;
        }
    }
    return chosen;
}

static void gateway_accept(struct gateway *gateway)
{
    struct sockaddr_storage from = {0};
    socklen_t length = sizeof(from);
    int fd = accept4(gateway->listener, (void *)&from, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);
    char text[INET6_ADDRSTRLEN] = "", *address = text;
    struct handshake *place;

    if (fd < 0)
        return;
    getnameinfo((void *)&from, length, text, sizeof(text), NULL, 0, NI_NUMERICHOST);
    text[strcspn(text, "%")] = '\0';
    if (strncmp(text, MAPPED, strlen(MAPPED)) == 0)
        address += strlen(MAPPED);
    place = gateway_choose_place(gateway, address);
    channel_drop(place->channel);
    *place = (struct handshake){.channel = channel_accept(gateway->tls, fd),
                                .number = gateway->arrivals++,
                                .deadline = tokens_now() + CHANNEL_HANDSHAKE_S};
    snprintf(place->address, sizeof(place->address), "%s", address);
}

/* Returns false when the parent has ended. */
static bool gateway_turn(struct gateway *gateway)
{
    enum { LISTENER = HANDSHAKES_MAX, PARENT };
    struct pollfd ready[] = {[LISTENER] = {.fd = gateway->listener, .events = POLLIN},
                             [PARENT] = {.fd = gateway->parent, .events = POLLIN}};
    int64_t now = tokens_now();

    for (int i = 0; i < HANDSHAKES_MAX; i++) {
        struct handshake *place = &gateway->handshakes[i];

        if (place->deadline < now)
            channel_drop(HF_STEAL(place->channel));
        ready[i] =
            (struct pollfd){.fd = place->channel != NULL ? channel_fd(place->channel) : -1, .events = POLLIN};
    }
    if (poll(ready, HF_ARRAY_LENGTH(ready), TURN_MS) < 0)
        return errno == EINTR;
    for (int i = 0; i < HANDSHAKES_MAX; i++)
        if (ready[i].revents != 0)
            gateway_step(gateway, &gateway->handshakes[i]);
    if (ready[LISTENER].revents != 0)
        gateway_accept(gateway);
    return ready[PARENT].revents == 0;
}

struct hf_error *gateway_run(int parent)
{
    struct gateway gateway = {.parent = parent};
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors received = {0};
    struct hf_error *error = hf_privilege_drop(CHANNEL_USER);
    char byte;

    /* If no socket arrives, the parent reports why. */
    if (error != NULL || hf_descriptors_receive(parent, &byte, 1, 0, &received) <= 0 || received.count != 1)
        return error;
    gateway.listener = received.at[0];
    error = tls_server_new(NULL, NULL, NULL, gateway_find_key, &gateway, &gateway.tls);
    while (error == NULL && gateway_turn(&gateway))
        continue;
    for (int i = 0; i < HANDSHAKES_MAX; i++)
        channel_drop(gateway.handshakes[i].channel);
    tls_server_free(gateway.tls);
    return error;
}
