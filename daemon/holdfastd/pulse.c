/* pulse.c - see pulse.h. */
#include "daemon/holdfastd/pulse.h"

#include <linux/sockios.h>
#include <signal.h>
#include <sys/ioctl.h>

#include "daemon/holdfastd/timer.h"
#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/log.h"

enum { INTERVAL_MS = 5000, MISSES = 3 };

struct pulse {
    struct timer *timer;
    const char *name;
    pid_t pid;
    int fd, misses;
    void (*ping)(void *context);
    void *context;
};

static void pulse_on_timer(void *data)
{
    struct pulse *pulse = data;
    int unread = 0;

    ioctl(pulse->fd, SIOCOUTQ, &unread);
    pulse->misses = unread > 0 ? pulse->misses + 1 : 0;
    if (pulse->misses == 0) {
        pulse->ping(pulse->context);
    } else if (pulse->misses == MISSES) {
        hf_warn("%s does not respond; restarting it", pulse->name);
        kill(pulse->pid, SIGKILL);
    }
    timer_set(pulse->timer, hf_boottime_ms() + INTERVAL_MS);
}

struct pulse *pulse_start(qb_loop_t *loop, const char *name, pid_t pid, int fd, void (*ping)(void *context),
                          void *context)
{
    struct pulse *pulse = hf_calloc(1, sizeof(*pulse));

    *pulse = (struct pulse){.name = name, .pid = pid, .fd = fd, .ping = ping, .context = context};
    pulse->timer = timer_new(loop, QB_LOOP_LOW, pulse_on_timer, pulse);
    timer_set(pulse->timer, hf_boottime_ms() + INTERVAL_MS);
    return pulse;
}

void pulse_stop(struct pulse *pulse)
{
    if (pulse == NULL)
        return;
    timer_free(pulse->timer);
    free(pulse);
}
