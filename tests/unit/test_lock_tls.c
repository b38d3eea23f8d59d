/* test_lock_tls.c - TLS handshakes during which the lock server reloads its keys. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "proto/lock/tls.h"

static const struct lock_keys *find(void *context, const char *cluster, const char *key_id)
{
    const struct lock_keys *keys = context;

    return strcmp(keys->cluster, cluster) == 0 ? keys : NULL;
}

/* Overwrites freed memory, so that a use after free is noticed. */
static void soil_the_heap(void)
{
    void *pieces[64];

    for (size_t i = 0; i < HF_ARRAY_LENGTH(pieces); i++) {
        pieces[i] = hf_calloc(1, 8 + i / 8 * 8);
        memset(pieces[i], 0x5a, 8 + i / 8 * 8);
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(pieces); i++)
        free(pieces[i]);
}

static void a_handshake_outlives_its_server(void **state)
{
    char folder[] = "/tmp/test-lock-tls.XXXXXX";
    HF_CLEANUP(hf_freep) char *path = NULL;
    struct lock_keys keys;
    struct tls_server *server;
    struct tls_client *client;
    struct tls_peer peer;
    SSL *accepted, *connected;
    int ends[2], served = 0, asked = 0;

    assert_non_null(mkdtemp(folder));
    path = hf_asprintf("%s/web.key", folder);
    assert_null(lock_key_new(path, "web"));
    assert_null(lock_keys_read(path, &keys));
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
    assert_null(tls_server_new(NULL, NULL, NULL, find, &keys, &server));
    assert_null(tls_client_new(&(struct tls_client_config){.cluster = "web", .node = "n1", .key_file = path},
                               &client));
    accepted = tls_server_accept(server, ends[0], &peer);
    connected = tls_client_connect(client, ends[1], "n2");
    assert_int_equal(SSL_connect(connected), -1);
    tls_server_free(server);
    soil_the_heap();
    for (int i = 0; i < 10 && (served != 1 || asked != 1); i++) {
        served = SSL_accept(accepted);
        asked = SSL_connect(connected);
    }
    assert_int_equal(served, 1);
    assert_int_equal(asked, 1);
    assert_string_equal(peer.node, "n1");
    SSL_free(accepted);
    SSL_free(connected);
    tls_client_free(client);
    close(ends[0]);
    close(ends[1]);
    unlink(path);
    rmdir(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_handshake_outlives_its_server)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
