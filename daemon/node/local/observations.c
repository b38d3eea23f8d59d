/* observations.c - publishes the facts about this machine (proto/facts/facts.h) as transient attributes. */
#include <stdlib.h>
#include <string.h>

#include "daemon/node/local/private.h"
#include "proto/facts/debounce.h"

enum {
    BATCH_MS = 20, /* sources that change together share one update */
    VERIFY_MS = 1000,
    RESEND_MS = 30000, /* while the group delivers nothing, so that updates do not pile up */
};

struct observations {
    struct {
        struct debounce facts;
        /* What to publish. It is NULL until the source reports, which preserves the attribute across a
         * restart. */
        char *text;
        int64_t changes_at;
    } sources[FACTS_SOURCE_COUNT];
    bool runner_missing, runner_hangs;
    bool ready;         /* the node can update the CIB */
    int64_t compare_at; /* when the CIB must be compared with the texts */
    int64_t compared_at, resend_at;
    struct cib_version sent_version; /* the CIB's version at the last update */
};

struct observations *observations_new(void)
{
    struct observations *observations = hf_calloc(1, sizeof(*observations));

    for (size_t i = 0; i < FACTS_SOURCE_COUNT; i++)
        observations->sources[i].changes_at = INT64_MAX;
    return observations;
}

void observations_free(struct observations *observations)
{
    for (size_t i = 0; i < FACTS_SOURCE_COUNT; i++) {
        debounce_clear(&observations->sources[i].facts);
        free(observations->sources[i].text);
    }
    free(observations);
}

static bool observations_name_runner(const char *text)
{
    struct facts facts = {0};
    bool is_named;

    facts_parse(&facts, text);
    is_named = facts_find(&facts, FACT_DAEMON, "holdfast-runner", NULL) != NULL;
    facts_clear(&facts);
    return is_named;
}

bool observations_runner_hangs(const struct node *node)
{
    return node->local->observations->runner_hangs;
}

void observations_take(struct node *node, enum fact_source source, const char *text, bool is_urgent)
{
    struct observations *observations = node->local->observations;

    if (source == FACTS_DAEMONS)
        observations->runner_hangs = observations_name_runner(text);
    debounce_set(&observations->sources[source].facts, text, node->now);
    observations->sources[source].changes_at = node->now;
    if (is_urgent)
        observations->compare_at = node->now;
}

static void observations_watch_runner(struct node *node)
{
    struct observations *observations = node->local->observations;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (observations->sources[FACTS_RUNNER].text != NULL &&
        observations->runner_missing != executor_is_attached(node))
        return;
    observations->runner_missing = !executor_is_attached(node);
    if (observations->runner_missing)
        FACT_WRITE(&text, FACT_DAEMON, "holdfast-runner", "stopped");
    observations_take(node, FACTS_RUNNER, hf_buf_text(&text), false);
}

/* An update can be lost in a membership change, so each is verified later. Only one is under way at a time.
 */
static void observations_publish(struct node *node)
{
    struct observations *observations = node->local->observations;
    struct hf_buf update = {0};
    struct cib_version version = cib_document_version(cib_replica_document(node->replica));
    char id[12];

    if (cib_version_compare(version, observations->sent_version) == 0 &&
        node->now < observations->resend_at) {
        observations->compare_at = node->now + VERIFY_MS;
        return;
    }
    node_id_text(node->self, id);
    for (enum fact_source source = 0; source < FACTS_SOURCE_COUNT; source++) {
        const char *text = observations->sources[source].text, *name = facts_attribute(source), *published;

        if (text == NULL)
            continue;
        published = cib_document_attribute(cib_replica_document(node->replica), id, name);
        if (strcmp(text, published != NULL ? published : "") != 0)
            cib_status_set_attribute(&update, id, name, *text != '\0' ? text : NULL);
    }
    observations->sent_version = version;
    observations->resend_at = update.length > 0 ? node->now + RESEND_MS : 0;
    observations->compared_at = node->now;
    observations->compare_at = update.length > 0 ? node->now + VERIFY_MS : INT64_MAX;
    node_status_update(node, &update, 0);
}

void observations_settle(struct node *node)
{
    struct observations *observations = node->local->observations;
    bool changed = !observations->ready;

    observations_watch_runner(node);
    for (size_t i = 0; i < FACTS_SOURCE_COUNT; i++) {
        struct hf_buf text = {0};

        if (observations->sources[i].changes_at > node->now)
            continue;
        observations->sources[i].changes_at =
            debounce_write(&observations->sources[i].facts, node->now, &text);
        free(observations->sources[i].text);
        observations->sources[i].text = hf_buf_take(&text);
        changed = true;
    }
    /* Without a runner, the node cannot publish its state, and the CIB may still show that of its last boot.
     */
    observations->ready = (executor_is_published(node) || observations->runner_missing) &&
                          cib_replica_in_sync(node->replica) && !node->farewell;
    /* Others can remove the attributes, so they are also compared whenever the node is awake anyway. */
    if (changed && observations->compare_at > node->now + BATCH_MS)
        observations->compare_at = node->now + BATCH_MS;
    else if (observations->compare_at == INT64_MAX && node->now >= observations->compared_at + VERIFY_MS)
        observations->compare_at = node->now;
    if (observations->ready && node->now >= observations->compare_at)
        observations_publish(node);
}

int64_t observations_deadline(const struct node *node)
{
    const struct observations *observations = node->local->observations;
    int64_t deadline = observations->ready ? observations->compare_at : INT64_MAX;

    for (size_t i = 0; i < FACTS_SOURCE_COUNT; i++)
        if (observations->sources[i].changes_at < deadline)
            deadline = observations->sources[i].changes_at;
    return deadline;
}
