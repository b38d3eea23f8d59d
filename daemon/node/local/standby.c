/* standby.c - takes over a gated resource before corosync has noticed that its node is lost.
 *
 * Corosync delivers nothing from the failure of a node until its token timeout has passed, so no decision is
 * possible in that time.  The coordinator therefore sends the successor its start or promotion in advance
 * (coordinator/succession.c).  The successor bids for the resource's lock, and winning it proves that the old
 * instance is silent.  Two more conditions keep it from acting on an outdated order:
 *
 * - The ring must be stalled.  If it is not, the lock may have been released for a planned stop, and the
 *   coordinator can decide as usual.
 * - The ring must have worked a moment ago.  Otherwise the other nodes may have excluded this one, and have
 *   made changes that it has not seen.
 *
 * The node tests both by sending a message to itself, the pulse. */
#include "daemon/node/local/private.h"

enum {
    STALL_MS = 100, /* a working ring delivers a pulse within this time */
    PULSE_MIN_MS = 100,
};

struct order {
    struct order *next;
    struct operation action;
    char *after;    /* the resources that must be running here first, separated by spaces */
    uint64_t test;  /* the pulse that was sent when the lock was won, or 0 */
    int64_t won_at; /* ms */
};

struct standby {
    struct order *orders;
    bool unpublished;
    uint64_t pulse; /* the number of the latest pulse */
    bool awaited;   /* it has not been delivered yet */
    int64_t sent_at;
    int64_t valid_until;
};

/* Corosync cannot exclude a node in less than its consensus timeout, which is over half of notice_ms. */
static int64_t validity_ms(const struct node *node)
{
    return node->notice_ms / 2;
}

/* A failure just before a pulse must leave time for the lease to expire, with the same again in reserve. */
static int64_t pulse_interval_ms(const struct node *node)
{
    return (validity_ms(node) - quorum_own_lock(node)->lease_ms - STALL_MS) / 2;
}

bool standby_is_useful(const struct node *node)
{
    return quorum_own_lock(node)->configured && !quorum_own_lock(node)->drains &&
           pulse_interval_ms(node) >= PULSE_MIN_MS;
}

/* --- orders --- */

static void free_order(struct order *order)
{
    operation_clear(&order->action);
    free(order->after);
    free(order);
}

/* Removes the order that *link points to. */
static void drop(struct node *node, struct order **link)
{
    struct order *order = *link;

    *link = order->next;
    leases_reserve(node, &order->action, false);
    node->local->standby->unpublished = true;
    free_order(order);
}

void standby_cancel(struct node *node)
{
    struct standby *standby = node->local->standby;

    while (standby->orders != NULL)
        drop(node, &standby->orders);
    standby->awaited = false;
    standby->valid_until = standby->sent_at = 0;
}

void standby_ordered(struct node *node, const struct node_message *message)
{
    struct standby *standby = node->local->standby;
    struct order *order;

    if (!standby_is_useful(node) || !node->local->executor.known)
        return;
    order = hf_calloc(1, sizeof(*order));
    operation_copy(&order->action, &message->action);
    order->after = hf_strdup(message->text);
    order->next = standby->orders;
    standby->orders = order;
    standby->unpublished = true;
    leases_reserve(node, &order->action, true);
}

static void publish(struct node *node)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    struct hf_buf update = {0};
    char id[12];

    for (const struct order *order = node->local->standby->orders; order != NULL; order = order->next)
        hf_buf_printf(&list, "%s%s", list.length > 0 ? " " : "", order->action.resource);
    cib_status_set_attribute(&update, node_id_text(node->self, id), HISTORY_STANDBY,
                             list.length > 0 ? hf_buf_text(&list) : NULL);
    node_status_update(node, &update, 0);
    node->local->standby->unpublished = false;
}

void standby_publish_again(struct standby *standby)
{
    standby->unpublished = true;
}

/* --- the pulse --- */

static void send_pulse(struct node *node)
{
    struct standby *standby = node->local->standby;

    standby->awaited = true;
    standby->sent_at = node->now;
    node_send(node, &(struct node_message){
                        .kind = NODE_MESSAGE_PULSE, .to = node->self, .ticket = ++standby->pulse});
    node_send_bundle(node);
}

void standby_pulse_delivered(struct node *node, uint64_t pulse)
{
    struct standby *standby = node->local->standby;

    if (standby->awaited && pulse == standby->pulse) {
        standby->awaited = false;
        standby->valid_until = standby->sent_at + validity_ms(node);
    }
    for (struct order **link = &standby->orders; *link != NULL;) {
        if ((*link)->test != 0 && (*link)->test <= pulse)
            drop(node, link);
        else
            link = &(*link)->next;
    }
}

/* --- taking over --- */

static bool are_running(const struct node *node, const char *resources)
{
    while (*(resources += strspn(resources, " ")) != '\0') {
        size_t length = strcspn(resources, " ");
        HF_CLEANUP(hf_freep) char *resource = hf_strndup(resources, length);

        if (!vip_is_promoted(node, resource) && !leases_is_serving(node, resource))
            return false;
        resources += length;
    }
    return true;
}

static bool is_due(const struct node *node, const struct order *order)
{
    return order->test != 0 && node->now >= order->won_at + STALL_MS &&
           node->now < node->local->standby->valid_until && node->local->executor.attached &&
           are_running(node, order->after);
}

/* The monitor of the unpromoted role would report the promoted instance as failed. */
static void cancel_monitors(struct node *node, const char *resource)
{
    HF_XML_EACH (op, executor_history_of(node, resource), "lrm_rsc_op") {
        int64_t interval_ms = 0;

        if (hf_parse_int64(hf_xml_get(op, "interval"), &interval_ms) && interval_ms > 0)
            executor_cancel(node, &(struct operation){.resource = resource,
                                                      .task = hf_xml_get_or(op, "operation", "monitor"),
                                                      .interval_ms = (uint32_t)interval_ms});
    }
}

static void take_over(struct node *node, const struct operation *action)
{
    node_log(node, LOG_NOTICE, "%s: the lease of its previous node has expired; running %s here",
             action->resource, action->task);
    if (strcmp(action->task, "promote") == 0)
        cancel_monitors(node, action->resource);
    executor_begin(node, action);
}

void standby_settle(struct node *node)
{
    struct standby *standby = node->local->standby;
    bool test = false;
    uint64_t token;

    for (struct order **link = &standby->orders; *link != NULL;) {
        struct order *order = *link;

        if (!leases_token(node, order->action.resource, &token)) {
            order->test = 0;
        } else if (order->test == 0) {
            order->test = standby->pulse + 1;
            order->won_at = node->now;
            test = true;
        } else if (is_due(node, order)) {
            take_over(node, &order->action);
            drop(node, link);
            continue;
        }
        link = &order->next;
    }
    if (test || (standby->orders != NULL && !standby->awaited &&
                 node->now >= standby->sent_at + pulse_interval_ms(node)))
        send_pulse(node);
    if (standby->unpublished && executor_is_published(node) && cib_replica_in_sync(node->replica))
        publish(node);
}

int64_t standby_deadline(const struct node *node)
{
    const struct standby *standby = node->local->standby;
    int64_t deadline = INT64_MAX;

    if (standby->orders != NULL && !standby->awaited)
        deadline = standby->sent_at + pulse_interval_ms(node);
    for (const struct order *order = standby->orders; order != NULL; order = order->next)
        if (order->test != 0 && order->won_at + STALL_MS > node->now && order->won_at + STALL_MS < deadline)
            deadline = order->won_at + STALL_MS;
    return deadline;
}

struct standby *standby_new(void)
{
    return hf_calloc(1, sizeof(struct standby));
}

void standby_free(struct standby *standby)
{
    for (struct order *order; (order = standby->orders) != NULL;) {
        standby->orders = order->next;
        free_order(order);
    }
    free(standby);
}
