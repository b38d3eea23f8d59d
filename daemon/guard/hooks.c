/* hooks.c - see hooks.h. */
#include "daemon/guard/hooks.h"

#include <string.h>

#include "daemon/guard/hooks_view.h"

#define SILENCE (HOOKS_SILENCE_MS * INT64_C(1000000))
#define RETOLD (HOOKS_RETOLD_MS * INT64_C(1000000))

enum { PRIORITY_DEFAULT = 100, PRIORITY_MAX = 254, PRIORITY_OWNER = 255 };

/* A VIP or a sync group that has hooks. */
struct subject {
    char name[GUARD_NAME_MAX + 1]; /* the key */
    enum hook_scope scope;
    struct hook_set set;
    enum hook_state state;
    struct hook_queue queue;
    bool leaving; /* it is removed once its queue is empty */
    /* Only for a VIP. */
    int weight, parted_weight;
    int64_t master_until; /* after the loss of a guard; 0 once a guard has confirmed the state */
    bool fault_stands;    /* the same for FAULT */
    bool monitored;       /* the guard has been told about what it tracks */
    /* Only for a group: the states of its members, one bit each. */
    unsigned members;
};

struct hooks {
    struct sorted subjects[HOOK_SCOPES];
    struct hooks_view view;
    bool have_guard;
    bool in_round; /* reports have arrived, but not yet their GUARD_SYNCED */
    int64_t heard_at, returned_at;
};

/* --- subjects --- */

static struct subject *subject_at(const struct hooks *hooks, enum hook_scope scope, size_t place)
{
    return place < hooks->subjects[scope].count ? hooks->subjects[scope].items[place] : NULL;
}

static struct subject *subject_add(struct hooks *hooks, enum hook_scope scope, const char *name)
{
    struct subject *subject = hf_calloc(1, sizeof(*subject));

    guard_copy(subject->name, sizeof(subject->name), name);
    subject->scope = scope;
    sorted_reserve(&hooks->subjects[scope], 1);
    sorted_insert(&hooks->subjects[scope], subject);
    return subject;
}

static void subject_remove(struct hooks *hooks, struct subject *subject)
{
    while (subject->queue.first != NULL)
        hook_job_end(subject->queue.first);
    hook_set_clear(&subject->set);
    sorted_remove(&hooks->subjects[subject->scope], subject);
    free(subject);
}

/* A VIP without sync_group is a group of one. */
static const char *group_name(const struct subject *vip)
{
    return vip->set.group[0] != '\0' ? vip->set.group : vip->name;
}

static struct subject *group_of(const struct hooks *hooks, const struct subject *vip)
{
    return sorted_find(&hooks->subjects[HOOK_GROUP], group_name(vip));
}

struct hooks *hooks_new(void)
{
    return hf_calloc(1, sizeof(struct hooks));
}

void hooks_free(struct hooks *hooks)
{
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++) {
        for (struct subject *subject; (subject = subject_at(hooks, scope, 0)) != NULL;)
            subject_remove(hooks, subject);
        sorted_free(&hooks->subjects[scope]);
    }
    hooks_view_clear(&hooks->view);
    free(hooks);
}

/* --- transitions --- */

/* As keepalived computes it: the configured priority with the weights of what is tracked, 0 for a group. */
static unsigned effective_priority(const struct subject *subject, const struct hook *hook)
{
    unsigned base = hook->priority != 0 ? hook->priority : subject->set.priority;
    int sum = (int)(base != 0 ? base : PRIORITY_DEFAULT) + subject->weight;

    if (subject->state == HOOK_STOP) /* the members of a group stop one after the other */
        sum += subject->parted_weight;
    if (subject->scope == HOOK_GROUP)
        return 0;
    if (base == PRIORITY_OWNER)
        return base;
    if (sum > PRIORITY_MAX)
        return PRIORITY_MAX;
    return sum < 1 ? 1 : (unsigned)sum;
}

static void enter(struct subject *subject, enum hook_state state)
{
    const enum hook_state order[] = {state, HOOK_NONE};
    struct hook_job job = {.scope = subject->scope, .before = subject->state, .state = state, .first = true};

    if (state == subject->state || state == HOOK_NONE ||
        (state == HOOK_STOP && subject->state == HOOK_NONE) ||
        (state != HOOK_STOP && subject->queue.count >= HOOKS_WAITING_MAX))
        return;
    subject->state = state;
    guard_copy(job.subject, sizeof(job.subject), subject->name);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(order); i++) {
        const char *value = subject->set.values[subject->scope][order[i]];
        struct hook_job *added;

        if (value == NULL)
            continue;
        added = hook_queue_add(&subject->queue, &job, value);
        added->generic = order[i] == HOOK_NONE;
        added->priority = effective_priority(subject, &added->hook);
        job.first = false;
    }
}

static enum hook_state group_state(unsigned members)
{
    static const enum hook_state by_rank[] = {HOOK_MASTER, HOOK_FAULT, HOOK_BACKUP, HOOK_STOP};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(by_rank); i++)
        if (members & 1U << by_rank[i])
            return by_rank[i];
    return HOOK_NONE;
}

static void follow_members(struct hooks *hooks)
{
    struct subject *vip, *group;

    for (size_t i = 0; (vip = subject_at(hooks, HOOK_INSTANCE, i)) != NULL; i++) {
        group = group_of(hooks, vip);
        if (group != NULL && (!vip->leaving || vip->state == HOOK_STOP))
            group->members |= 1U << vip->state;
    }
    for (size_t i = 0; (group = subject_at(hooks, HOOK_GROUP, i)) != NULL; i++) {
        if (group->state == HOOK_NONE && group_state(group->members) == HOOK_MASTER)
            enter(group, HOOK_BACKUP);
        enter(group, group_state(group->members));
        group->leaving = group->members == 0;
        group->members = 0;
    }
}

/* --- the guard --- */

static void follow_guard(struct subject *vip, struct hooks_sight sight, int64_t now)
{
    bool doubtful = (vip->state == HOOK_MASTER && now < vip->master_until && !sight.taken) ||
                    (vip->state == HOOK_FAULT && vip->fault_stands) ||
                    (vip->state == HOOK_NONE && vip->set.tracks && !vip->monitored);

    if (sight.present) {
        vip->weight = sight.weight;
        vip->parted_weight = sight.parted_weight;
    }
    if (sight.state == HOOK_BACKUP && doubtful)
        return;
    vip->master_until = 0;
    vip->fault_stands = false;
    if (vip->state == HOOK_NONE && sight.state == HOOK_MASTER)
        enter(vip, HOOK_BACKUP); /* every VIP begins as BACKUP */
    enter(vip, sight.present ? sight.state : HOOK_STOP);
}

static void follow_all(struct hooks *hooks, int64_t now)
{
    struct subject *vip;

    for (size_t i = 0; (vip = subject_at(hooks, HOOK_INSTANCE, i)) != NULL; i++)
        if (!vip->leaving)
            follow_guard(vip, hooks_view_of(&hooks->view, vip->name), now);
    follow_members(hooks);
}

void hooks_hear(struct hooks *hooks, const struct guard_frame *frame, int64_t now)
{
    hooks->heard_at = now;
    if (frame->type == GUARD_HELLO)
        hooks_view_clear(&hooks->view);
    if (frame->type == GUARD_VIP_STATE || frame->type == GUARD_FITNESS)
        hooks->in_round = true;
    hooks_view_take(&hooks->view, frame);
    if (frame->type != GUARD_SYNCED)
        return;
    if (!hooks->have_guard)
        hooks->returned_at = now;
    hooks->have_guard = true;
    hooks->in_round = false;
    follow_all(hooks, now);
}

void hooks_lose_guard(struct hooks *hooks, int64_t alive_at)
{
    struct subject *vip;

    hooks->have_guard = false;
    for (size_t i = 0; (vip = subject_at(hooks, HOOK_INSTANCE, i)) != NULL; i++) {
        int64_t lease_until = hooks_view_of(&hooks->view, vip->name).lease_until;

        vip->fault_stands = vip->state == HOOK_FAULT;
        if (vip->state == HOOK_MASTER && vip->master_until == 0)
            vip->master_until = lease_until > alive_at ? lease_until : alive_at + SILENCE;
    }
}

bool hooks_have_guard(const struct hooks *hooks)
{
    return hooks->have_guard;
}

/* Without a guard the gates shut by themselves, and nothing reports that. */
static void expire_masters(struct hooks *hooks, int64_t now)
{
    struct subject *vip;
    bool any = false;

    if (hooks->have_guard && now >= hooks->heard_at + SILENCE)
        hooks_lose_guard(hooks, hooks->heard_at);
    for (size_t i = 0; (vip = subject_at(hooks, HOOK_INSTANCE, i)) != NULL; i++) {
        if (vip->master_until == 0 || now < vip->master_until)
            continue;
        vip->master_until = 0;
        if (!vip->leaving)
            enter(vip, HOOK_BACKUP);
        any = true;
    }
    if (any)
        follow_members(hooks);
}

/* --- the agent --- */

/* The group takes each of its hooks from the first member that has it, and keeps a copy for its own stop.
 * state: where a new group begins. */
static void collect_group_hooks(struct hooks *hooks, const char *name, enum hook_state state)
{
    struct subject *group = sorted_find(&hooks->subjects[HOOK_GROUP], name), *vip;
    struct hook_set set = {0};

    for (size_t i = 0; (vip = subject_at(hooks, HOOK_INSTANCE, i)) != NULL; i++) {
        if (vip->leaving || strcmp(group_name(vip), name) != 0)
            continue;
        for (enum hook_state each = 0; each < HOOK_STATES; each++)
            if (set.values[HOOK_GROUP][each] == NULL && vip->set.values[HOOK_GROUP][each] != NULL)
                set.values[HOOK_GROUP][each] = hf_strdup(vip->set.values[HOOK_GROUP][each]);
    }
    if (group == NULL && !hook_set_has(&set, HOOK_GROUP))
        return;
    if (group == NULL) {
        group = subject_add(hooks, HOOK_GROUP, name);
        group->state = state;
    }
    hook_set_clear(&group->set);
    group->set = set;
    group->leaving = false;
}

void hooks_configure(struct hooks *hooks, const char *id, struct hook_set *set)
{
    struct subject *vip = sorted_find(&hooks->subjects[HOOK_INSTANCE], id);
    enum hook_state present = hooks_view_of(&hooks->view, id).state;
    bool is_new = vip == NULL || vip->leaving;
    char former_group[GUARD_NAME_MAX + 1];

    if (vip == NULL)
        vip = subject_add(hooks, HOOK_INSTANCE, id);
    if (is_new) {
        vip->state = present;
        vip->monitored = false;
    }
    guard_copy(former_group, sizeof(former_group), group_name(vip));
    hook_set_clear(&vip->set);
    vip->set = *set;
    *set = (struct hook_set){0};
    vip->leaving = !hook_set_has(&vip->set, HOOK_INSTANCE) && !hook_set_has(&vip->set, HOOK_GROUP);
    collect_group_hooks(hooks, group_name(vip), present);
    if (strcmp(former_group, group_name(vip)) != 0)
        collect_group_hooks(hooks, former_group, present);
}

void hooks_stopped(struct hooks *hooks, const char *id)
{
    struct subject *vip = sorted_find(&hooks->subjects[HOOK_INSTANCE], id);

    if (vip == NULL || vip->leaving)
        return;
    enter(vip, HOOK_STOP);
    vip->leaving = true;
    follow_members(hooks);
}

void hooks_monitored(struct hooks *hooks, const char *id, int64_t now)
{
    struct subject *vip = sorted_find(&hooks->subjects[HOOK_INSTANCE], id);

    if (vip == NULL || !hooks->have_guard)
        return;
    vip->monitored = true;
    if (now - hooks->returned_at >= RETOLD)
        vip->fault_stands = false;
    if (!hooks->in_round && (vip->state == HOOK_NONE || vip->state == HOOK_FAULT))
        follow_all(hooks, now);
}

static bool is_busy(const struct hooks *hooks, const struct subject *vip)
{
    const struct subject *group = group_of(hooks, vip);

    return vip->queue.count > 0 || (group != NULL && group->state == HOOK_STOP && group->queue.count > 0);
}

bool hooks_are_busy(const struct hooks *hooks, const char *id)
{
    const struct subject *subject;

    if (id != NULL) {
        subject = sorted_find(&hooks->subjects[HOOK_INSTANCE], id);
        return subject != NULL && is_busy(hooks, subject);
    }
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (size_t i = 0; (subject = subject_at(hooks, scope, i)) != NULL; i++)
            if (subject->queue.count > 0)
                return true;
    return false;
}

/* --- the shell --- */

static void remove_finished(struct hooks *hooks)
{
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (size_t i = hooks->subjects[scope].count; i-- > 0;) {
            struct subject *subject = subject_at(hooks, scope, i);

            if (subject->leaving &&
                !(scope == HOOK_GROUP ? subject->queue.count > 0 : is_busy(hooks, subject)))
                subject_remove(hooks, subject);
        }
}

struct hook_job *hooks_next(struct hooks *hooks, int64_t now)
{
    struct subject *subject;

    expire_masters(hooks, now);
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (size_t i = 0; (subject = subject_at(hooks, scope, i)) != NULL; i++) {
            struct hook_job *job = hook_queue_advance(&subject->queue, now);

            if (job != NULL)
                return job;
        }
    remove_finished(hooks);
    return NULL;
}

int64_t hooks_deadline(const struct hooks *hooks)
{
    int64_t deadline = hooks->have_guard ? hooks->heard_at + SILENCE : INT64_MAX;
    const struct subject *subject;

    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (size_t i = 0; (subject = subject_at(hooks, scope, i)) != NULL; i++) {
            int64_t due = hook_queue_deadline(&subject->queue);

            if (subject->master_until != 0 && subject->master_until < due)
                due = subject->master_until;
            if (due < deadline)
                deadline = due;
        }
    return deadline;
}

void hooks_save(const struct hooks *hooks, struct hf_buf *text)
{
    const struct subject *subject;

    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (size_t i = 0; (subject = subject_at(hooks, scope, i)) != NULL; i++) {
            const struct hook_job *waiting = hook_queue_waiting(&subject->queue);

            if (!subject->leaving)
                hf_buf_printf(text, "%s %s %s\n", hook_scope_name(scope),
                              hook_state_name(waiting != NULL ? waiting->before : subject->state),
                              subject->name);
        }
}

static void restore_line(struct hooks *hooks, char *line, void (*read)(const char *id, struct hook_set *set))
{
    const char *kind = strsep(&line, " "), *word = strsep(&line, " "), *name = line;
    enum hook_scope scope = strcmp(kind, hook_scope_name(HOOK_GROUP)) == 0 ? HOOK_GROUP : HOOK_INSTANCE;
    struct subject *subject;

    if (name == NULL || !guard_name_ok(name) || strcmp(kind, hook_scope_name(scope)) != 0)
        return;
    if (scope == HOOK_INSTANCE) {
        struct hook_set set = {0};

        read(name, &set);
        hooks_configure(hooks, name, &set);
    }
    subject = sorted_find(&hooks->subjects[scope], name);
    for (enum hook_state state = 0; subject != NULL && state < HOOK_STATES; state++)
        if (strcmp(word, hook_state_name(state)) == 0)
            subject->state = state;
}

void hooks_restore(struct hooks *hooks, const char *text, void (*read)(const char *id, struct hook_set *set))
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy;

    for (char *line; (line = strsep(&rest, "\n")) != NULL;)
        restore_line(hooks, line, read);
}
