/* blocking_calls.c - see blocking_calls.h. */
#include "daemon/guardd/blocking_calls.h"

#include <errno.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

enum { LOOP_END, THREAD_END };

struct blocking_calls {
    struct loop *loop;
    int ends[2];
    pthread_t thread;
};

static void *errands_run(void *context)
{
    const struct blocking_calls *errands = context;
    struct blocking_call errand;

    while (TEMP_FAILURE_RETRY(recv(errands->ends[THREAD_END], &errand, sizeof(errand), 0)) > 0) {
        errand.run(&errand);
        if (errand.done != NULL)
            TEMP_FAILURE_RETRY(send(errands->ends[THREAD_END], &errand, sizeof(errand), MSG_NOSIGNAL));
    }
    return NULL;
}

static void on_done(void *context, uint32_t events)
{
    const struct blocking_calls *errands = context;
    struct blocking_call errand;

    if (recv(errands->ends[LOOP_END], &errand, sizeof(errand), MSG_DONTWAIT) > 0)
        errand.done(&errand);
}

static void errands_discard(struct blocking_calls *errands)
{
    close(errands->ends[LOOP_END]);
    close(errands->ends[THREAD_END]);
    free(errands);
}

struct hf_error *blocking_calls_new(struct loop *loop, struct blocking_calls **result)
{
    struct blocking_calls made = {.loop = loop}, *errands;
    int number;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, made.ends) != 0)
        return hf_error_errno(errno, "cannot create a socket pair");
    errands = hf_memdup(&made, sizeof(made));
    number = pthread_create(&errands->thread, NULL, errands_run, errands);
    if (number != 0) {
        errands_discard(errands);
        return hf_error_errno(number, "cannot start a thread");
    }
    loop_watch(loop, errands->ends[LOOP_END], EPOLLIN, on_done, errands);
    *result = errands;
    return NULL;
}

void blocking_calls_free(struct blocking_calls *errands)
{
    if (errands == NULL)
        return;
    loop_unwatch(errands->loop, errands->ends[LOOP_END]);
    shutdown(errands->ends[LOOP_END], SHUT_RDWR);
    pthread_join(errands->thread, NULL);
    errands_discard(errands);
}

bool blocking_calls_add(struct blocking_calls *errands, const struct blocking_call *errand)
{
    return send(errands->ends[LOOP_END], errand, sizeof(*errand), MSG_DONTWAIT | MSG_NOSIGNAL) > 0;
}

static void run_close(struct blocking_call *errand)
{
    close(errand->subject);
}

void blocking_calls_close(struct blocking_calls *errands, int fd)
{
    if (!blocking_calls_add(errands, &(struct blocking_call){.run = run_close, .subject = fd}))
        close(fd);
}
