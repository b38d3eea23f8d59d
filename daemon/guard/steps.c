/* steps.c - the results of prepare and announce steps, which holdfast-hookd runs.
 *
 * The guard never waits for that daemon.  It keeps renewing its locks, and applies the timeout itself if no
 * result comes.  Only a prepare step can affect ownership; an announce step's result is merely reported. */
#include "daemon/guard/private.h"

#define NO_RESULT "holdfast-hookd did not report a result"

enum {
    GRACE_MS = 250,         /* for holdfast-hookd to kill a step at its timeout, and to report that */
    BARRED_FIRST_MS = 2000, /* after on-failure=release, the node does not try again for this time, */
    BARRED_DOUBLINGS = 4,   /* which doubles with each further failure */
    REMEMBERED_MS = 600000, /* how long a failed prepare step is reported, and makes the node a last choice */
    ANNOUNCE_GRACE_MS = 2000,
};

static void steps_record(struct vip *vip, enum step_kind kind, enum step_outcome outcome, const char *reason)
{
    vip->steps.outcomes[kind] = outcome;
    COPY_TEXT(vip->steps.reasons[kind], reason);
}

/* --- prepare --- */

static void steps_forget_failure(struct vip *vip, enum step_outcome outcome)
{
    steps_record(vip, STEP_PREPARE, outcome, "");
    vip->steps.releases = 0;
    vip->steps.barred_until = 0;
}

static void steps_prepared(struct guard *guard, struct vip *vip, bool succeeded, const char *reason)
{
    struct steps *steps = &vip->steps;
    bool releases = !succeeded && vip->config.steps.releases;

    steps->pending = false;
    steps->ticket = 0;
    if (succeeded) {
        steps_forget_failure(vip, STEP_SUCCEEDED);
    } else {
        update_log(guard, LOG_ERR, "VIP %s: the prepare step failed, and this node %s: %s", vip->config.id,
                   releases ? "gives up the VIP" : "serves without it", reason);
        steps_record(vip, STEP_PREPARE, STEP_FAILED, reason);
        steps->failed_at = guard->now;
    }
    if (releases) {
        steps->barred_until =
            guard->now + (BARRED_FIRST_MS * MS << earlier(steps->releases, BARRED_DOUBLINGS));
        steps->releases++;
        group_give_way(guard, vip->group, "");
    }
    health_check(guard, vip);
}

static void steps_open(struct guard *guard, struct group *group)
{
    group->holding = group->held = false;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        vip->steps.released = vip->steps.held && vip->role != ROLE_STOPPING;
        vip->steps.held = vip->steps.held && !vip->steps.released;
    }
    group->open_until = 0; /* so that a VIP that joined a serving group is opened too */
    gates_open(guard, group, group->granted_until);
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        if (!vip->steps.released || !family_all_master(vip))
            continue;
        family_route(guard, vip, true);
        family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_REFRESH});
    }
    agenda_touch(guard, group);
}

void steps_settle(struct guard *guard, struct group *group)
{
    group->prepare_due = NEVER;
    for (struct vip *vip = group->vips; vip != NULL && group->holding; vip = vip->next) {
        struct steps *steps = &vip->steps;
        int64_t due = steps->deadline + GRACE_MS * MS;

        if (vip->role == ROLE_STOPPING || vip->config.steps.prepare_ms == 0)
            steps->pending = false;
        if (steps->pending && guard->now >= due)
            steps_prepared(guard, vip, false, NO_RESULT);
        else if (steps->pending)
            group->prepare_due = earlier(group->prepare_due, due);
    }
    if (group->holding && group->prepare_due == NEVER && guard->now < group->granted_until)
        steps_open(guard, group);
}

/* --- announce --- */

static void steps_announced(struct guard *guard, struct vip *vip, bool succeeded, const char *reason)
{
    enum step_outcome before = vip->steps.outcomes[STEP_ANNOUNCE];
    bool verified = before == STEP_SUCCEEDED || before == STEP_LAPSED;

    if (succeeded)
        steps_record(vip, STEP_ANNOUNCE, STEP_SUCCEEDED, "");
    else
        steps_record(vip, STEP_ANNOUNCE, verified ? STEP_LAPSED : STEP_FAILED, reason);
    agenda_touch_vip(guard, vip);
}

/* The first result takes a start and a monitor. */
static bool steps_announce_is_overdue(const struct guard *guard, const struct vip *vip)
{
    return vip->steps.ticket != 0 && !vip->steps.held &&
           vip->steps.outcomes[STEP_ANNOUNCE] == STEP_NO_RESULT &&
           guard->now - vip->steps.announced_at >
               (2 * vip->config.steps.announce_ms + ANNOUNCE_GRACE_MS) * MS;
}

/* --- entry points --- */

void steps_result(struct guard *guard, const struct guard_step_result *result)
{
    struct vip *vip = sorted_find(&guard->vips, result->id);

    if (vip == NULL || result->ticket == 0 || result->ticket != vip->steps.ticket)
        return;
    if (vip->steps.pending)
        steps_prepared(guard, vip, result->succeeded, result->reason);
    else if (!vip->steps.held)
        steps_announced(guard, vip, result->succeeded, result->reason);
}

void steps_check_all(struct guard *guard)
{
    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];

        if (vip->steps.outcomes[STEP_PREPARE] == STEP_FAILED &&
            guard->now - vip->steps.failed_at >= REMEMBERED_MS * MS)
            steps_forget_failure(vip, STEP_NO_RESULT);
        if (steps_announce_is_overdue(guard, vip))
            steps_announced(guard, vip, false, NO_RESULT);
    }
}

void steps_inherit(struct vip *draft, const struct vip *old)
{
    const struct vip_steps *now = &draft->config.steps, *before = &old->config.steps;

    draft->steps = old->steps;
    if (now->prepare_ms != before->prepare_ms || now->prepare_hash != before->prepare_hash)
        steps_forget_failure(draft, STEP_NO_RESULT);
    /* A prepare step that was removed must end, and changed addresses must be announced. */
    if (!draft->steps.pending || now->prepare_ms == 0)
        draft->steps.ticket = 0;
}

/* --- reports --- */

static bool steps_gates_are_open(const struct vip *vip)
{
    for (unsigned i = 0; i < vip->config.address_count; i++)
        if (vip->addresses[i]->gate != GATE_OPEN || vip->addresses[i]->state.until == 0)
            return false;
    return vip_serves(vip) && vip->group->open_until != 0 && vip->role != ROLE_STOPPING;
}

static enum step_phase steps_phase(const struct vip *vip)
{
    if (vip->steps.held)
        return vip->steps.pending ? STEP_PHASE_PREPARING : STEP_PHASE_WAITING;
    return vip->config.steps.announce_ms > 0 && steps_gates_are_open(vip) ? STEP_PHASE_SERVING
                                                                          : STEP_PHASE_IDLE;
}

static void steps_tell(struct guard *guard, const uint64_t *client, const struct vip *vip)
{
    update_tell(guard, client, GUARD_STEPS, &vip->steps.told, sizeof(vip->steps.told));
}

void steps_tell_changes(struct guard *guard, struct vip *vip)
{
    struct steps *steps = &vip->steps;
    struct guard_steps *told = &steps->told;
    enum step_phase phase = steps_phase(vip);
    bool same;

    if (phase == STEP_PHASE_IDLE || phase == STEP_PHASE_WAITING)
        steps->ticket = 0;
    if (phase != STEP_PHASE_SERVING || steps->ticket == 0)
        steps_record(vip, STEP_ANNOUNCE, STEP_NO_RESULT, "");
    if (phase == STEP_PHASE_SERVING && steps->ticket == 0) {
        steps->ticket = holds_new_ticket(guard);
        steps->announced_at = guard->now;
    }
    same = told->phase == phase && told->ticket == steps->ticket;
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
        same = same && told->outcomes[kind] == steps->outcomes[kind] &&
               strcmp(told->reasons[kind], steps->reasons[kind]) == 0;
    if (same)
        return;
    COPY_TEXT(told->id, vip->config.id);
    told->phase = phase;
    told->ticket = steps->ticket;
    told->token = steps->ticket != 0 && vip->group->lock != NULL ? vip->group->lock->token : 0;
    told->deadline = phase == STEP_PHASE_PREPARING ? steps->deadline : 0;
    memcpy(told->outcomes, steps->outcomes, sizeof(told->outcomes));
    memcpy(told->reasons, steps->reasons, sizeof(told->reasons));
    steps_tell(guard, NULL, vip);
}

void steps_tell_client(struct guard *guard, uint64_t client, const struct vip *vip)
{
    if (vip->steps.told.id[0] != '\0')
        steps_tell(guard, &client, vip);
}
