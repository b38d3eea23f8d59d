/* verdicts.c - has the shell build reports, and announces their changes as alerts and in the event log.
 *
 * Only the partition's sender builds reports. It publishes what it has announced, and every member keeps the
 * latest such record on disk. A new sender therefore announces only what has changed since, and repeats the
 * current state if its predecessor had not finished delivering. */
#include "daemon/cib/query.h"
#include "daemon/node/alert/health.h"
#include "daemon/node/alert/private.h"
#include "daemon/node/quorum/quorum.h"

#define KEPT_RECORD "#alerts" /* not a valid resource name */

enum {
    QUIET_MS = 1000,    /* a report waits until nothing has changed for this long, */
    BUSY_MS = 3000,     /* but no longer than this */
    STARTUP_MS = 10000, /* a new daemon gives the other nodes time to join */
    JOINING_MS = 2000,  /* the members publish their state again within this time */
    RECHECK_MS = 5000,  /* some findings depend on the time, so reports go on at growing intervals */
    RECHECK_MAX_MS = 600000,
    EVENTS_KEEP_MS = 20000, /* for events that cause no notice on this node */
    BYTES_PER_MS = 1000,    /* of configuration on all nodes; a large cluster is examined less often */
};

struct verdicts {
    struct health health;
    bool delivering; /* the pending record is this node's, and its notices are in the outbox */
    bool repeat;
    bool building;
    bool dirty;
    int64_t began, joined_at, dirty_since, touched_at, built_at;
    struct notice_events events;
    int64_t noted_at, events_due;
    int64_t events_sent_at[HEALTH_FLAPS]; /* of the latest notices with urgent events, oldest first */
};

/* Returns the finding that the line names, or NULL. */
static const struct finding *log_verdict(struct node *node, enum record_type kind, const struct findings *now,
                                         const struct findings *before)
{
    const struct notice_input input = {
        .findings = now, .before = before, .events = &(struct notice_events){.count = 0}};
    HF_CLEANUP(hf_buf_free) struct hf_buf headline = {0};
    const struct finding *named = notice_headline(&headline, &input);

    node_log(node, LOG_NOTICE, "cluster %s is %s", node->cluster == NULL ? "" : node->cluster,
             hf_buf_text(&headline));
    node_record(node, (struct event_record){.kind = kind, .subject = verdict_name(findings_verdict(now))});
    return named;
}

/* --- the record --- */

static void keep_record(struct node *node)
{
    struct node_effect *effect = node_effect_add(node, NODE_KEEP);

    effect->resource = hf_strdup(KEPT_RECORD);
    effect->bytes = health_encode(&node->alerts->verdicts->health.reported);
    effect->length = strlen(effect->bytes);
}

/* The serial follows the clock, so that merging partitions agree on what the recipients were told last. */
static void revise_record(struct node *node)
{
    struct verdicts *verdicts = node->alerts->verdicts;
    struct health_record *record = &verdicts->health.reported;

    record->serial = (uint64_t)later((int64_t)record->serial + 1, node->wall * 1000 + node->self % 1000);
    record->pending = verdicts->delivering = outbox_holds(&node->alerts->outbox, NOTICE_HEALTH);
    node->alerts->publish = true;
    keep_record(node);
}

void verdicts_joined(struct node *node)
{
    node->alerts->verdicts->joined_at = node->now;
}

/* The log would date a problem from the moment of joining, although it may have ended before. */
static bool is_outdated(const struct node *node, const struct findings *findings)
{
    return findings_find(findings, FINDING_NO_QUORUM, NULL, NULL) != NULL ||
           (findings_verdict(findings) != VERDICT_HEALTHY &&
            node->now < node->alerts->verdicts->joined_at + JOINING_MS);
}

void verdicts_adopt(struct node *node, const char *record)
{
    struct verdicts *verdicts = node->alerts->verdicts;
    const struct findings *findings = verdicts_findings(node);
    enum verdict before = findings_verdict(findings);

    if (record == NULL || !health_adopt(&verdicts->health, record))
        return;
    /* The timeline needs the verdict even if the sender is lost later. A returning minority's is outdated. */
    if (!node->alerts->sends && findings_verdict(findings) != before && !is_outdated(node, findings))
        log_verdict(node, RECORD_ADOPTED, findings, findings);
    verdicts->delivering = false;
    if (!node->alerts->sends && !verdicts->health.reported.pending)
        notice_events_clear(&verdicts->events);
    keep_record(node);
}

char *verdicts_unpublished(const struct node *node)
{
    const struct health_record *record = &node->alerts->verdicts->health.reported;
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (record->serial == 0)
        return NULL;
    text = health_encode(record);
    HF_XML_EACH (state, hf_xml_child(node_cib(node), "status"), "node_state") {
        const char *known = cib_transient(state, ALERT_REPORTED_ATTRIBUTE);

        if (known != NULL && strcmp(known, text) == 0)
            return NULL;
    }
    return HF_STEAL(text);
}

const struct findings *verdicts_findings(const struct node *node)
{
    return &node->alerts->verdicts->health.reported.findings;
}

/* --- announcing --- */

static void log_finding(struct node *node, enum record_type kind, const struct finding *finding)
{
    node_log(node, LOG_NOTICE, "%s: %s", kind == RECORD_FINDING ? "problem" : "resolved", finding->message);
    node_record(node, (struct event_record){
                          .kind = kind, .subject = finding_code_name(finding->code), .node = finding->node});
}

/* Consequences are left out, and a new verdict names its cause itself. */
static void log_changes(struct node *node, const struct health *health)
{
    const struct findings *now = &health->current, *before = &health->reported.findings;
    enum verdict verdict = findings_verdict(now);
    const struct finding *named =
        verdict == findings_verdict(before) ? NULL : log_verdict(node, RECORD_VERDICT, now, before);

    for (size_t i = 0; i < now->count && i < HEALTH_FINDINGS_MAX; i++)
        if (&now->item[i] != named && now->item[i].cause == FINDING_NONE &&
            !health_lists(before, &now->item[i]))
            log_finding(node, RECORD_FINDING, &now->item[i]);
    for (size_t i = 0; i < before->count && verdict != VERDICT_HEALTHY; i++) {
        const struct finding *old = &before->item[i];

        if (old->cause == FINDING_NONE && findings_resolve(now, old))
            log_finding(node, RECORD_RESOLVED, old);
    }
}

static void forget_old_events(const struct node *node, struct verdicts *verdicts)
{
    int64_t since =
        verdicts->events.urgent ? later(verdicts->noted_at, verdicts->events_due) : verdicts->noted_at;

    if (!(verdicts->events.urgent && node->alerts->sends) && node->now - since > EVENTS_KEEP_MS)
        notice_events_clear(&verdicts->events);
}

static void announce(struct node *node, struct verdicts *verdicts)
{
    struct health *health = &verdicts->health;
    struct notice *notice = delivery_compose(node, (struct notice_input){.kind = NOTICE_HEALTH,
                                                                         .findings = &health->current,
                                                                         .before = &health->reported.findings,
                                                                         .events = &verdicts->events});

    log_changes(node, health);
    delivery_queue(node, NULL, notice);
    notice_release(notice);
    if (verdicts->events.urgent) {
        memmove(verdicts->events_sent_at, verdicts->events_sent_at + 1, (HEALTH_FLAPS - 1) * sizeof(int64_t));
        verdicts->events_sent_at[HEALTH_FLAPS - 1] = node->now;
    }
    notice_events_clear(&verdicts->events);
    verdicts->repeat = false;
    health_commit(health, node->now);
    revise_record(node);
}

void verdicts_note(struct node *node, const char *text, bool urgent)
{
    struct verdicts *verdicts = node->alerts->verdicts;
    const int64_t *sent = verdicts->events_sent_at;
    bool flapping = sent[0] != 0 && node->now - sent[0] < HEALTH_FLAP_WINDOW_MS;

    if (!node->alerts->wants_health)
        return;
    if (urgent && !verdicts->events.urgent)
        verdicts->events_due =
            later(node->now + HEALTH_STABLE_MS, flapping ? sent[HEALTH_FLAPS - 1] + HEALTH_FLAPPING_MS : 0);
    verdicts->noted_at = node->now;
    notice_events_add(&verdicts->events, node->wall + node->utc_offset, text, urgent);
}

void verdicts_repeat(struct node *node)
{
    node->alerts->verdicts->repeat = node->alerts->sends && verdicts_findings(node)->count > 0;
}

/* Events wait for a change of the findings that is under way, so that one notice has both. */
static int64_t announcement_due(const struct verdicts *verdicts)
{
    int64_t due = health_due(&verdicts->health);

    if (due == INT64_MAX && verdicts->events.urgent)
        due = verdicts->events_due;
    if (due == INT64_MAX &&
        (verdicts->repeat || (verdicts->health.reported.pending && !verdicts->delivering)))
        due = 0;
    return later(due, verdicts->began + STARTUP_MS);
}

/* --- reports --- */

static bool is_active(const struct node *node)
{
    return node->alerts->sends && alerts_follow_health(node) && !node->farewell;
}

void verdicts_touch(struct node *node)
{
    struct verdicts *verdicts = node->alerts->verdicts;

    if (!verdicts->dirty || !is_active(node))
        verdicts->dirty_since = node->now;
    verdicts->dirty = true;
    verdicts->touched_at = node->now;
}

void verdicts_reported(struct node *node, const struct findings *findings)
{
    struct verdicts *verdicts = node->alerts->verdicts;

    verdicts->building = false;
    verdicts->built_at = node->now;
    if (findings == NULL || !is_active(node))
        return;
    /* While corosync delivers nothing, the report knows nothing new about the other nodes. */
    if (findings_verdict(findings) == VERDICT_HEALTHY && silence_is_delayed(node)) {
        verdicts_touch(node);
        return;
    }
    health_observe(&verdicts->health, findings, node->now);
    if (announcement_due(verdicts) <= node->now)
        announce(node, verdicts);
}

/* Returns when the next report is due. An announcement always follows a fresh report. */
int64_t verdicts_deadline(const struct node *node)
{
    const struct verdicts *verdicts = node->alerts->verdicts;
    int64_t cost, due;

    if (!is_active(node) || verdicts->building)
        return INT64_MAX;
    cost = (int64_t)(cib_document_size(cib_replica_document(node->replica)) * node->n_names / BYTES_PER_MS);
    if (verdicts->dirty)
        due = earlier(verdicts->touched_at + QUIET_MS + cost, verdicts->dirty_since + BUSY_MS + 4 * cost);
    else
        due = verdicts->built_at +
              earlier(RECHECK_MAX_MS,
                      later(RECHECK_MS + 100 * cost, (verdicts->built_at - verdicts->touched_at) / 4));
    return later(earlier(due, announcement_due(verdicts)), verdicts->built_at + QUIET_MS + cost);
}

static void order_report(struct node *node)
{
    struct hf_buf text = {0};

    hf_buf_puts(&text, "<node name=\"");
    hf_buf_xml(&text, node_name(node, node->self));
    hf_buf_puts(&text, alerts_group_is_stalled(node) ? "\" stalled=\"true\"" : "\"");
    silence_describe(node, &text);
    hf_buf_puts(&text, ">");
    for (size_t i = 0; i < node->n_members; i++)
        hf_buf_printf(&text, "<member id=\"%" PRIu32 "\"/>", node->members[i].id);
    hf_buf_puts(&text, "</node>");
    node_effect_take(node_effect_add(node, NODE_REPORT), &text);
}

void verdicts_settle(struct node *node)
{
    struct verdicts *verdicts = node->alerts->verdicts;

    if (verdicts->began == 0)
        verdicts->began = node->now;
    if (verdicts->events.count > 0)
        forget_old_events(node, verdicts);
    if (node->alerts->chosen && !node->alerts->sends)
        verdicts->delivering = verdicts->health.differs = false;
    if (verdicts->delivering && !outbox_holds(&node->alerts->outbox, NOTICE_HEALTH))
        revise_record(node);
    if (verdicts_deadline(node) > node->now)
        return;
    verdicts->building = true;
    verdicts->dirty = false;
    order_report(node);
}

struct verdicts *verdicts_new(const struct node_config *config)
{
    struct verdicts *verdicts = hf_calloc(1, sizeof(*verdicts));

    for (size_t i = 0; i < config->n_kept; i++) {
        if (strcmp(config->kept[i].resource, KEPT_RECORD) == 0) {
            HF_CLEANUP(hf_freep) char *text = hf_strndup(config->kept[i].bytes, config->kept[i].length);

            health_adopt(&verdicts->health, text);
        }
    }
    return verdicts;
}

void verdicts_free(struct verdicts *verdicts)
{
    health_clear(&verdicts->health);
    notice_events_clear(&verdicts->events);
    free(verdicts);
}
