/* delivery.c - turns queued notices into runs of holdfast-mail and holdfast-webhook, and takes their results.
 *
 * Each attempt reads the alert's current settings, so a corrected setting also applies to queued notices. */
#include "daemon/cib/query.h"
#include "daemon/node/alert/private.h"
#include "daemon/sched/sched.h"
#include "lib/fields.h"
#include "lib/utf8.h"

const xmlNode *delivery_alerts(const struct node *node)
{
    return cib_section(node_cib(node), "alerts");
}

static bool set_applies(void *context, const xmlNode *set)
{
    struct node *node = context;
    const struct sched_input input = {.now = node->wall, .utc_offset = node->utc_offset, .status_only = true};

    if (node->alerts->rules == NULL)
        hf_error_free(sched_run(node_cib(node)->doc, &input, &node->alerts->rules));
    return node->alerts->rules != NULL &&
           sched_set_applies(node->alerts->rules, set, node_name(node, node->self));
}

void delivery_forget_rules(struct node *node)
{
    sched_output_free(HF_STEAL(node->alerts->rules));
}

static void take_call(void *context, struct alert_call *call)
{
    node_effect_add(context, NODE_ALERT)->alert = call;
}

struct alert_reader delivery_reader(struct node *node)
{
    return (struct alert_reader){
        .alerts = delivery_alerts(node), .applies = set_applies, .take = take_call, .context = node};
}

struct notice *delivery_compose(struct node *node, struct notice_input input)
{
    static const struct notice_events none;

    input.cluster = node->cluster == NULL || *node->cluster == '\0' ? "cluster" : node->cluster;
    input.node = node_name(node, node->self);
    input.time = node->wall;
    input.utc_offset = node->utc_offset;
    if (input.before == NULL)
        input.before = input.findings;
    if (input.events == NULL)
        input.events = &none;
    return notice_new(&input);
}

void delivery_queue(struct node *node, const char *id, struct notice *notice)
{
    const struct alert_reader reader = delivery_reader(node);

    HF_XML_EACH (alert, reader.alerts, "alert") {
        struct alert_list calls = {0};

        if (id == NULL ? !alert_reports_health(alert) : strcmp(hf_xml_get_or(alert, "id", ""), id) != 0)
            continue;
        alert_list_add(&calls, &reader, alert, NULL);
        for (size_t i = 0; i < calls.count; i++)
            outbox_add(&node->alerts->outbox, calls.call[i]->alert, calls.call[i]->recipient, notice,
                       node->now);
        alert_list_clear(&calls);
    }
}

/* --- the programs' input --- */

static void put_setting(struct hf_buf *input, const char *name, const char *value)
{
    if (value == NULL || *value == '\0')
        return;
    hf_buf_printf(input, "%s ", name);
    hf_field_text(input, value);
    hf_buf_putc(input, '\n');
}

static void put_mail(struct hf_buf *input, const struct alert_call *call, const struct notice *notice)
{
    static const char *const settings[] = {"server", "from", "tls", "user", "password_file", "ca_file"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        put_setting(input, settings[i], alert_call_get(call, settings[i], NULL));
    put_setting(input, "to", call->recipient);
    put_setting(input, "subject", notice->subject);
    hf_buf_printf(input, "\n%s", notice->body);
}

static void put_request(struct hf_buf *input, const struct alert_call *call, const struct notice *notice)
{
    static const char *const settings[] = {"authorization", "ca_file", "proxy"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        put_setting(input, settings[i], alert_call_get(call, settings[i], NULL));
    put_setting(input, "url", call->recipient);
    hf_buf_putc(input, '\n');
    notice_render(input, notice, alert_call_get(call, "template", "json"));
}

void delivery_prepare(struct alert_call *call, const struct notice *notice)
{
    struct hf_buf input = {0};

    if (strcmp(call->path, ALERT_MAIL_PATH) == 0)
        put_mail(&input, call, notice);
    else
        put_request(&input, call, notice);
    call->input = hf_buf_take(&input);
    free(call->text);
    call->text = hf_strdup(notice->subject);
}

/* --- attempts --- */

static const xmlNode *alert_of(const struct node *node, const struct outbox_queue *queue)
{
    return hf_xml_child_by_id(delivery_alerts(node), "alert", queue->alert);
}

/* Returns NULL if the recipient was deleted or disabled. */
static struct alert_call *call_for(struct node *node, const struct outbox_queue *queue)
{
    const struct alert_reader reader = delivery_reader(node);
    const xmlNode *alert = alert_of(node, queue);
    struct alert_list calls = {0};
    struct alert_call *found = NULL;

    if (alert_is_builtin(hf_xml_get_or(alert, "path", "")))
        alert_list_add(&calls, &reader, alert, NULL);
    for (size_t i = 0; i < calls.count && found == NULL; i++)
        if (strcmp(calls.call[i]->recipient, queue->recipient) == 0)
            found = HF_STEAL(calls.call[i]);
    alert_list_clear(&calls);
    return found;
}

void delivery_start(struct node *node)
{
    for (struct outbox_queue *queue; (queue = outbox_due(&node->alerts->outbox, node->now)) != NULL;) {
        struct alert_call *call = call_for(node, queue);

        if (call == NULL) {
            outbox_remove(&node->alerts->outbox, queue);
            node->alerts->publish = true;
            continue;
        }
        call->ticket = queue->ticket;
        delivery_prepare(call, queue->waiting[0].notice);
        take_call(node, call);
    }
}

static char *shown_recipient(const struct node *node, const struct outbox_queue *queue)
{
    return alert_shown_recipient(hf_xml_get_or(alert_of(node, queue), "path", ""), queue->recipient);
}

void delivery_ended(struct node *node, const struct node_event *event)
{
    struct outbox_queue *queue = outbox_by_ticket(&node->alerts->outbox, event->alerted.ticket);
    int status = event->alerted.status;
    bool refused = status == HF_REFUSED || status == HF_USAGE;

    if (queue == NULL)
        return;
    if (refused || (status != 0 && queue->failures == 0)) {
        HF_CLEANUP(hf_freep) char *recipient = shown_recipient(node, queue);

        node_log(node, LOG_WARNING, "alert %s: delivery to %s failed and %s be retried: %s", queue->alert,
                 recipient, refused ? "will not" : "will", event->alerted.reason);
        node_record(node, (struct event_record){.kind = RECORD_DETAIL});
    }
    outbox_result(queue,
                  status == 0 ? OUTBOX_SENT
                  : refused   ? OUTBOX_REFUSED
                              : OUTBOX_AGAIN,
                  event->alerted.reason, node->now);
    node->alerts->publish = true;
}

void delivery_reconfigure(struct node *node)
{
    for (struct outbox_queue *queue = node->alerts->outbox.queues, *next; queue != NULL; queue = next) {
        struct alert_call *call = call_for(node, queue);

        next = queue->next;
        if (call == NULL || queue->count == 0)
            outbox_remove(&node->alerts->outbox, queue);
        else
            queue->due = node->now;
        alert_call_free(call);
    }
    delivery_forget_rules(node);
    node->alerts->publish = true;
}

void delivery_resign(struct node *node)
{
    for (struct outbox_queue *queue = node->alerts->outbox.queues, *next; queue != NULL; queue = next) {
        next = queue->next;
        if (queue->count == 0 || alert_reports_health(alert_of(node, queue)))
            outbox_remove(&node->alerts->outbox, queue);
    }
}

char *delivery_problems(const struct node *node)
{
    struct hf_buf text = {0};

    for (const struct outbox_queue *queue = node->alerts->outbox.queues; queue != NULL; queue = queue->next) {
        HF_CLEANUP(hf_freep) char *recipient = shown_recipient(node, queue);

        if (queue->problem == NULL)
            continue;
        hf_buf_printf(&text, "%s%s", text.length > 0 ? "\n" : "", queue->alert);
        hf_field_put(&text, recipient);
        hf_field_put(&text, queue->problem);
    }
    return text.length == 0 ? NULL : hf_utf8_clean(hf_buf_take(&text), HF_CHARS_LINES);
}
