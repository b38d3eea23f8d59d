/* role.c - the role that the cluster assigns to a VIP on this node.
 *
 * A VIP initially stands back, so that the scheduler chooses its first master.  Once it has seen a master, it
 * becomes a candidate, and the guards can move it on their own. */
#include "daemon/guard/private.h"

static const struct role_transition {
    enum role from;
    enum role_event event;
    enum role to;
    const char *why;
} role_transitions[] = {
    /* clang-format off */
    {ROLE_STANDING_BACK, ROLE_ON_PROMOTE,      ROLE_PROMOTED,      "it was promoted"},
    {ROLE_STANDING_BACK, ROLE_ON_MASTER_HEARD, ROLE_CANDIDATE,     "it can back up the current master"},
    {ROLE_STANDING_BACK, ROLE_ON_ADMITTED,     ROLE_CANDIDATE,     "its priority is no longer 0"},
    {ROLE_STANDING_BACK, ROLE_ON_STOP,         ROLE_STOPPING,      "it is stopped"},
    {ROLE_CANDIDATE,     ROLE_ON_PROMOTE,      ROLE_PROMOTED,      "it was promoted"},
    {ROLE_CANDIDATE,     ROLE_ON_DEMOTE,       ROLE_STANDING_BACK, "it was demoted"},
    {ROLE_CANDIDATE,     ROLE_ON_STOP,         ROLE_STOPPING,      "it is stopped"},
    {ROLE_PROMOTED,      ROLE_ON_MASTER_HEARD, ROLE_CANDIDATE,     "another node has become MASTER"},
    {ROLE_PROMOTED,      ROLE_ON_DEMOTE,       ROLE_STANDING_BACK, "it was demoted"},
    {ROLE_PROMOTED,      ROLE_ON_STOP,         ROLE_STOPPING,      "it is stopped"},
    /* clang-format on */
};

void role_step(struct guard *guard, struct vip *vip, enum role_event event)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(role_transitions); i++) {
        const struct role_transition *transition = &role_transitions[i];

        if (transition->from != vip->role || transition->event != event)
            continue;
        update_log(guard, LOG_DEBUG, "VIP %s: %s", vip->config.id, transition->why);
        vip->role = transition->to;
        guard->unsaved = true;
        agenda_touch_vip(guard, vip);
        return;
    }
}

bool role_takes_over(const struct vip *vip)
{
    int priority = vip->given_priority >= 0 ? vip->given_priority : vip->config.priority;

    return vip->role == ROLE_PROMOTED || (vip->role == ROLE_CANDIDATE && priority != 0);
}
