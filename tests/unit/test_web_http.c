/* test_web_http.c - tests how the HTTP server divides many responses among threads, and its limit of
 * connections. The server is told that it has four processors. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <arpa/inet.h>
#include <cmocka.h>
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "web/server/http.h"

/* With 1,024 descriptors, the server accepts 512 connections, and 384 from one address. */
enum { PROCESSORS = 4, DESCRIPTORS = 1024, CLIENTS = 384, TURNS_MOST = 30000 };

static qb_loop_t *loop;
static struct sockaddr_in address;
static int clients[CLIENTS];
static struct request *requests[CLIENTS];
static size_t request_count, threads_wanted;
static bool threads_fail;

int __wrap_sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set);
int __wrap_sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set)
{
    CPU_ZERO(set);
    for (int i = 0; i < PROCESSORS; i++)
        CPU_SET(i, set);
    return 0;
}

int __real_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context);
int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context);
int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context)
{
    threads_wanted++;
    return threads_fail ? EAGAIN : __real_pthread_create(thread, attributes, run, context);
}

static void on_request(void *context, struct request *request)
{
    requests[request_count++ % CLIENTS] = request;
}

static void stop_loop(void *context)
{
    qb_loop_stop(loop);
}

static void turn(void)
{
    qb_loop_timer_add(loop, QB_LOOP_LOW, 1000000, NULL, stop_loop, NULL);
    qb_loop_run(loop);
}

/* Runs the server until the client has received text, or with NULL until its connection is closed. */
static void receive(int client, const char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf received = {0};

    for (int turns = 0; text == NULL || strstr(hf_buf_text(&received), text) == NULL; turns++) {
        char bytes[1024];
        ssize_t length = recv(client, bytes, sizeof(bytes), MSG_DONTWAIT);

        if (length == 0 && text == NULL)
            return;
        assert_true(length != 0 && turns < TURNS_MOST);
        if (length > 0)
            hf_buf_add(&received, bytes, (size_t)length);
        else
            turn();
    }
}

static int connect_client(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);

    assert_int_equal(connect(client, (struct sockaddr *)&address, sizeof(address)), 0);
    return client;
}

/* Lets clients wait, answers them all at once, and returns how many threads the server wanted for that. */
static size_t answer_at_once(size_t count)
{
    static const char request[] = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
    struct MHD_Response *response = response_new("text/plain", "the same for all");

    request_count = threads_wanted = 0;
    for (size_t i = 0; i < count; i++)
        assert_int_equal(write(clients[i], request, strlen(request)), strlen(request));
    for (int turns = 0; request_count < count && turns < TURNS_MOST; turns++)
        turn();
    assert_int_equal(request_count, count);
    for (size_t i = 0; i < count; i++)
        request_share(requests[i], MHD_HTTP_OK, response);
    MHD_destroy_response(response);
    for (size_t i = 0; i < count; i++)
        receive(clients[i], "\r\n\r\nthe same for all");
    return threads_wanted;
}

static int start_server(void **state)
{
    static struct http *http;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    socklen_t length = sizeof(address);

    loop = qb_loop_create();
    address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){DESCRIPTORS, DESCRIPTORS}), 0);
    assert_int_equal(bind(listener, (struct sockaddr *)&address, length), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &length), 0);
    assert_int_equal(listen(listener, CLIENTS), 0);
    assert_null(
        http_start(&(struct http_spec){.loop = loop, .listener = listener, .handle = on_request}, &http));
    for (size_t i = 0; i < CLIENTS; i++) {
        clients[i] = connect_client();
        turn();
    }
    return 0;
}

static void test_few_responses_need_no_thread(void **state)
{
    assert_int_equal(answer_at_once(20), 0);
}

static void test_many_responses_are_divided(void **state)
{
    assert_int_equal(answer_at_once(CLIENTS), PROCESSORS - 1);
}

static void test_all_are_answered_if_no_thread_starts(void **state)
{
    threads_fail = true;
    assert_int_equal(answer_at_once(CLIENTS), PROCESSORS - 1);
    threads_fail = false;
}

static void test_one_address_gets_three_quarters(void **state)
{
    int client = connect_client();

    receive(client, NULL);
    close(client);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_few_responses_need_no_thread),
        cmocka_unit_test(test_many_responses_are_divided),
        cmocka_unit_test(test_all_are_answered_if_no_thread_starts),
        cmocka_unit_test(test_one_address_gets_three_quarters),
    };

    return cmocka_run_group_tests(tests, start_server, NULL);
}
