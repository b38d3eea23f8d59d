/* carriers.c - see carriers.h. */
#include "daemon/guardd/carriers.h"

#include <string.h>
#include <unistd.h>

#include "lib/clock.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum {
    LINKWATCH_MS = 1100, /* the kernel's delay, and a margin */
    POLL_MS = 5,         /* the pause between two rounds, for every POLLS_PER_PAUSE interfaces */
    POLLS_PER_PAUSE = 2,
};

struct watched {
    char name[GUARD_INTERFACE_MAX + 1];
    int ifindex;
    bool working;
};

struct carriers {
    struct network *network;
    struct blocking_calls *errands;
    carriers_handler *handler;
    void *context;
    struct watched *watched;
    size_t count, capacity;
    int netlink;    /* for the thread */
    size_t pending; /* polls that have no result yet */
    int64_t poll_at, poll_until;
};

struct carriers *carriers_new(struct network *network, struct blocking_calls *errands,
                              carriers_handler *handler, void *context)
{
    struct carriers *carriers = hf_calloc(1, sizeof(*carriers));

    *carriers = (struct carriers){.network = network,
                                  .errands = errands,
                                  .handler = handler,
                                  .context = context,
                                  .netlink = network_open_requests(),
                                  .poll_at = NEVER};
    return carriers;
}

void carriers_free(struct carriers *carriers)
{
    if (carriers == NULL)
        return;
    if (carriers->netlink >= 0)
        close(carriers->netlink);
    free(carriers->watched);
    free(carriers);
}

void carriers_watch(struct carriers *carriers, const struct guard_network *seen)
{
    hf_grow(&carriers->watched, &carriers->capacity, seen->count, sizeof(*carriers->watched));
    carriers->count = seen->count;
    for (size_t i = 0; i < seen->count; i++) {
        const struct guard_interface *interface = &seen->interfaces[i];
        struct watched *watched = &carriers->watched[i];

        memcpy(watched->name, interface->name, sizeof(watched->name));
        watched->ifindex = interface->ifindex;
        watched->working = interface->up && interface->carrier;
    }
}

bool carriers_any_failed(const struct carriers *carriers)
{
    for (size_t i = 0; i < carriers->count; i++) {
        const struct watched *watched = &carriers->watched[i];
        struct network_interface found;

        if (watched->working &&
            !(network_find(carriers->network, watched->name, &found) && found.up && found.carrier))
            return true;
    }
    return false;
}

/* --- polling --- */

static void poll_run(struct blocking_call *errand)
{
    const struct carriers *carriers = errand->context;

    errand->results[0] = network_ask_carrier_lost(carriers->netlink, errand->subject);
}

static void poll_again(struct carriers *carriers)
{
    carriers->poll_at = hf_boottime_ns() + (int64_t)(carriers->count / POLLS_PER_PAUSE + 1) * POLL_MS * MS;
}

static void poll_done(const struct blocking_call *errand)
{
    struct carriers *carriers = errand->context;

    if (--carriers->pending == 0)
        poll_again(carriers);
    if (network_set_carrier_lost(carriers->network, errand->subject, errand->results[0]))
        carriers->handler(carriers->context);
}

void carriers_poll(struct carriers *carriers, int64_t now)
{
    carriers->poll_until = now + LINKWATCH_MS * MS;
    if (carriers->pending == 0 && carriers->poll_at == NEVER)
        carriers->poll_at = now;
}

int64_t carriers_deadline(const struct carriers *carriers)
{
    return carriers->poll_at;
}

void carriers_tick(struct carriers *carriers, int64_t now)
{
    if (now < carriers->poll_at)
        return;
    carriers->poll_at = NEVER;
    if (now >= carriers->poll_until) { /* The kernel's own flags are up to date again. */
        if (network_forget_lost_carriers(carriers->network))
            carriers->handler(carriers->context);
        return;
    }
    for (size_t i = 0; i < carriers->count; i++) {
        const struct blocking_call errand = {
            .run = poll_run, .done = poll_done, .context = carriers, .subject = carriers->watched[i].ifindex};

        if (errand.subject != 0 && blocking_calls_add(carriers->errands, &errand))
            carriers->pending++;
    }
    if (carriers->pending == 0)
        poll_again(carriers);
}
