/* test_copy_remote.c - a lock server cannot make holdfast-copy buffer without limit. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <netinet/in.h>
#include <signal.h>
#include <unistd.h>

#include "proto/lock/copy_frame.h"
#include "daemon/copy/remote.h"

enum { MESSAGE = 4096, STEPS_MAX = 60000 };

static const struct lock_keys *find_keys(void *keys, const char *cluster, const char *key_id)
{
    return keys;
}

/* Returns the server's end of the connection. */
static int connect_remote(const struct tls_client_config *config, struct remote **remote)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof(address);
    HF_CLEANUP(hf_freep) char *name = NULL;
    int listener = socket(AF_INET, SOCK_STREAM, 0), fd;

    if (listener < 0)
        return -1;
    assert_int_equal(bind(listener, (struct sockaddr *)&address, length), 0);
    assert_int_equal(listen(listener, 1), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &length), 0);
    name = hf_asprintf("127.0.0.1:%d", ntohs(address.sin_port));
    assert_null(remote_new(config, name, NULL, remote));
    remote_connect(*remote);
    fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
    close(listener);
    return fd;
}

/* Sends valid messages until the client stops reading, or until it has read more than it should. */
static void flood(SSL *ssl, struct remote *remote)
{
    const uint32_t message[MESSAGE / sizeof(uint32_t)] = {htonl(MESSAGE - COPY_HEAD)};
    struct pollfd writable = {.fd = SSL_get_fd(ssl), .events = POLLOUT};

    for (int i = 0; i < 3 * COPY_MESSAGE_MAX / MESSAGE && poll(&writable, 1, 500) == 1; i++) {
        SSL_write(ssl, message, MESSAGE);
        remote_step(remote, POLLIN);
    }
}

static void input_is_limited(void **state)
{
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("cluster web\nkey %064d\n", 1);
    struct lock_keys keys;
    const struct tls_client_config config = {.cluster = "web", .node = "a", .key = keys.keys};
    struct tls_peer peer = {0};
    struct tls_server *server;
    struct remote *remote = NULL;
    const char *message;
    size_t length, buffered = 0;
    SSL *ssl;

    assert_null(lock_keys_parse(text, "key", &keys));
    assert_null(tls_server_new(NULL, NULL, NULL, find_keys, &keys, &server));
    ssl = tls_server_accept(server, connect_remote(&config, &remote), &peer);
    for (int i = 0; i < STEPS_MAX && SSL_accept(ssl) != 1; i++) {
        remote_step(remote, POLLIN);
        poll(NULL, 0, 1);
    }
    assert_int_equal(remote_state(remote), REMOTE_UP);
    flood(ssl, remote);
    while (remote_next(remote, &message, &length))
        buffered += COPY_HEAD + length;
    assert_in_range(buffered, MESSAGE, 2 * (size_t)COPY_MESSAGE_MAX);
    remote_free(remote);
    close(SSL_get_fd(ssl));
    SSL_free(ssl);
    tls_server_free(server);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(input_is_limited)};

    signal(SIGPIPE, SIG_IGN);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
