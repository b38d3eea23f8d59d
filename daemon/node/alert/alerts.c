/* alerts.c - see alerts.h. Chooses the partition's sender, and passes the node's events to the other files.
 */
#include "daemon/cib/query.h"
#include "daemon/cib/release.h"
#include "daemon/node/alert/private.h"
#include "daemon/node/local/local.h"

enum { AGREEMENT_MS = 8000 /* how long a node waits for the members to agree on a sender */ };

/* --- the sender --- */

static bool can_report(const struct node *node, cib_member member)
{
    char version[CIB_RELEASE_TEXT];

    return cib_member_node(member) == node->self ||
           (cib_replica_member_release(node->replica, member, version) &&
            cib_release_mark(version) >= cib_release_mark("0.3.0"));
}

/* The sender is the coordinator, or the oldest member that can build reports if the coordinator cannot.
 * Returns 0 while the members have not agreed. */
static uint32_t sender_of(const struct node *node)
{
    size_t count;
    const cib_member *members = cib_replica_members(node->replica, &count);
    cib_member coordinator = cib_replica_dc(node->replica);

    if (coordinator == 0 || !cib_replica_in_sync(node->replica))
        return 0;
    if (can_report(node, coordinator))
        return cib_member_node(coordinator);
    for (size_t i = 0; i < count; i++)
        if (can_report(node, members[i]))
            return cib_member_node(members[i]);
    return 0;
}

/* Members that hang can prevent an agreement indefinitely, and the outage must still be reported. */
static void send_without_agreement(struct node *node)
{
    struct alerts *alerts = node->alerts;
    bool sent = alerts->sends;

    if (alerts->alone_at == 0)
        alerts->alone_at = node->now + AGREEMENT_MS;
    alerts->sends = node->now >= alerts->alone_at;
    if (alerts->sends && !sent)
        verdicts_touch(node);
}

bool alerts_group_is_stalled(const struct node *node)
{
    return !node->alerts->chosen && node->alerts->sends;
}

static void choose_sender(struct node *node)
{
    struct alerts *alerts = node->alerts;
    uint32_t sender;

    if (alerts->chosen)
        return;
    sender = sender_of(node);
    alerts->chosen = sender != 0;
    if (!alerts->chosen) {
        send_without_agreement(node);
        return;
    }
    alerts->sends = sender == node->self;
    alerts->alone_at = 0;
    alerts->publish = true;
    verdicts_touch(node);
    if (!alerts->sends)
        delivery_resign(node);
    /* A change of membership may mean that the network works again. */
    for (struct outbox_queue *queue = alerts->outbox.queues; queue != NULL; queue = queue->next)
        queue->due = node->now;
}

/* An older coordinator mails the selected events itself, but knows no webhooks. */
static void send_batches(struct node *node)
{
    for (struct batch *batch; (batch = batches_take(&node->alerts->batches, node->now)) != NULL;) {
        const xmlNode *alert = hf_xml_child_by_id(delivery_alerts(node), "alert", batch->alert);
        bool mail = strcmp(hf_xml_get_or(alert, "path", ""), ALERT_MAIL_PATH) == 0;

        if (mail ? node->is_dc : node->alerts->sends) {
            struct notice *notice =
                delivery_compose(node, (struct notice_input){.kind = NOTICE_EVENTS,
                                                             .findings = verdicts_findings(node),
                                                             .events = &batch->events});

            delivery_queue(node, batch->alert, notice);
            notice_release(notice);
        }
        batch_free(batch);
    }
}

/* --- the CIB --- */

static void publish(struct node *node)
{
    HF_CLEANUP(hf_freep) char *record = verdicts_unpublished(node);
    HF_CLEANUP(hf_freep) char *problems = delivery_problems(node);
    struct hf_buf update = {0};
    char id[12];
    const char *known = cib_document_attribute(cib_replica_document(node->replica),
                                               node_id_text(node->self, id), ALERT_FAILING_ATTRIBUTE);

    node->alerts->publish = false;
    if (record != NULL)
        cib_status_set_attribute(&update, id, ALERT_REPORTED_ATTRIBUTE, record);
    if (problems == NULL ? known != NULL : known == NULL || strcmp(known, problems) != 0)
        cib_status_set_attribute(&update, id, ALERT_FAILING_ATTRIBUTE, problems);
    node_status_update(node, &update, 0);
}

/* Returns whether the first alert that reports health has been added. */
static bool read_configuration(struct node *node)
{
    struct alerts *alerts = node->alerts;
    struct cib_digest digest = cib_document_element_digest(delivery_alerts(node));
    bool wanted = alerts->wants_health;

    if (cib_digest_equal(digest, alerts->digest))
        return false;
    alerts->digest = digest;
    alerts->wants_health = false;
    HF_XML_EACH (alert, delivery_alerts(node), "alert")
        alerts->wants_health |= alert_reports_health(alert);
    delivery_reconfigure(node);
    return alerts->wants_health && !wanted;
}

/* Looking for removed resources visits all of them, which a change of a few attributes must not cost. */
static bool only_sets_attributes(const struct hf_buf *change)
{
    enum { SMALL_BYTES = 4096 };
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;

    if (change->length <= SMALL_BYTES)
        hf_error_free(hf_xml_parse((const char *)change->data, change->length, "change", &document));
    HF_XML_EACH_ANY (operation, xmlDocGetRootElement(document))
        if (!hf_xml_is(operation, "set"))
            return false;
    return document != NULL;
}

void alerts_applied(struct node *node, const struct cib_update *update)
{
    if (update->configuration)
        moves_replanned(node);
    if (update->configuration && !only_sets_attributes(&update->bytes))
        moves_configuration(node);
    if (update->configuration && read_configuration(node)) {
        moves_scan(node);
        verdicts_repeat(node);
    }
    watch_applied(node, update);
    verdicts_touch(node);
}

void alerts_results(struct node *node, const struct cib_update *update)
{
    watch_results(node, update);
    verdicts_touch(node);
}

void alerts_in_sync(struct node *node)
{
    read_configuration(node);
    watch_in_sync(node);
    moves_configuration(node);
    moves_scan(node);
    verdicts_joined(node);
    HF_XML_EACH (state, hf_xml_child(node_cib(node), "status"), "node_state")
        verdicts_adopt(node, cib_transient(state, ALERT_REPORTED_ATTRIBUTE));
    node->alerts->chosen = false;
}

/* --- steps --- */

static void follow_membership(struct node *node, const struct node_event *event)
{
    struct alerts *alerts = node->alerts;
    cib_member coordinator = cib_replica_dc(node->replica);
    bool quorate = cib_replica_quorate(node->replica);

    if (event->type == NODE_VIEW || coordinator != alerts->coordinator ||
        node->n_members != alerts->n_members)
        alerts->chosen = false;
    if (event->type == NODE_LOCK || event->type == NODE_OWN_LOCKS || quorate != alerts->quorate)
        verdicts_touch(node);
    if (node->n_members > alerts->n_members) {
        alerts->joins++;
        moves_replanned(node);
    }
    alerts->n_members = node->n_members;
    alerts->coordinator = coordinator;
    alerts->quorate = quorate;
    choose_sender(node);
}

void alerts_settle(struct node *node, const struct node_event *event)
{
    follow_membership(node, event);
    if (event->type == NODE_REPORTED)
        verdicts_reported(node, event->findings);
    if (event->type == NODE_ALERTED) {
        delivery_ended(node, event);
        trials_ended(node, event);
    }
    moves_settle(node);
    send_batches(node);
    delivery_start(node);
    verdicts_settle(node);
    if (node->alerts->publish && node->alerts->chosen && executor_is_published(node) && !node->farewell)
        publish(node);
    delivery_forget_rules(node);
}

int64_t alerts_deadline(const struct node *node)
{
    const struct alerts *alerts = node->alerts;
    int64_t due = alerts->alone_at != 0 && !alerts->sends ? alerts->alone_at : INT64_MAX;

    due = earlier(due, earlier(verdicts_deadline(node), moves_deadline(alerts->moves)));
    return earlier(due, earlier(batches_deadline(&alerts->batches), outbox_deadline(&alerts->outbox)));
}

struct alerts *alerts_new(const struct node_config *config)
{
    struct alerts *alerts = hf_calloc(1, sizeof(*alerts));

    alerts->watch = watch_new();
    alerts->verdicts = verdicts_new(config);
    alerts->moves = moves_new();
    return alerts;
}

void alerts_free(struct alerts *alerts)
{
    watch_free(alerts->watch);
    verdicts_free(alerts->verdicts);
    moves_free(alerts->moves);
    trials_free(alerts);
    batches_clear(&alerts->batches);
    outbox_clear(&alerts->outbox);
    free(alerts);
}
