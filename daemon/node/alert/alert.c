/* alert.c - see alert.h. */
#include "daemon/node/alert/alert.h"

#include <inttypes.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/sched.h"
#include "lib/secret.h"
#include "lib/xml.h"

enum { TIMEOUT_MS = 30000, TIMEOUT_MAX_MS = 3600000 };

#define TIMESTAMP_FORMAT "%H:%M:%S.%06N"

static const struct {
    const char *name, *select;
} kinds[] = {
    [ALERT_NODE] = {"node", "select_nodes"},
    [ALERT_FENCING] = {"fencing", "select_fencing"},
    [ALERT_RESOURCE] = {"resource", "select_resources"},
    [ALERT_ATTRIBUTE] = {"attribute", "select_attributes"},
};

/* --- words --- */

const char *alert_result_text(int64_t status, int64_t rc)
{
    static const struct {
        int code;
        const char *text;
    } codes[] = {{0, "OK"},
                 {1, "Error occurred"},
                 {2, "Invalid parameter"},
                 {3, "Unimplemented"},
                 {4, "Insufficient privileges"},
                 {5, "Not installed"},
                 {6, "Not configured"},
                 {7, "Not running"},
                 {8, "Promoted"},
                 {9, "Failed in promoted role"},
                 {190, "Service is active but might fail soon"},
                 {191, "Service is promoted but might fail soon"}};
    static const char *const statuses[] = {
        "complete",          "Cancelled",     "Timed Out",
        "Not supported",     "Error",         "Hard error",
        "Fatal error",       "Not installed", "Internal communication failure",
        "Cannot execute now"};

    if (status != 0)
        return status > 0 && status < (int64_t)HF_ARRAY_LENGTH(statuses) ? statuses[status] : "Unknown";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(codes); i++)
        if (codes[i].code == rc)
            return codes[i].text;
    return "Unknown exit status";
}

static const char *result_text(const struct alert_event *event)
{
    return event->desc != NULL ? event->desc : alert_result_text(event->status, event->rc);
}

char *alert_event_text(const struct alert_event *event)
{
    switch (event->kind) {
    case ALERT_NODE:
        return hf_asprintf("Node %s is now %s", event->node, event->desc);
    case ALERT_FENCING:
        return hf_asprintf("Fencing: %s", event->desc);
    case ALERT_RESOURCE:
        return hf_asprintf("%s of %s on %s: %s", event->task, event->resource, event->node,
                           result_text(event));
    case ALERT_ATTRIBUTE:
        return event->value == NULL
                   ? hf_asprintf("Attribute %s of %s was removed", event->name, event->node)
                   : hf_asprintf("Attribute %s of %s is now %s", event->name, event->node, event->value);
    }
    return hf_strdup("");
}

bool alert_event_is_bad(const struct alert_event *event)
{
    if (event->kind == ALERT_NODE)
        return strcmp(event->desc, "lost") == 0;
    return event->kind == ALERT_FENCING || event->status != 0 || event->rc != event->target_rc;
}

char *alert_shown_recipient(const char *path, const char *recipient)
{
    return strcmp(path, ALERT_WEBHOOK_PATH) == 0 || alert_is_url(recipient) ? hf_secret_masked_url(recipient)
                                                                            : hf_secret_masked(recipient);
}

/* --- what an alert wants --- */

static bool names_attribute(const xmlNode *select, const char *name)
{
    if (name == NULL || hf_xml_child(select, "attribute") == NULL)
        return true;
    HF_XML_EACH (attribute, select, "attribute")
        if (strcmp(hf_xml_get_or(attribute, "name", ""), name) == 0)
            return true;
    return false;
}

/* An alert without a selection receives everything except attribute events. */
static bool wants(const xmlNode *alert, enum alert_kind kind, const char *name)
{
    const xmlNode *select = hf_xml_child(alert, "select");
    const xmlNode *chosen = hf_xml_child(select, kinds[kind].select);

    if (hf_xml_child(select, NULL) == NULL)
        return kind != ALERT_ATTRIBUTE;
    return chosen != NULL && (kind != ALERT_ATTRIBUTE || names_attribute(chosen, name));
}

static bool is_builtin(const xmlNode *alert)
{
    return alert_is_builtin(hf_xml_get_or(alert, "path", ""));
}

bool alert_reports_health(const xmlNode *alert)
{
    return is_builtin(alert) && hf_xml_child(hf_xml_child(alert, "select"), NULL) == NULL;
}

bool alert_collects(const xmlNode *alert, const struct alert_event *event)
{
    return is_builtin(alert) && !alert_reports_health(alert) && wants(alert, event->kind, event->name);
}

bool alert_wanted(const xmlNode *alerts, enum alert_kind kind, const char *name)
{
    HF_XML_EACH (alert, alerts, "alert")
        if (wants(alert, kind, name))
            return true;
    return false;
}

/* --- settings --- */

static const char *meta(const struct alert_reader *reader, const xmlNode *element, const char *name,
                        const char *missing)
{
    const struct cib_rules rules = {reader->applies, reader->context};
    const char *value = cib_value(element, CIB_META, name, &rules);

    return value != NULL ? value : missing;
}

/* A recipient's own setting, else its alert's. */
static const char *setting(const struct alert_reader *reader, const xmlNode *alert, const xmlNode *recipient,
                           const char *name, const char *missing)
{
    return meta(reader, recipient, name, meta(reader, alert, name, missing));
}

bool alert_enabled(const struct alert_reader *reader, const xmlNode *element)
{
    bool value = true;

    hf_parse_bool(meta(reader, element, "enabled", NULL), &value);
    return value;
}

static uint32_t timeout_of(const struct alert_reader *reader, const xmlNode *alert, const xmlNode *recipient)
{
    int64_t ms;

    if (!sched_parse_interval(setting(reader, alert, recipient, "timeout", "30s"), &ms) || ms <= 0)
        return TIMEOUT_MS;
    return ms < TIMEOUT_MAX_MS ? (uint32_t)ms : TIMEOUT_MAX_MS;
}

/* --- the environment --- */

static struct alert_variable *find(const struct alert_call *call, const char *name)
{
    for (uint32_t i = 0; i < call->n_env; i++)
        if (strcmp(call->env[i].name, name) == 0)
            return &call->env[i];
    return NULL;
}

const char *alert_call_get(const struct alert_call *call, const char *name, const char *missing)
{
    const struct alert_variable *pair = find(call, name);

    return pair == NULL ? missing : pair->value;
}

static void put(struct alert_call *call, const char *name, const char *value)
{
    struct alert_variable *pair = find(call, name);

    if (pair == NULL) {
        call->env = hf_realloc(call->env, call->n_env + 1, sizeof(*call->env));
        pair = &call->env[call->n_env++];
        *pair = (struct alert_variable){.name = hf_strdup(name)};
    }
    free(pair->value);
    pair->value = hf_strdup(value == NULL ? "" : value);
}

/* Scripts that were written for ocf:pacemaker:ClusterMon read CRM_notify_*. */
static void put_fact(struct alert_call *call, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep) char *alert = hf_asprintf("CRM_alert_%s", name);
    HF_CLEANUP(hf_freep) char *notify = hf_asprintf("CRM_notify_%s", name);

    put(call, alert, value);
    put(call, notify, value);
}

static void put_number(struct alert_call *call, const char *name, int64_t value)
{
    char text[24];

    snprintf(text, sizeof(text), "%" PRId64, value);
    put_fact(call, name, text);
}

static void put_event(struct alert_call *call, const struct alert_event *event)
{
    put_fact(call, "kind", kinds[event->kind].name);
    put_fact(call, "version", HF_VERSION);
    put_fact(call, "recipient", call->recipient);
    put_fact(call, "node", event->node);
    if (event->test)
        put(call, "HOLDFAST_ALERT_TEST", "1");
    switch (event->kind) {
    case ALERT_NODE:
        put_fact(call, "nodeid", event->node_id);
        put_fact(call, "desc", event->desc);
        break;
    case ALERT_FENCING:
        put_fact(call, "task", event->task);
        put_fact(call, "desc", event->desc);
        put_number(call, "rc", event->rc);
        break;
    case ALERT_RESOURCE:
        put_fact(call, "rsc", event->resource);
        put_fact(call, "task", event->task);
        put_fact(call, "desc", result_text(event));
        put_number(call, "interval", event->interval_ms);
        put_number(call, "target_rc", event->target_rc);
        put_number(call, "status", event->status);
        put_number(call, "rc", event->rc);
        put_number(call, "exec_time", event->exec_time_ms);
        break;
    case ALERT_ATTRIBUTE:
        put_fact(call, "nodeid", event->node_id);
        put_fact(call, "attribute_name", event->name);
        put_fact(call, "attribute_value", event->value);
        break;
    }
}

static void put_settings(const struct alert_reader *reader, struct alert_call *call, const xmlNode *element)
{
    const struct cib_rules rules = {reader->applies, reader->context};
    HF_CLEANUP(cib_values_free) struct cib_values values = {0};

    cib_values_add(&values, element, CIB_PARAMETERS, &rules);
    for (size_t i = 0; i < values.count; i++)
        if (*values.at[i].name != '\0' && strchr(values.at[i].name, '=') == NULL)
            put(call, values.at[i].name, values.at[i].value);
}

/* --- calls --- */

/* recipient is the <recipient> element, or NULL.  to is the recipient value for the call. */
static void add_call(struct alert_list *list, const struct alert_reader *reader,
                     const struct alert_event *event, const xmlNode *alert, const xmlNode *recipient,
                     const char *to)
{
    struct alert_call *call = hf_calloc(1, sizeof(*call));

    call->alert = hf_strdup(hf_xml_get_or(alert, "id", ""));
    call->path = hf_strdup(hf_xml_get_or(alert, "path", ""));
    call->recipient = hf_strdup(to);
    call->timestamp_format =
        hf_strdup(setting(reader, alert, recipient, "timestamp-format", TIMESTAMP_FORMAT));
    call->timeout_ms = timeout_of(reader, alert, recipient);
    if (!is_builtin(alert)) {
        call->text = alert_event_text(event);
        put_event(call, event);
    }
    put_settings(reader, call, alert);
    put_settings(reader, call, recipient);
    hf_grow(&list->call, &list->capacity, list->count + 1, sizeof(struct alert_call *));
    list->call[list->count++] = call;
}

/* The recipient of a mail may list several addresses. */
static void add_addresses(struct alert_list *list, const struct alert_reader *reader,
                          const struct alert_event *event, const xmlNode *alert, const xmlNode *recipient)
{
    HF_CLEANUP(hf_freep) char *addresses = hf_strdup(hf_xml_get_or(recipient, "value", ""));

    for (char *rest = addresses, *to; (to = strsep(&rest, " ,")) != NULL;)
        if (*to != '\0')
            add_call(list, reader, event, alert, recipient, to);
}

void alert_list_add(struct alert_list *list, const struct alert_reader *reader, const xmlNode *alert,
                    const struct alert_event *event)
{
    if (!alert_enabled(reader, alert))
        return;
    if (hf_xml_child(alert, "recipient") == NULL && !is_builtin(alert))
        add_call(list, reader, event, alert, NULL, "");
    HF_XML_EACH (recipient, alert, "recipient") {
        if (!alert_enabled(reader, recipient))
            continue;
        if (strcmp(hf_xml_get_or(alert, "path", ""), ALERT_MAIL_PATH) == 0)
            add_addresses(list, reader, event, alert, recipient);
        else
            add_call(list, reader, event, alert, recipient, hf_xml_get_or(recipient, "value", ""));
    }
}

void alert_list_clear(struct alert_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        alert_call_free(list->call[i]);
    free(list->call);
    *list = (struct alert_list){0};
}

void alert_calls(const struct alert_reader *reader, const struct alert_event *event)
{
    struct alert_list list = {0};

    HF_XML_EACH (alert, reader->alerts, "alert")
        if (!is_builtin(alert) && wants(alert, event->kind, event->name))
            alert_list_add(&list, reader, alert, event);
    for (size_t i = 0; i < list.count; i++)
        reader->take(reader->context, list.call[i]);
    free(list.call);
}

void alert_call_free(struct alert_call *call)
{
    if (call == NULL)
        return;
    free(call->alert);
    free(call->path);
    free(call->recipient);
    free(call->timestamp_format);
    free(call->text);
    free(call->input);
    for (uint32_t i = 0; i < call->n_env; i++) {
        free(call->env[i].name);
        free(call->env[i].value);
    }
    free(call->env);
    free(call);
}
