/* notice.c - see notice.h. */
#include "daemon/node/alert/notice.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "daemon/node/alert/health.h"
#include "lib/fields.h"
#include "lib/json.h"
#include "lib/secret.h"

enum { BRIEF_LENGTH = 120 };

static void put_time(struct hf_buf *out, int64_t local_time)
{
    time_t seconds = (time_t)local_time;
    struct tm at;

    if (gmtime_r(&seconds, &at) != NULL)
        hf_buf_printf(out, "%d-%02d-%02d %02d:%02d:%02d", at.tm_year + 1900, at.tm_mon + 1, at.tm_mday,
                      at.tm_hour, at.tm_min, at.tm_sec);
}

static void put_line(struct hf_buf *out, const char *prefix, const char *text)
{
    hf_buf_puts(out, prefix);
    hf_field_text(out, text);
    hf_buf_putc(out, '\n');
}

void notice_events_add(struct notice_events *events, int64_t local_time, const char *text, bool urgent)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(text);

    if (events->count++ < NOTICE_EVENTS_MAX) {
        put_time(&events->lines, local_time);
        put_line(&events->lines, "  ", masked);
    }
    if (events->headline != NULL && (events->urgent || !urgent))
        return;
    free(events->headline);
    events->headline = HF_STEAL(masked);
    events->urgent = urgent;
}

void notice_events_clear(struct notice_events *events)
{
    hf_buf_free(&events->lines);
    free(events->headline);
    *events = (struct notice_events){0};
}

static bool is_resolved(const struct notice_input *input, const struct finding *old)
{
    for (size_t i = 0; i < input->findings->count; i++)
        if (finding_is_same(&input->findings->item[i], old))
            return false;
    return true;
}

/* --- the subject --- */

/* Among the most severe findings, returns the first new root cause, or else the first one. */
static const struct finding *leading_finding(const struct notice_input *input)
{
    const struct finding *all = input->findings->item;

    for (size_t i = 0; i < input->findings->count && all[i].severity == all[0].severity; i++)
        if (all[i].cause == FINDING_NONE && !health_lists(input->before, &all[i]))
            return &all[i];
    return &all[0];
}

/* A line that is too long for a subject is cut at a colon, whatever its words are. The body has all of it. */
static void put_shortened(struct hf_buf *out, const char *message)
{
    HF_CLEANUP(hf_freep) char *line = hf_strdup(message);
    char *colon = strstr(line + strcspn(line, " "), ": "); /* skips a leading "NAME:" */

    if (colon != NULL && strlen(line) > BRIEF_LENGTH)
        *colon = '\0';
    hf_field_text(out, line);
}

static void put_brief(struct hf_buf *out, const struct finding *finding)
{
    size_t length = finding->brief_length > 0 ? finding->brief_length : strlen(finding->message);
    HF_CLEANUP(hf_freep) char *brief = hf_strndup(finding->message, length);

    hf_field_text(out, brief);
}

static void put_problem(struct hf_buf *out, const struct notice_input *input)
{
    const struct finding *first = leading_finding(input);
    const struct finding *vip = findings_find(input->findings, FINDING_VIP_NOT_SERVED, NULL, NULL);

    if (first->code == FINDING_NO_QUORUM) /* its message is no sentence */
        hf_buf_puts(out, "there is ");
    put_shortened(out, first->message);
    if (vip != NULL && first->code != FINDING_VIP_NOT_SERVED) {
        hf_buf_puts(out, ", and ");
        put_brief(out, vip);
    } else if (input->events->urgent && first->severity != SEVERITY_DOWN) {
        hf_buf_puts(out, ", and ");
        hf_field_text(out, input->events->headline);
    }
}

static void put_event_summary(struct hf_buf *out, const struct notice_events *events)
{
    hf_field_text(out, events->headline);
    if (events->count > 1)
        hf_buf_printf(out, " (and %zu more event%s)", events->count - 1, events->count > 2 ? "s" : "");
}

const struct finding *notice_headline(struct hf_buf *out, const struct notice_input *input)
{
    static const char *const words[] = {
        [VERDICT_HEALTHY] = "HEALTHY", [VERDICT_DEGRADED] = "DEGRADED", [VERDICT_DOWN] = "DOWN"};
    enum verdict verdict = findings_verdict(input->findings);
    /* A node without quorum cannot see whether the holder of the lock serves.  Nor can a node whose corosync
     * delivers nothing see what runs. */
    bool restored = verdict != VERDICT_DOWN && findings_verdict(input->before) == VERDICT_DOWN &&
                    findings_find(input->findings, FINDING_QUORUM_ELSEWHERE, NULL, NULL) == NULL &&
                    findings_find(input->findings, FINDING_LINK_DOWN, "corosync", NULL) == NULL;

    hf_buf_printf(out, "%s: ", words[verdict]);
    if (verdict != VERDICT_HEALTHY) {
        hf_buf_puts(out, restored ? "service is restored, but " : "");
        put_problem(out, input);
    } else if (input->before->count == 0 && input->events->count > 0) {
        put_event_summary(out, input->events);
    } else {
        hf_buf_printf(out, "the cluster has recovered, and %s",
                      restored ? "service is restored" : "all problems are resolved");
    }
    return verdict == VERDICT_HEALTHY ? NULL : leading_finding(input);
}

static char *subject_of(const struct notice_input *input)
{
    struct hf_buf out = {0};

    hf_buf_putc(&out, '[');
    hf_field_text(&out, input->cluster);
    hf_buf_puts(&out, "] ");
    if (input->kind == NOTICE_HEALTH)
        notice_headline(&out, input);
    else if (input->kind == NOTICE_EVENTS)
        put_event_summary(&out, input->events);
    else
        hf_buf_printf(&out, "TEST: this is a test alert from node %s", input->node);
    return hf_buf_take(&out);
}

/* --- the text --- */

static void put_findings(struct hf_buf *out, const struct notice_input *input)
{
    const struct findings *list = input->findings;

    if (list->count == 0)
        return;
    hf_buf_puts(out, "Problems:\n");
    for (size_t i = 0; i < list->count && i < HEALTH_FINDINGS_MAX; i++) {
        const struct finding *finding = &list->item[i];

        hf_buf_printf(out, "- %s%s", finding_severity_name(finding->severity),
                      health_lists(input->before, finding) ? "" : " (new)");
        put_line(out, ": ", finding->message);
        if (findings_hint(list, finding) != NULL)
            put_line(out, "  hint: ", finding->remedy);
    }
    if (list->count > HEALTH_FINDINGS_MAX)
        hf_buf_printf(out, "... and %zu more problems\n", list->count - HEALTH_FINDINGS_MAX);
    hf_buf_putc(out, '\n');
}

static void put_resolved(struct hf_buf *out, const struct notice_input *input)
{
    size_t count = 0;

    for (size_t i = 0; i < input->before->count; i++)
        if (is_resolved(input, &input->before->item[i]))
            put_line(out, count++ == 0 ? "Resolved:\n- " : "- ", input->before->item[i].message);
    hf_buf_puts(out, count > 0 ? "\n" : "");
}

static void put_events(struct hf_buf *out, const struct notice_events *events)
{
    if (events->count == 0)
        return;
    hf_buf_printf(out, "Events:\n%s", hf_buf_text(&events->lines));
    if (events->count > NOTICE_EVENTS_MAX)
        hf_buf_printf(out, "... and %zu more events\n", events->count - NOTICE_EVENTS_MAX);
    hf_buf_putc(out, '\n');
}

static char *body_of(const struct notice_input *input)
{
    struct hf_buf out = {0};
    int minutes = (input->utc_offset < 0 ? -input->utc_offset : input->utc_offset) / 60;

    if (input->kind == NOTICE_TEST)
        hf_buf_puts(&out, "This message was requested with 'holdfast alert test'.\n\n");
    if (input->kind == NOTICE_HEALTH) {
        put_findings(&out, input);
        put_resolved(&out, input);
    }
    put_events(&out, input->events);
    hf_buf_printf(&out, "Reported by node %s at ", input->node);
    put_time(&out, input->time + input->utc_offset);
    hf_buf_printf(&out, " %c%02d%02d.\n", input->utc_offset < 0 ? '-' : '+', minutes / 60, minutes % 60);
    return hf_buf_take(&out);
}

/* --- JSON --- */

static void put_member(struct hf_buf *out, const char *key, const char *value)
{
    hf_buf_printf(out, "%s\"%s\":", out->data[out->length - 1] == '{' ? "" : ",", key);
    if (value == NULL)
        hf_buf_puts(out, "null");
    else
        hf_buf_json(out, value);
}

static void put_object(struct hf_buf *out, const struct finding *finding)
{
    hf_buf_puts(out, out->data[out->length - 1] == '[' ? "{" : ",{");
    put_member(out, "code", finding_code_name(finding->code));
    put_member(out, "severity", finding_severity_name(finding->severity));
    put_member(out, "subject", finding->subject);
    put_member(out, "node", finding->node);
    put_member(out, "message", finding->message);
    put_member(out, "remedy", finding->remedy);
    hf_buf_putc(out, '}');
}

static char *whole_text(const struct notice *notice)
{
    return hf_asprintf("%s\n\n%s", notice->subject, notice->body);
}

static char *json_of(const struct notice_input *input, const struct notice *notice)
{
    static const char *const kinds[] = {
        [NOTICE_HEALTH] = "health", [NOTICE_EVENTS] = "events", [NOTICE_TEST] = "test"};
    HF_CLEANUP(hf_freep) char *text = whole_text(notice);
    struct hf_buf out = {0};

    hf_buf_putc(&out, '{');
    put_member(&out, "cluster", input->cluster);
    put_member(&out, "verdict", verdict_name(notice->verdict));
    put_member(&out, "kind", kinds[input->kind]);
    put_member(&out, "node", input->node);
    put_member(&out, "subject", notice->subject);
    put_member(&out, "text", text);
    hf_buf_printf(&out, ",\"time\":%" PRId64 ",\"findings\":[", input->time);
    for (size_t i = 0; i < input->findings->count && i < HEALTH_FINDINGS_MAX; i++)
        put_object(&out, &input->findings->item[i]);
    hf_buf_puts(&out, "],\"resolved\":[");
    for (size_t i = 0; i < input->before->count; i++)
        if (is_resolved(input, &input->before->item[i]))
            put_object(&out, &input->before->item[i]);
    hf_buf_puts(&out, "]}");
    return hf_buf_take(&out);
}

struct notice *notice_new(const struct notice_input *input)
{
    struct notice *notice = hf_calloc(1, sizeof(*notice));

    *notice = (struct notice){.kind = input->kind,
                              .verdict = findings_verdict(input->findings),
                              .cluster = hf_strdup(input->cluster),
                              .subject = subject_of(input),
                              .body = body_of(input),
                              .references = 1};
    notice->json = json_of(input, notice);
    return notice;
}

void notice_release(struct notice *notice)
{
    if (--notice->references > 0)
        return;
    free(notice->cluster);
    free(notice->subject);
    free(notice->body);
    free(notice->json);
    free(notice);
}

/* --- templates --- */

/* Slack would turn <...> into a link or a mention. */
static void render_slack(struct hf_buf *out, const char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf escaped = {0};

    for (const char *c = text; *c != '\0'; c++) {
        if (strchr("&<>", *c) == NULL)
            hf_buf_putc(&escaped, *c);
        else
            hf_buf_puts(&escaped, *c == '&' ? "&amp;" : *c == '<' ? "&lt;" : "&gt;");
    }
    hf_buf_putc(out, '{');
    put_member(out, "text", hf_buf_text(&escaped));
    hf_buf_puts(out, ",\"mrkdwn\":false}");
}

/* Appends the placeholder's value or the character that the template starts with, and returns its length. */
static size_t render_next(struct hf_buf *out, const struct notice *notice, const char *text,
                          const char *template)
{
    const struct {
        const char *name, *value;
    } known[] = {{"{{cluster}}", notice->cluster},
                 {"{{verdict}}", verdict_name(notice->verdict)},
                 {"{{subject}}", notice->subject},
                 {"{{text}}", text}};
    HF_CLEANUP(hf_buf_free) struct hf_buf quoted = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++) {
        if (strncmp(template, known[i].name, strlen(known[i].name)) != 0)
            continue;
        hf_buf_json(&quoted, known[i].value);
        hf_buf_add(out, quoted.data + 1, quoted.length - 2);
        return strlen(known[i].name);
    }
    hf_buf_putc(out, *template);
    return 1;
}

void notice_render(struct hf_buf *out, const struct notice *notice, const char *template)
{
    HF_CLEANUP(hf_freep) char *text = whole_text(notice);

    if (strcasecmp(template, "json") == 0)
        hf_buf_puts(out, notice->json);
    else if (strcasecmp(template, "slack") == 0)
        render_slack(out, text);
    else
        while (*template != '\0')
            template += render_next(out, notice, text, template);
}
