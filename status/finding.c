/* finding.c - see finding.h. */
#include "status/finding.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/secret.h"
#include "lib/utf8.h"

const char *finding_code_name(enum finding_code code)
{
#define X(symbol, name) [FINDING_##symbol] = (name),
    static const char *const names[] = {FINDING_CODES(X)};
#undef X

    return names[code];
}

const char *finding_severity_name(enum finding_severity severity)
{
    static const char *const names[] = {"info", "degraded", "down"};

    return names[severity];
}

const char *verdict_name(enum verdict verdict)
{
    static const char *const names[] = {"healthy", "degraded", "down"};

    return names[verdict];
}

/* Findings quote the output of agents, and end up in mail headers and on terminals. */
HF_PRINTF(1, 0) static char *format_line(const char *format, va_list arguments)
{
    HF_CLEANUP(hf_freep) char *text = hf_vasprintf(format, arguments);

    return hf_utf8_clean(hf_secret_masked(text), HF_CHARS_LINE);
}

struct finding *findings_add(struct findings *list, enum finding_code code, enum finding_severity severity,
                             const char *subject, const char *node, const char *format, ...)
{
    va_list arguments;

    hf_grow(&list->item, &list->capacity, list->count + 1, sizeof(*list->item));
    va_start(arguments, format);
    list->item[list->count] = (struct finding){.code = code,
                                               .severity = severity,
                                               .subject = hf_strdup(subject != NULL ? subject : ""),
                                               .node = node != NULL ? hf_strdup(node) : NULL,
                                               .message = format_line(format, arguments)};
    va_end(arguments);
    return &list->item[list->count++];
}

void finding_append(struct finding *finding, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *head = finding->message, *tail = NULL;
    va_list arguments;

    va_start(arguments, format);
    tail = format_line(format, arguments);
    va_end(arguments);
    finding->message = hf_asprintf("%s%s", head, tail);
}

void finding_set_remedy(struct finding *finding, const char *format, ...)
{
    char *old = finding->remedy;
    va_list arguments;

    va_start(arguments, format);
    finding->remedy = format_line(format, arguments);
    va_end(arguments);
    free(old);
}

static const char *node_of(const struct finding *finding)
{
    return finding->node != NULL ? finding->node : "";
}

struct finding *findings_find(const struct findings *list, enum finding_code code, const char *subject,
                              const char *node)
{
    for (size_t i = 0; i < list->count; i++) {
        struct finding *finding = &list->item[i];

        if (finding->code == code && (subject == NULL || strcmp(finding->subject, subject) == 0) &&
            (node == NULL || strcmp(node_of(finding), node) == 0))
            return finding;
    }
    return NULL;
}

const struct finding *findings_root(const struct findings *list, const struct finding *finding)
{
    enum { DEPTH_MAX = 4 };

    for (int depth = 0; depth < DEPTH_MAX && finding->cause != FINDING_NONE; depth++) {
        const struct finding *cause = findings_find(list, finding->cause, finding->subject, finding->node);

        cause = cause != NULL ? cause : findings_find(list, finding->cause, NULL, finding->node);
        cause = cause != NULL ? cause : findings_find(list, finding->cause, NULL, NULL);
        if (cause == NULL || cause->severity == SEVERITY_INFO)
            break;
        finding = cause;
    }
    return finding;
}

/* Returns the finding whose remedy stands for a root cause and all its effects. */
static const struct finding *findings_adviser(const struct findings *list, const struct finding *root)
{
    bool is_absence = root->code == FINDING_NODE_OFFLINE || root->code == FINDING_NODE_UNCLEAN;

    for (const struct finding *each = list->item; each < list->item + list->count; each++) {
        if (root->remedy != NULL && (!is_absence || each->severity != SEVERITY_DOWN))
            break;
        if (each->remedy != NULL && findings_root(list, each) == root)
            return each;
    }
    return root;
}

const char *findings_hint(const struct findings *list, const struct finding *finding)
{
    if (finding->remedy == NULL || findings_adviser(list, findings_root(list, finding)) != finding)
        return NULL;
    return finding->remedy;
}

static int compare_identity(const struct finding *a, const struct finding *b)
{
    int order = (int)a->code - (int)b->code;

    if (order == 0)
        order = strcmp(a->subject, b->subject);
    return order != 0 ? order : strcmp(node_of(a), node_of(b));
}

bool finding_is_same(const struct finding *a, const struct finding *b)
{
    return compare_identity(a, b) == 0;
}

static void finding_clear(struct finding *finding)
{
    free(finding->subject);
    free(finding->node);
    free(finding->nodes);
    free(finding->message);
    free(finding->remedy);
}

/* The position makes qsort() stable. */
struct numbered {
    struct finding finding;
    size_t position;
};

static int by_importance(const void *left, const void *right)
{
    const struct numbered *a = left, *b = right;
    int order = (int)b->finding.severity - (int)a->finding.severity;

    if (order == 0)
        order = (a->finding.cause != FINDING_NONE) - (b->finding.cause != FINDING_NONE);
    if (order == 0)
        order = (int)a->finding.code - (int)b->finding.code;
    return order != 0 ? order : (a->position > b->position) - (a->position < b->position);
}

static int by_identity(const void *left, const void *right)
{
    const struct numbered *a = left, *b = right;
    int order = compare_identity(&a->finding, &b->finding);

    return order != 0 ? order : by_importance(a, b);
}

void findings_sort(struct findings *list)
{
    HF_CLEANUP(hf_freep) struct numbered *all = hf_calloc(list->count + 1, sizeof(*all));
    size_t kept = 0;

    for (size_t i = 0; i < list->count; i++)
        all[i] = (struct numbered){list->item[i], i};
    qsort(all, list->count, sizeof(*all), by_identity);
    for (size_t i = 0; i < list->count; i++) {
        if (kept > 0 && finding_is_same(&all[kept - 1].finding, &all[i].finding))
            finding_clear(&all[i].finding);
        else
            all[kept++] = all[i];
    }
    qsort(all, kept, sizeof(*all), by_importance);
    for (size_t i = 0; i < kept; i++)
        list->item[i] = all[i].finding;
    list->count = kept;
}

enum verdict findings_verdict(const struct findings *list)
{
    enum verdict verdict = VERDICT_HEALTHY;

    for (size_t i = 0; i < list->count; i++) {
        if (list->item[i].severity == SEVERITY_DOWN)
            return VERDICT_DOWN;
        if (list->item[i].severity == SEVERITY_DEGRADED)
            verdict = VERDICT_DEGRADED;
    }
    return verdict;
}

void findings_clear(struct findings *list)
{
    for (size_t i = 0; i < list->count; i++)
        finding_clear(&list->item[i]);
    free(list->item);
    *list = (struct findings){0};
}

/* A resource whose check has failed is soon reported as failed or stopped instead. */
static bool has_successor(const struct findings *list, const struct finding *earlier)
{
    for (size_t i = 0; earlier->code == FINDING_RESOURCE_STOPPED && i < list->count; i++)
        if (list->item[i].severity >= earlier->severity &&
            strcmp(list->item[i].subject, earlier->subject) == 0)
            return true;
    return false;
}

bool findings_resolve(const struct findings *list, const struct finding *earlier)
{
    if (findings_find(list, earlier->code, earlier->subject, earlier->node) != NULL)
        return false;
    if (findings_find(list, FINDING_NO_QUORUM, NULL, NULL) != NULL ||
        findings_find(list, FINDING_QUORUM_ELSEWHERE, NULL, NULL) != NULL)
        return false;
    if (has_successor(list, earlier))
        return false;
    return earlier->node == NULL || earlier->code == FINDING_NODE_UNCLEAN ||
           (findings_find(list, FINDING_NODE_OFFLINE, NULL, earlier->node) == NULL &&
            findings_find(list, FINDING_NODE_UNCLEAN, NULL, earlier->node) == NULL);
}
