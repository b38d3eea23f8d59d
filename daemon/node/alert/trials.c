/* trials.c - serves `holdfast alert test`: one delivery attempt from this node to every recipient. */
#include "daemon/cib/acl_path.h"
#include "daemon/node/alert/private.h"

enum { TRIALS_MAX = 4 };

struct attempt {
    char *alert, *recipient, *shown;
    uint64_t ticket; /* 0 once the result is known */
    const char *result;
    char *reason;
};

struct trial {
    struct trial *next;
    uint64_t client;
    struct attempt *attempts;
    size_t count, capacity;
};

static struct attempt *add_attempt(struct trial *trial, const xmlNode *alert, const char *recipient)
{
    hf_grow(&trial->attempts, &trial->capacity, trial->count + 1, sizeof(*trial->attempts));
    trial->attempts[trial->count] =
        (struct attempt){.alert = hf_strdup(hf_xml_get_or(alert, "id", "")),
                         .recipient = hf_strdup(recipient),
                         .shown = alert_shown_recipient(hf_xml_get_or(alert, "path", ""), recipient),
                         .result = "failed"};
    return &trial->attempts[trial->count++];
}

static void remove_trial(struct trial **at)
{
    struct trial *trial = *at;

    *at = trial->next;
    for (size_t i = 0; i < trial->count; i++) {
        free(trial->attempts[i].alert);
        free(trial->attempts[i].recipient);
        free(trial->attempts[i].shown);
        free(trial->attempts[i].reason);
    }
    free(trial->attempts);
    free(trial);
}

static void put_attribute(struct hf_buf *out, const char *name, const char *value)
{
    if (value == NULL)
        return;
    hf_buf_printf(out, " %s=\"", name);
    hf_buf_xml(out, value);
    hf_buf_putc(out, '"');
}

static void reply_if_complete(struct node *node, struct trial **at)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (size_t i = 0; i < (*at)->count; i++) {
        const struct attempt *attempt = &(*at)->attempts[i];

        if (attempt->ticket != 0)
            return;
        hf_buf_puts(&text, "<delivery");
        put_attribute(&text, "alert", attempt->alert);
        put_attribute(&text, "recipient", attempt->shown);
        put_attribute(&text, "result", attempt->result);
        put_attribute(&text, "reason", attempt->reason);
        hf_buf_puts(&text, "/>");
    }
    node_reply(node, (*at)->client, NULL, NULL, hf_buf_text(&text));
    remove_trial(at);
}

/* An agent gets a true and harmless event of a kind that it knows: this node is a member. */
static void try_alert(struct node *node, struct trial *trial, const xmlNode *alert,
                      const struct notice *notice)
{
    const struct alert_reader reader = delivery_reader(node);
    char id[12];
    const struct alert_event event = {.kind = ALERT_NODE,
                                      .node = node_name(node, node->self),
                                      .node_id = node_id_text(node->self, id),
                                      .desc = "member",
                                      .test = true};
    struct alert_list calls = {0};

    alert_list_add(&calls, &reader, alert, &event);
    if (!alert_enabled(&reader, alert))
        add_attempt(trial, alert, "")->result = "disabled";
    else if (calls.count == 0)
        add_attempt(trial, alert, "")->reason = hf_strdup("the alert has no enabled recipient");
    for (size_t i = 0; i < calls.count; i++) {
        struct alert_call *call = HF_STEAL(calls.call[i]);

        call->ticket = add_attempt(trial, alert, call->recipient)->ticket = ++node->alerts->outbox.tickets;
        call->timeout_ms = (uint32_t)earlier(call->timeout_ms, ALERT_TEST_MS);
        if (alert_is_builtin(call->path))
            delivery_prepare(call, notice);
        reader.take(node, call);
    }
    alert_list_clear(&calls);
}

/* The results show recipients and the output of agents, so the user must be allowed to write the whole
 * alert. */
static bool may_test(const struct node *node, const char *id)
{
    HF_CLEANUP(hf_freep) char *one = id == NULL ? hf_strdup("/alert") : cib_acl_path("id", id);
    HF_CLEANUP(hf_freep) char *all = hf_asprintf("/cib/configuration/alerts%s/descendant-or-self::*", one);

    return node->asker_acl == NULL || cib_acl_may_write(node->asker_acl, node_cib(node), all);
}

static struct hf_error *check_request(const struct node *node, const char *id)
{
    size_t running = 0;

    for (const struct trial *trial = node->alerts->trials; trial != NULL; trial = trial->next)
        running++;
    if (!may_test(node, id))
        return hf_error_new(HF_REFUSED,
                            "user %s may not test %s\nhint: a test requires write permission for the alert",
                            node->asker, id == NULL ? "all alerts" : "this alert");
    if (id != NULL && hf_xml_child_by_id(delivery_alerts(node), "alert", id) == NULL)
        return hf_error_new(HF_REFUSED, "alert '%s' does not exist", id);
    if (hf_xml_child(delivery_alerts(node), "alert") == NULL)
        return hf_error_new(HF_REFUSED, "no alert is configured\n"
                                        "hint: add one with 'holdfast configure alert mail smtp to ADDRESS'");
    return running < TRIALS_MAX ? NULL : hf_error_new(HF_REFUSED, "too many alert tests are running");
}

void alerts_test(struct node *node, uint64_t client, const char *id)
{
    struct hf_error *error = check_request(node, id);
    struct notice *notice;
    struct trial *trial;

    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    trial = hf_calloc(1, sizeof(*trial));
    *trial = (struct trial){.next = node->alerts->trials, .client = client};
    node->alerts->trials = trial;
    notice = delivery_compose(
        node, (struct notice_input){.kind = NOTICE_TEST, .findings = verdicts_findings(node)});
    HF_XML_EACH (alert, delivery_alerts(node), "alert")
        if (id == NULL || strcmp(hf_xml_get_or(alert, "id", ""), id) == 0)
            try_alert(node, trial, alert, notice);
    notice_release(notice);
    reply_if_complete(node, &node->alerts->trials);
}

static void end_attempt(struct node *node, struct attempt *attempt, const struct node_event *event)
{
    struct outbox_queue *queue = outbox_find(&node->alerts->outbox, attempt->alert, attempt->recipient);

    attempt->ticket = 0;
    if (event->alerted.status != 0) {
        attempt->reason = hf_strdup(event->alerted.reason);
        return;
    }
    attempt->result = "delivered";
    if (queue != NULL)
        outbox_reset(queue);
    node->alerts->publish = true;
}

void trials_ended(struct node *node, const struct node_event *event)
{
    for (struct trial **at = &node->alerts->trials; *at != NULL; at = &(*at)->next) {
        for (size_t i = 0; i < (*at)->count; i++) {
            if ((*at)->attempts[i].ticket != event->alerted.ticket)
                continue;
            end_attempt(node, &(*at)->attempts[i], event);
            reply_if_complete(node, at);
            return;
        }
    }
}

void trials_free(struct alerts *alerts)
{
    while (alerts->trials != NULL)
        remove_trial(&alerts->trials);
}
