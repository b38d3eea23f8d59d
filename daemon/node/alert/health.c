/* health.c - see health.h. */
#include "daemon/node/alert/health.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/fields.h"
#include "lib/xml.h"

#define RECORD_FORMAT "1"

enum { RECENT_MAX = 2 * HEALTH_FLAPS * HEALTH_FINDINGS_MAX };

static void add_copy(struct findings *list, const struct finding *finding)
{
    struct finding *copy = findings_add(list, finding->code, finding->severity, finding->subject,
                                        finding->node, "%s", finding->message);

    copy->cause = finding->cause;
    copy->brief_length = finding->brief_length;
    if (finding->remedy != NULL)
        finding_set_remedy(copy, "%s", finding->remedy);
}

static size_t tracked(const struct findings *list)
{
    return list->count < HEALTH_FINDINGS_MAX ? list->count : HEALTH_FINDINGS_MAX;
}

bool health_lists(const struct findings *list, const struct finding *finding)
{
    for (size_t i = 0; i < list->count; i++)
        if (list->item[i].severity == finding->severity && finding_is_same(&list->item[i], finding))
            return true;
    return false;
}

static bool are_equal(const struct findings *one, const struct findings *other)
{
    for (size_t i = 0; i < tracked(one); i++)
        if (!health_lists(other, &one->item[i]))
            return false;
    return tracked(one) == tracked(other);
}

/* --- flapping --- */

static bool flaps(const struct health *health, const struct finding *finding, int64_t now)
{
    int count = 0;

    for (size_t i = 0; i < health->recent.count; i++)
        count += now - health->recent_at[i] < HEALTH_FLAP_WINDOW_MS &&
                 finding_is_same(&health->recent.item[i], finding);
    return count >= HEALTH_FLAPS;
}

/* Whether all findings of list that the other list lacks are flapping. */
static bool extras_flap(const struct health *health, const struct findings *list,
                        const struct findings *other, int64_t now)
{
    for (size_t i = 0; i < tracked(list); i++)
        if (!health_lists(other, &list->item[i]) && !flaps(health, &list->item[i], now))
            return false;
    return true;
}

static bool is_damped(const struct health *health, int64_t now)
{
    const struct findings *before = &health->reported.findings, *after = &health->current;

    return findings_verdict(after) <= findings_verdict(before) && extras_flap(health, after, before, now) &&
           extras_flap(health, before, after, now);
}

static void remember_new(struct health *health, int64_t now)
{
    struct findings kept = {0};
    int64_t *at = hf_calloc(health->recent.count + HEALTH_FINDINGS_MAX, sizeof(*at));

    for (size_t i = 0; i < health->recent.count; i++) {
        if (now - health->recent_at[i] >= HEALTH_FLAP_WINDOW_MS || health->recent.count - i > RECENT_MAX)
            continue;
        at[kept.count] = health->recent_at[i];
        add_copy(&kept, &health->recent.item[i]);
    }
    for (size_t i = 0; i < tracked(&health->current); i++) {
        if (health_lists(&health->reported.findings, &health->current.item[i]))
            continue;
        at[kept.count] = now;
        add_copy(&kept, &health->current.item[i]);
    }
    findings_clear(&health->recent);
    free(health->recent_at);
    health->recent = kept;
    health->recent_at = at;
}

/* --- deciding --- */

/* A start or a move does not begin an outage, but the cluster has not recovered until it has finished. */
static bool is_recovering(const struct health *health, const struct findings *findings)
{
    return findings_verdict(findings) < findings_verdict(&health->reported.findings) &&
           findings_find(findings, FINDING_RESOURCE_STARTING, NULL, NULL) != NULL;
}

void health_observe(struct health *health, const struct findings *findings, int64_t now)
{
    struct findings current = {0};

    if (is_recovering(health, findings))
        findings = &health->reported.findings;
    for (size_t i = 0; i < findings->count; i++)
        if (findings->item[i].severity != SEVERITY_INFO)
            add_copy(&current, &findings->item[i]);
    if (!health->differs)
        health->differs_since = now;
    if (!health->differs || !are_equal(&current, &health->current))
        health->changed_at = now;
    findings_clear(&health->current);
    health->current = current;
    health->differs = !are_equal(&current, &health->reported.findings);
    if (is_damped(health, now))
        health->due = health->differs_since + HEALTH_FLAPPING_MS;
    else if (health->changed_at + HEALTH_STABLE_MS < health->differs_since + HEALTH_LATEST_MS)
        health->due = health->changed_at + HEALTH_STABLE_MS;
    else
        health->due = health->differs_since + HEALTH_LATEST_MS;
}

int64_t health_due(const struct health *health)
{
    return health->differs ? health->due : INT64_MAX;
}

void health_commit(struct health *health, int64_t now)
{
    remember_new(health, now);
    findings_clear(&health->reported.findings);
    for (size_t i = 0; i < tracked(&health->current); i++)
        add_copy(&health->reported.findings, &health->current.item[i]);
    health->differs = false;
}

void health_clear(struct health *health)
{
    findings_clear(&health->reported.findings);
    findings_clear(&health->current);
    findings_clear(&health->recent);
    free(health->recent_at);
    *health = (struct health){0};
}

/* --- the record --- */

char *health_encode(const struct health_record *record)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text, RECORD_FORMAT "\t%" PRIu64 "\t%s", record->serial,
                  record->pending ? "pending" : "delivered");
    for (size_t i = 0; i < record->findings.count; i++) {
        const struct finding *finding = &record->findings.item[i];

        hf_buf_printf(&text, "\n%s", finding_code_name(finding->code));
        hf_field_put(&text, finding_severity_name(finding->severity));
        hf_field_put(&text, finding->subject);
        hf_field_put(&text, finding->node);
        hf_field_put(&text, finding->cause == FINDING_NONE ? NULL : finding_code_name(finding->cause));
        hf_field_put(&text, finding->message);
        if (finding->brief_length > 0)
            hf_buf_printf(&text, "\t%zu", finding->brief_length);
    }
    return hf_buf_take(&text);
}

static enum finding_code code_named(const char *name)
{
    for (int code = FINDING_NONE + 1; code < FINDING_CODE_END; code++)
        if (strcmp(finding_code_name((enum finding_code)code), name) == 0)
            return (enum finding_code)code;
    return FINDING_NONE;
}

/* A code from a later version is skipped. */
static void decode_finding(struct findings *list, char *line)
{
    enum finding_code code = code_named(hf_field_next(&line));
    bool down = strcmp(hf_field_next(&line), finding_severity_name(SEVERITY_DOWN)) == 0;
    const char *subject = hf_field_next(&line), *node = hf_field_next(&line);
    enum finding_code cause = code_named(hf_field_next(&line));
    struct finding *finding;
    int64_t brief;

    if (code == FINDING_NONE)
        return;
    finding = findings_add(list, code, down ? SEVERITY_DOWN : SEVERITY_DEGRADED, subject,
                           *node == '\0' ? NULL : node, "%s", hf_field_next(&line));
    finding->cause = cause;
    if (hf_parse_int64(hf_field_next(&line), &brief) && brief > 0 &&
        (uint64_t)brief <= strlen(finding->message))
        finding->brief_length = (size_t)brief;
}

bool health_adopt(struct health *health, const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy, *line = strsep(&rest, "\n");
    struct health_record *record = &health->reported;
    int64_t serial;

    if (strcmp(hf_field_next(&line), RECORD_FORMAT) != 0 || !hf_parse_int64(hf_field_next(&line), &serial) ||
        serial <= 0 || (uint64_t)serial <= record->serial)
        return false;
    record->serial = (uint64_t)serial;
    record->pending = strcmp(hf_field_next(&line), "pending") == 0;
    findings_clear(&record->findings);
    while (record->findings.count < HEALTH_FINDINGS_MAX && (line = strsep(&rest, "\n")) != NULL)
        decode_finding(&record->findings, line);
    health->differs = false;
    return true;
}
