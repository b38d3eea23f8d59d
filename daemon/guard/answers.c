/* answers.c - answers an agent's order once it has succeeded or can no longer succeed. */
#include "daemon/guard/private.h"

/* How long a promotion without a lock, or with a fault, waits while another node is MASTER. */
enum { PATIENCE_MS = 1000 };

struct request *answers_expect(struct guard *guard, const struct guard_event *order)
{
    const struct guard_frame *frame = order->frame;
    struct request *request = &guard->requests[guard->request_count++];

    *request = (struct request){.client = order->client,
                                .type = frame->type,
                                .begun = guard->now,
                                .until = NEVER,
                                .answer.serial = frame->serial};
    COPY_TEXT(request->vip, frame->type == GUARD_VIP_START ? frame->vip.id : frame->vip_order.id);
    return request;
}

void answers_accept(struct request *request)
{
    request->decided = request->answer.done = true;
}

void answers_refuse(struct request *request, const char *format, ...)
{
    va_list arguments;

    request->decided = true;
    va_start(arguments, format);
    vsnprintf(request->answer.text, sizeof(request->answer.text), format, arguments);
    va_end(arguments);
}

/* Without a lock, nothing forces the other node to yield.  Fail early so that the coordinator can demote
 * it.  A node with a fault also fails early, because the promotion holds up the monitor that would notice its
 * recovery. */
bool answers_overtaken(struct guard *guard, const struct vip *vip)
{
    int64_t patience = PATIENCE_MS * MS + vip->config.preempt_delay_ms * MS;
    bool waits = false;

    for (size_t i = 0; i < guard->request_count; i++) {
        struct request *request = &guard->requests[i];

        if (request->type != GUARD_VIP_PROMOTE || strcmp(request->vip, vip->config.id) != 0)
            continue;
        waits = true;
        if ((vip->group->right != VRRP_RIGHT_LOCK || !vip->health.sound) &&
            guard->now - request->begun >= patience)
            request->until = guard->now;
    }
    return waits;
}

/* Returns a VIP that keeps the whole group from serving here, or NULL. */
static const struct vip *answers_unfit_member(const struct group *group)
{
    const struct vip *vip = group->vips;

    while (vip != NULL && (vip->health.fit || vip->role == ROLE_STOPPING))
        vip = vip->next;
    return vip;
}

static void answers_refuse_promotion(const struct guard *guard, struct request *request,
                                     const struct vip *vip)
{
    const char *id = vip->config.id, *holder = locks_holder(guard, vip->group->lock);
    const struct vip *unfit = answers_unfit_member(vip->group);
    char master[46];

    guard_address_text(&vip->state.master, master);
    if (vip->steps.held)
        answers_refuse(request, "VIP %s is not MASTER yet: a prepare step is still running", id);
    else if (vip->health.fault[0] != '\0')
        answers_refuse(request, "VIP %s is not MASTER yet: %s", id, vip->health.fault);
    else if (unfit != NULL)
        answers_refuse(request, "VIP %s is not MASTER yet: VIP %s in its sync group has a fault: %s", id,
                       unfit->config.id, unfit->health.fault);
    else if (vip->group->right == VRRP_RIGHT_LOCK)
        answers_refuse(request, "VIP %s is not MASTER yet: it has not acquired the lock %s%s%s", id,
                       vip->group->name, holder[0] == '\0' ? "" : ", which is held by ", holder);
    else if (!group_has_right(guard, vip->group))
        answers_refuse(request, "VIP %s is not MASTER: this node is not quorate", id);
    else if (vip->state.master_heard && vip->state.master_priority > 0)
        answers_refuse(request, "VIP %s is not MASTER: %s is, with priority %u", id, master,
                       vip->state.master_priority);
    else
        answers_refuse(request, "VIP %s is not MASTER yet", id);
}

/* A stop, a demotion or a promotion; other orders are decided where they are carried out. */
static void answers_decide(const struct guard *guard, struct request *request)
{
    const struct vip *vip = sorted_find(&guard->vips, request->vip);

    if (request->type != GUARD_VIP_PROMOTE) {
        if (vip == NULL || (request->type == GUARD_VIP_DEMOTE && group_is_idle(vip->group)))
            answers_accept(request);
    } else if (vip == NULL || vip->role == ROLE_STOPPING) {
        answers_refuse(request, "VIP %s was stopped in the meantime", request->vip);
    } else if (vip_serves(vip)) {
        answers_accept(request);
    } else if (guard->now >= request->until || answers_unfit_member(vip->group) != NULL) {
        answers_refuse_promotion(guard, request, vip);
    }
}

void answers_send(struct guard *guard)
{
    for (size_t i = guard->request_count; i-- > 0;) {
        struct request *request = &guard->requests[i];

        if (!request->decided)
            answers_decide(guard, request);
        if (!request->decided)
            continue;
        if (!request->answer.done)
            update_log(guard, LOG_WARNING, "%s", request->answer.text);
        update_tell(guard, &request->client, GUARD_ANSWER, &request->answer, sizeof(request->answer));
        *request = guard->requests[--guard->request_count];
    }
}

int64_t answers_deadline(const struct guard *guard)
{
    int64_t deadline = NEVER;

    for (size_t i = 0; i < guard->request_count; i++)
        deadline = earlier(deadline, guard->requests[i].until);
    return deadline;
}
