/* shutdown_request.c - see shutdown_request.h. */
#include "daemon/holdfastd/shutdown_request.h"

#include <corosync/cfg.h>
#include <poll.h>

#include "daemon/holdfastd/corosync_calls.h"
#include "lib/alloc.h"
#include "lib/log.h"

struct shutdown_request {
    qb_loop_t *loop;
    bool (*busy)(void *context);
    void *context;
    bool attached;
    corosync_cfg_handle_t handle;
    int fd;
};

/* libcfg gives its callback no context. */
static struct shutdown_request *asked;

static void on_shutdown(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
    COROSYNC_LIMIT_CALLS();
    bool refused = flags == COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST && asked->busy(asked->context);

    if (refused)
        hf_warn("refused to let corosync stop while resources run on this node\n"
                "hint: use 'holdfast cluster stop'");
    else
        hf_notice("corosync ends");
    corosync_cfg_replyto_shutdown(handle,
                                  refused ? COROSYNC_CFG_SHUTDOWN_FLAG_NO : COROSYNC_CFG_SHUTDOWN_FLAG_YES);
}

static void detach(struct shutdown_request *consent)
{
    if (!consent->attached)
        return;
    qb_loop_poll_del(consent->loop, consent->fd);
    corosync_cfg_finalize(consent->handle);
    consent->attached = false;
}

static int32_t on_ready(int32_t fd, int32_t events, void *data)
{
    struct shutdown_request *consent = data;

    if ((events & (POLLERR | POLLHUP | POLLNVAL)) == 0 &&
        corosync_cfg_dispatch(consent->handle, CS_DISPATCH_ALL) == CS_OK)
        return 0;
    detach(consent);
    return -1;
}

struct shutdown_request *shutdown_request_open(qb_loop_t *loop, bool (*busy)(void *context), void *context)
{
    struct shutdown_request *consent = hf_calloc(1, sizeof(*consent));

    *consent = (struct shutdown_request){.loop = loop, .busy = busy, .context = context};
    asked = consent;
    return consent;
}

void shutdown_request_attach(struct shutdown_request *consent)
{
    COROSYNC_LIMIT_CALLS();
    const corosync_cfg_callbacks_t callbacks = {.corosync_cfg_shutdown_callback = on_shutdown};

    if (consent->attached || corosync_cfg_initialize(&consent->handle, &callbacks) != CS_OK)
        return;
    if (corosync_cfg_fd_get(consent->handle, &consent->fd) != CS_OK ||
        corosync_cfg_trackstart(consent->handle, 0) != CS_OK ||
        qb_loop_poll_add(consent->loop, QB_LOOP_LOW, consent->fd, POLLIN, consent, on_ready) != 0) {
        hf_warn("cannot register for corosync shutdown requests (cfg)");
        corosync_cfg_finalize(consent->handle);
        return;
    }
    consent->attached = true;
}

void shutdown_request_close(struct shutdown_request *consent)
{
    if (consent == NULL)
        return;
    detach(consent);
    asked = NULL;
    free(consent);
}
