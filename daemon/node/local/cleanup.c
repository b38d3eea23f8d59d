/* cleanup.c - clears a resource's history on this node, so that it is probed again. */
#include <string.h>

#include "daemon/cib/document.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "lib/alloc.h"

/* The target of the request: a primitive, or a resource that contains others. */
struct wanted {
    const struct cib_document *document;
    const char *id; /* "" for all */
};

/* Whether id ("db", or an instance such as "db:1") is the target or belongs to the target group, clone or
 * bundle.  A bundle's members have names such as "BUNDLE-docker-0". */
static bool cleanup_covers(const struct wanted *wanted, const char *id, size_t length)
{
    HF_CLEANUP(hf_freep) char *name = hf_strndup(id, length);
    size_t wanted_length = strlen(wanted->id);
    char *instance = strrchr(name, ':');

    if (wanted_length == 0 || strcmp(name, wanted->id) == 0)
        return true;
    if (instance != NULL)
        *instance = '\0';
    if (strcmp(name, wanted->id) == 0)
        return true;
    if (strncmp(name, wanted->id, wanted_length) == 0 && name[wanted_length] == '-' &&
        hf_xml_is(cib_document_find(wanted->document, wanted->id), "bundle"))
        return true;
    for (const xmlNode *around = cib_document_find(wanted->document, name); around != NULL;
         around = around->parent)
        if (around->type == XML_ELEMENT_NODE && strcmp(hf_xml_get_or(around, "id", ""), wanted->id) == 0)
            return true;
    return false;
}

/* Whether an attribute is fail-count-RESOURCE#... or last-failure-RESOURCE#... */
static bool cleanup_counts(const struct wanted *wanted, const char *name)
{
    static const char *const prefixes[] = {"fail-count-", "last-failure-"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(prefixes); i++) {
        size_t prefix = strlen(prefixes[i]);

        if (strncmp(name, prefixes[i], prefix) == 0)
            return cleanup_covers(wanted, name + prefix, strcspn(name + prefix, "#"));
    }
    return false;
}

/* A probe that finds the resource running is a surprise, but no failure. */
static bool cleanup_is_surprise(int64_t rc, int64_t target_rc)
{
    return target_rc == RUNNER_OCF_NOT_RUNNING && (rc == RUNNER_OCF_OK || rc == RUNNER_OCF_RUNNING_PROMOTED);
}

static bool cleanup_has_failed(const xmlNode *entry, bool counts_surprises)
{
    HF_XML_EACH (op, entry, "lrm_rsc_op") {
        struct node_key key;
        int64_t rc, status;

        if (!hf_parse_int64(hf_xml_get(op, "rc-code"), &rc) ||
            !hf_parse_int64(hf_xml_get(op, "op-status"), &status) ||
            !node_key_parse(hf_xml_get(op, "transition-key"), &key))
            continue;
        if (status > 0 || (status == 0 && rc != key.target_rc &&
                           (counts_surprises || !cleanup_is_surprise(rc, key.target_rc))))
            return true;
    }
    return false;
}

/* The coordinator may have erased the failure from the CIB for a new probe, but the runner still has it. */
static bool cleanup_has_fail_count(const struct cib_document *document, const xmlNode *state,
                                   const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));

    CIB_EACH_TRANSIENT (pair, state, "fail-count-")
        if (cleanup_counts(&(struct wanted){.document = document, .id = id}, pair.name))
            return true;
    return false;
}

/* No probe can show that a running migrate_to is about to make the resource active on another node. */
static bool cleanup_is_migrating(const xmlNode *entry)
{
    int64_t status;

    HF_XML_EACH (op, entry, "lrm_rsc_op")
        if (strcmp(hf_xml_get_or(op, "operation", ""), "migrate_to") == 0 &&
            hf_parse_int64(hf_xml_get(op, "op-status"), &status) && status == RUNNER_PENDING)
            return true;
    return false;
}

/* --- the evidence of an outage --- */

static bool cleanup_is_promotable(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));

    for (const xmlNode *around = cib_document_find(cib_replica_document(node->replica), id); around != NULL;
         around = around->parent)
        if (cib_is_resource(around) && cib_is_promotable(around))
            return true;
    return false;
}

bool cleanup_finds_serving(const struct node *node, const char *resource)
{
    bool promoted = cleanup_is_promotable(node, resource);
    char id[12];

    for (size_t i = 0; i < node->n_members; i++)
        if (history_shows_serving(cib_document_history(cib_replica_document(node->replica),
                                                       node_id_text(node->members[i].id, id), resource),
                                  promoted))
            return true;
    return false;
}

/* The mark is in the update that erases the failure, so that no report is without both.  The start of a
 * resource that an administrator has stopped is no retry. */
static void cleanup_mark(struct node *node, const char *resource, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CLEARED "%s", resource);
    HF_CLEANUP(hf_freep) char *now = hf_asprintf("%" PRId64, node->wall);
    HF_CLEANUP(hf_freep) char *primitive = hf_strndup(resource, strcspn(resource, ":"));
    char id[12];

    if (!cleanup_finds_serving(node, resource) && !modes_is_disabled(node, primitive))
        cib_status_set_attribute(update, node_id_text(node->self, id), name, now);
}

/* A resource that was deleted or stays stopped leaves its mark behind. */
static void cleanup_drop_void_marks(const struct node *node, const xmlNode *state, struct hf_buf *update)
{
    int64_t when;

    CIB_EACH_TRANSIENT (pair, state, HISTORY_CLEARED)
        if (!hf_parse_int64(pair.value, &when) || when <= node->wall - HISTORY_CLEARED_S)
            cib_status_set_attribute(update, hf_xml_get(state, "id"), pair.name, NULL);
}

void cleanup_note_result(struct node *node, const struct operation_result *result)
{
    enum operation_state shown = operation_shown_state(result->op.task, result->rc);
    HF_CLEANUP(hf_freep) char *name = NULL;
    struct hf_buf update = {0};
    char id[12];

    if (result->status != RUNNER_DONE || (shown != OPERATION_RUNNING && shown != OPERATION_PROMOTED))
        return;
    name = hf_asprintf(HISTORY_CLEARED "%s", result->op.resource);
    for (size_t i = 0; i < node->n_members; i++)
        if (cib_document_attribute(cib_replica_document(node->replica), node_id_text(node->members[i].id, id),
                                   name) != NULL &&
            (shown == OPERATION_PROMOTED || !cleanup_is_promotable(node, result->op.resource)))
            cib_status_set_attribute(&update, id, name, NULL);
    node_status_update(node, &update, 0);
}

/* --- requests --- */

void node_cleanup(struct node *node, const char *resource, bool refresh, bool confirms_stop)
{
    const struct wanted wanted = {.document = cib_replica_document(node->replica), .id = resource};
    char id[12];
    const xmlNode *state = cib_document_node_state(wanted.document, node_id_text(node->self, id));
    const xmlNode *lrm = hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources");
    struct hf_buf update = {0};

    cleanup_drop_void_marks(node, state, &update);
    CIB_EACH_TRANSIENT (pair, state, "")
        if (cleanup_counts(&wanted, pair.name))
            cib_status_set_attribute(&update, id, pair.name, NULL);
    HF_XML_EACH (entry, lrm, "lrm_resource") {
        const char *name = hf_xml_get_or(entry, "id", "");
        bool has_failure;

        if (!cleanup_covers(&wanted, name, strlen(name)) || cleanup_is_migrating(entry))
            continue;
        has_failure = cleanup_has_failed(entry, true) || cleanup_has_fail_count(wanted.document, state, name);
        checks_note_cleanup(node, name, has_failure);
        if (!refresh && !has_failure)
            continue;
        if (cleanup_has_failed(entry, false))
            cleanup_mark(node, name, &update);
        forgotten_order(node, name);
        cib_status_remove_history(&update, id, name, NULL);
        if (confirms_stop)
            started_confirm_stopped(node, name);
        started_forgotten(node, name);
    }
    if (update.length == 0)
        return;
    forgotten_publish(node, &update);
    node_log(node, LOG_NOTICE, "forgetting the history of %s, and probing again",
             resource[0] == '\0' ? "all resources" : resource);
    node_status_update(node, &update, 0);
}

void node_hurry(struct node *node, const char *resource)
{
    const struct wanted wanted = {.document = cib_replica_document(node->replica), .id = resource};
    char id[12];
    const xmlNode *state = cib_document_node_state(wanted.document, node_id_text(node->self, id));

    HF_XML_EACH (entry, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
        const char *name = hf_xml_get_or(entry, "id", "");

        if (node->local->executor.attached && cleanup_covers(&wanted, name, strlen(name)))
            node_effect_add(node, NODE_HURRY)->resource = hf_strdup(name);
    }
}

/* A service often fails because its file system has gone, and its restart would then write to the bare mount
 * point. */
void node_hurry_group(struct node *node, const struct operation_result *result)
{
    HF_CLEANUP(hf_freep) char *id = NULL;
    const xmlNode *member;

    if (result->op.interval_ms == 0 || result->status != RUNNER_DONE || !operation_result_failed(result))
        return;
    id = hf_strndup(result->op.resource, strcspn(result->op.resource, ":"));
    member = cib_document_find(cib_replica_document(node->replica), id);
    if (member == NULL || !hf_xml_is(member->parent, "group"))
        return;
    for (const xmlNode *earlier = member->prev; earlier != NULL; earlier = earlier->prev)
        if (hf_xml_is(earlier, "primitive"))
            node_hurry(node, hf_xml_get_or(earlier, "id", ""));
}
