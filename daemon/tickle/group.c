/* group.c - see group.h. */
#include "daemon/tickle/group.h"

#include <corosync/cpg.h>
#include <poll.h>

#include "lib/alloc.h"

#define GROUP_NAME "holdfast-tickle"
#define RECONNECT_NS UINT64_C(500000000)

enum { DISPATCH_MAX = 16 /* messages in one turn of the loop */ };

struct group {
    qb_loop_t *loop;
    struct group_handlers on;
    cpg_handle_t cpg; /* 0 while there is no connection */
    int fd;
    uint32_t self;
    qb_loop_timer_handle reconnect;
};

static struct group *group_of(cpg_handle_t handle)
{
    void *context = NULL;

    cpg_context_get(handle, &context);
    return context;
}

static void group_on_message(cpg_handle_t handle, const struct cpg_name *name, uint32_t node, uint32_t pid,
                             void *bytes, size_t length)
{
    const struct group *group = group_of(handle);

    if (node != group->self)
        group->on.message(group->on.context, node, bytes, length);
}

static void group_on_members(cpg_handle_t handle, const struct cpg_name *name,
                             const struct cpg_address *members, size_t member_count,
                             const struct cpg_address *left, size_t left_count,
                             const struct cpg_address *joined, size_t joined_count)
{
    const struct group *group = group_of(handle);

    group->on.members(group->on.context, member_count > 1, joined_count > 0);
}

static void group_connect(void *data);

static void group_retry(struct group *group)
{
    if (group->cpg != 0)
        cpg_finalize(group->cpg);
    group->cpg = 0;
    qb_loop_timer_add(group->loop, QB_LOOP_LOW, RECONNECT_NS, group, group_connect, &group->reconnect);
}

static int32_t group_on_ready(int32_t fd, int32_t events, void *data)
{
    struct group *group = data;
    cs_error_t result = (events & (POLLHUP | POLLNVAL | POLLERR)) != 0 ? CS_ERR_LIBRARY : CS_OK;

    for (int i = 0; i < DISPATCH_MAX && result == CS_OK; i++)
        result = cpg_dispatch(group->cpg, CS_DISPATCH_ONE_NONBLOCKING);
    if (result == CS_OK || result == CS_ERR_TRY_AGAIN)
        return 0;
    qb_loop_poll_del(group->loop, fd);
    group_retry(group);
    group->on.members(group->on.context, false, false);
    return 0;
}

static void group_connect(void *data)
{
    struct group *group = data;
    cpg_model_v1_data_t model = {
        .model = CPG_MODEL_V1, .cpg_deliver_fn = group_on_message, .cpg_confchg_fn = group_on_members};
    const struct cpg_name name = {.length = sizeof(GROUP_NAME) - 1, .value = GROUP_NAME};

    group->reconnect = 0;
    if (cpg_model_initialize(&group->cpg, CPG_MODEL_V1, (cpg_model_data_t *)&model, group) != CS_OK)
        group->cpg = 0;
    if (group->cpg == 0 || cpg_local_get(group->cpg, &group->self) != CS_OK ||
        cpg_fd_get(group->cpg, &group->fd) != CS_OK || cpg_join(group->cpg, &name) != CS_OK ||
        qb_loop_poll_add(group->loop, QB_LOOP_MED, group->fd, POLLIN, group, group_on_ready) != 0)
        group_retry(group);
}

struct group *group_open(qb_loop_t *loop, const struct group_handlers *handlers)
{
    struct group *group = hf_calloc(1, sizeof(*group));

    *group = (struct group){.loop = loop, .on = *handlers};
    group_connect(group);
    return group;
}

bool group_send(struct group *group, const void *bytes, size_t length)
{
    const struct iovec part = {(void *)bytes, length};

    return group->cpg != 0 && cpg_mcast_joined(group->cpg, CPG_TYPE_AGREED, &part, 1) == CS_OK;
}

void group_close(struct group *group)
{
    if (group->cpg != 0) {
        qb_loop_poll_del(group->loop, group->fd);
        cpg_finalize(group->cpg);
    }
    if (group->reconnect != 0)
        qb_loop_timer_del(group->loop, group->reconnect);
    free(group);
}
