/* timer.c - see timer.h. */
#include "daemon/holdfastd/timer.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/log.h"

struct timer {
    qb_loop_t *loop;
    void (*handler)(void *context);
    void *context;
    int fd;
    int64_t at;
};

/* The read fails if the timer was set again after the loop had found it expired. */
static int32_t timer_expired(int32_t fd, int32_t events, void *data)
{
    struct timer *timer = data;
    uint64_t count;

    if (read(fd, &count, sizeof(count)) > 0) {
        timer->at = INT64_MAX;
        timer->handler(timer->context);
    }
    return 0;
}

struct timer *timer_new(qb_loop_t *loop, enum qb_loop_priority priority, void (*handler)(void *context),
                        void *context)
{
    struct timer *timer = hf_calloc(1, sizeof(*timer));

    *timer = (struct timer){.loop = loop,
                            .handler = handler,
                            .context = context,
                            .fd = timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC),
                            .at = INT64_MAX};
    if (timer->fd < 0 || qb_loop_poll_add(loop, priority, timer->fd, POLLIN, timer, timer_expired) != 0) {
        hf_error_log("cannot create a timer: %s", strerror(errno));
        abort();
    }
    return timer;
}

void timer_free(struct timer *timer)
{
    if (timer == NULL)
        return;
    qb_loop_poll_del(timer->loop, timer->fd);
    close(timer->fd);
    free(timer);
}

void timer_set(struct timer *timer, int64_t at)
{
    struct itimerspec when = {0};

    if (at == timer->at)
        return;
    timer->at = at;
    if (at <= 0)
        when.it_value.tv_nsec = 1; /* Zero would stop the timer. */
    else if (at != INT64_MAX)
        when.it_value = (struct timespec){.tv_sec = at / 1000, .tv_nsec = at % 1000 * 1000000};
    timerfd_settime(timer->fd, TFD_TIMER_ABSTIME, &when, NULL);
}
