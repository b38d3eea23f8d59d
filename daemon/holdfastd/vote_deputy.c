/* vote_deputy.c - see vote_deputy.h. */
#include "daemon/holdfastd/vote_deputy.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"

struct vote_deputy {
    const char *device;
    votequorum_handle_t handle;
    int fd, stop;
    pthread_t thread;
    pthread_mutex_t mutex; /* protects the brief, and is held while voting */
    struct vote_brief brief;
};

static bool earns_vote(const struct vote_brief *brief, const uint32_t *nodes, size_t count)
{
    if (hf_boottime_ms() >= brief->expires_ms)
        return false;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < brief->n_owners; k++)
            if (nodes[i] == brief->owners[k])
                return true;
    return false;
}

static void on_nodes(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring, uint32_t count,
                     uint32_t nodes[])
{
    struct vote_deputy *deputy;
    void *from = NULL;

    if (votequorum_context_get(handle, &from) != CS_OK || from == NULL)
        return;
    deputy = from;
    pthread_mutex_lock(&deputy->mutex);
    if (ring.seq != deputy->brief.ring.seq || ring.nodeid != deputy->brief.ring.nodeid)
        votequorum_qdevice_poll(handle, deputy->device, earns_vote(&deputy->brief, nodes, count), ring);
    pthread_mutex_unlock(&deputy->mutex);
}

/* The main loop notices a lost corosync through its own connection. */
static void *serve(void *context)
{
    struct vote_deputy *deputy = context;
    struct pollfd waits[] = {{.fd = deputy->fd, .events = POLLIN}, {.fd = deputy->stop, .events = POLLIN}};

    for (;;) {
        int ready = poll(waits, HF_ARRAY_LENGTH(waits), -1);

        if (ready < 0 && errno == EINTR)
            continue;
        if (ready < 0 || waits[1].revents != 0 || waits[0].revents != POLLIN ||
            votequorum_dispatch(deputy->handle, CS_DISPATCH_ALL) != CS_OK)
            return NULL;
    }
}

/* Signals belong to the main loop. */
static bool start_thread(struct vote_deputy *deputy)
{
    sigset_t all, before;
    bool started;

    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    started = pthread_create(&deputy->thread, NULL, serve, deputy) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return started;
}

static void deputy_free(struct vote_deputy *deputy)
{
    if (deputy->handle != 0)
        votequorum_finalize(deputy->handle);
    if (deputy->stop >= 0)
        close(deputy->stop);
    pthread_mutex_destroy(&deputy->mutex);
    free(deputy);
}

struct vote_deputy *vote_deputy_start(const char *device)
{
    votequorum_callbacks_t callbacks = {.votequorum_nodelist_notify_fn = on_nodes};
    struct vote_deputy *deputy = hf_calloc(1, sizeof(*deputy));
    votequorum_handle_t handle;

    deputy->device = device;
    deputy->stop = eventfd(0, EFD_CLOEXEC);
    pthread_mutex_init(&deputy->mutex, NULL);
    if (votequorum_initialize(&handle, &callbacks) == CS_OK)
        deputy->handle = handle;
    if (deputy->stop < 0 || deputy->handle == 0 || votequorum_context_set(handle, deputy) != CS_OK ||
        votequorum_fd_get(handle, &deputy->fd) != CS_OK ||
        votequorum_trackstart(handle, 0, CS_TRACK_CHANGES_ONLY) != CS_OK || !start_thread(deputy)) {
        deputy_free(deputy);
        return NULL;
    }
    return deputy;
}

void vote_deputy_brief(struct vote_deputy *deputy, const struct vote_brief *brief)
{
    pthread_mutex_lock(&deputy->mutex);
    deputy->brief = *brief;
    pthread_mutex_unlock(&deputy->mutex);
}

void vote_deputy_stop(struct vote_deputy *deputy)
{
    if (deputy == NULL)
        return;
    eventfd_write(deputy->stop, 1);
    pthread_join(deputy->thread, NULL);
    deputy_free(deputy);
}
