/* hidden_attributes.c - transient node attributes that are withheld from the scheduler.
 *
 * These are private attributes, which only agents read, and dampened attributes (attrd_updater -d) that are
 * still changing.  Both are stored in the CIB's status under prefixed names, so that every member and the
 * next coordinator can read them.
 *
 * A dampened attribute takes effect once no node has changed it for its dampening time.  The coordinator then
 * writes all nodes' values together, so nothing moves if the nodes lose a router one after another.  Under an
 * older coordinator, each node writes its own value a little later. */
#include <stdio.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

enum { GRACE_MS = 2000 };

struct dampened {
    char *name, *values; /* values: those of all nodes at the last change */
    int64_t due;
    bool seen;
};

struct hidden_attrs {
    struct dampened *at;
    size_t count, capacity;
};

bool hidden_attr_is(const char *name)
{
    return strncmp(name, HISTORY_PRIVATE, strlen(HISTORY_PRIVATE)) == 0 ||
           strncmp(name, HISTORY_DAMPENED, strlen(HISTORY_DAMPENED)) == 0;
}

/* --- writing --- */

static const char *value_of(const struct node *node, const char *id, const char *prefix, const char *name)
{
    HF_CLEANUP(hf_freep) char *full = hf_asprintf("%s%s", prefix, name);

    return cib_document_attribute(cib_replica_document(node->replica), id, full);
}

static void put(struct hf_buf *update, const char *id, const char *prefix, const char *name,
                const char *value)
{
    HF_CLEANUP(hf_freep) char *full = hf_asprintf("%s%s", prefix, name);

    cib_status_set_attribute(update, id, full, value);
}

static bool same(const char *one, const char *other)
{
    return one == NULL || other == NULL ? one == other : strcmp(one, other) == 0;
}

/* An attribute that is private on one node is private on all. */
static bool is_private(const struct node *node, const char *name)
{
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state")
        if (value_of(node, hf_xml_get_or(state, "id", ""), HISTORY_PRIVATE, name) != NULL)
            return true;
    return false;
}

void hidden_attr_put(const struct node *node, const char *id, const struct hidden_attr_request *request,
                     struct hf_buf *update)
{
    const char *name = request->name, *value = request->value;
    /* Agents repeat their values at every monitor, and every write aborts the transition.  So skip an
     * unchanged value, unless this node has a write in flight that may concern the same attribute.  A
     * promotion score has none, because its only writer is one agent, which waits for each reply. */
    bool is_score = strncmp(name, "master-", strlen("master-")) == 0 && cib_replica_in_sync(node->replica);
    bool sure = is_score || cib_replica_spoke(node->replica);
    const char *waiting = value_of(node, id, HISTORY_DAMPENED, name);
    bool is_so = sure && same(value_of(node, id, "", name), value);

    if (request->is_private || is_private(node, name)) {
        const char *now = value_of(node, id, HISTORY_PRIVATE, name);

        /* Agents expect a deleted private attribute to read as empty, not as missing. */
        value = value == NULL && now != NULL ? "" : value;
        if (!sure || !same(now, value))
            put(update, id, HISTORY_PRIVATE, name, value);
        return;
    }
    if (request->dampening_ms > 0 && !is_so) {
        HF_CLEANUP(hf_freep)
        char *wanted = value == NULL ? hf_asprintf("%lld", (long long)request->dampening_ms)
                                     : hf_asprintf("%lld %s", (long long)request->dampening_ms, value);

        if (!sure || !same(waiting, wanted))
            put(update, id, HISTORY_DAMPENED, name, wanted);
        return;
    }
    if (waiting != NULL)
        put(update, id, HISTORY_DAMPENED, name, NULL);
    if (!is_so)
        cib_status_set_attribute(update, id, name, value);
}

/* --- what is dampened --- */

static void dampened_clear(struct dampened *dampened)
{
    free(dampened->name);
    free(dampened->values);
}

static struct dampened *hidden_attr_find(struct hidden_attrs *hidden, const char *name)
{
    for (size_t i = 0; i < hidden->count; i++)
        if (strcmp(hidden->at[i].name, name) == 0)
            return &hidden->at[i];
    hf_grow(&hidden->at, &hidden->capacity, hidden->count + 1, sizeof(*hidden->at));
    hidden->at[hidden->count] = (struct dampened){.name = hf_strdup(name), .values = hf_strdup("")};
    return &hidden->at[hidden->count++];
}

/* Its values on all nodes, as a text; *ms becomes the longest time that a node wants to wait. */
static char *values_everywhere(const struct node *node, const char *name, int64_t *ms)
{
    struct hf_buf text = {0};

    *ms = 0;
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state") {
        const char *id = hf_xml_get_or(state, "id", "");
        const char *value = value_of(node, id, HISTORY_DAMPENED, name);
        long long wanted = value == NULL ? 0 : strtoll(value, NULL, 10);

        if (value != NULL)
            hf_buf_printf(&text, "%s=%s\n", id, value);
        *ms = wanted > *ms ? wanted : *ms;
    }
    return hf_buf_take(&text);
}

static void look_at(struct node *node, const char *name)
{
    struct dampened *dampened = hidden_attr_find(node->local->hidden, name);
    int64_t ms;
    char *values;

    if (dampened->seen)
        return;
    dampened->seen = true;
    values = values_everywhere(node, name, &ms);
    if (strcmp(values, dampened->values) != 0)
        dampened->due = node->now + ms + (node->is_dc ? 0 : GRACE_MS);
    free(dampened->values);
    dampened->values = values;
}

void hidden_attr_applied(struct node *node, const void *update, size_t length)
{
    struct hidden_attrs *hidden = node->local->hidden;

    if (hidden->count == 0 && length > 0 &&
        memmem(update, length, HISTORY_DAMPENED, strlen(HISTORY_DAMPENED)) == NULL)
        return;
    for (size_t i = 0; i < hidden->count; i++)
        hidden->at[i].seen = false;
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state")
        CIB_EACH_TRANSIENT (pair, state, HISTORY_DAMPENED)
            look_at(node, pair.suffix);
    for (size_t i = hidden->count; i-- > 0;) {
        if (hidden->at[i].seen)
            continue;
        dampened_clear(&hidden->at[i]);
        hidden->at[i] = hidden->at[--hidden->count];
    }
}

/* Publishes the dampened values under the attribute's real name. */
static void let_go(struct node *node, const char *name)
{
    struct hf_buf update = {0};
    char self[12];

    node_id_text(node->self, self);
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state") {
        const char *id = hf_xml_get_or(state, "id", "");
        const char *value = value_of(node, id, HISTORY_DAMPENED, name);
        const char *blank = value == NULL ? NULL : strchr(value, ' ');

        if (value == NULL || (!node->is_dc && strcmp(id, self) != 0))
            continue;
        cib_status_set_attribute(&update, id, name, blank == NULL ? NULL : blank + 1);
        put(&update, id, HISTORY_DAMPENED, name, NULL);
    }
    if (update.length > 0)
        node_status_update(node, &update, 0);
}

void hidden_attr_tick(struct node *node)
{
    for (size_t i = 0; i < node->local->hidden->count; i++) {
        struct dampened *dampened = &node->local->hidden->at[i];

        if (dampened->due > node->now)
            continue;
        dampened->due = node->now + GRACE_MS; /* the entry is removed when the update arrives */
        if (cib_replica_in_sync(node->replica))
            let_go(node, dampened->name);
    }
}

int64_t hidden_attr_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < node->local->hidden->count; i++)
        if (node->local->hidden->at[i].due < deadline)
            deadline = node->local->hidden->at[i].due;
    return deadline;
}

struct hidden_attrs *hidden_attr_new(void)
{
    return hf_calloc(1, sizeof(struct hidden_attrs));
}

void hidden_attr_free(struct hidden_attrs *hidden)
{
    if (hidden == NULL)
        return;
    for (size_t i = 0; i < hidden->count; i++)
        dampened_clear(&hidden->at[i]);
    free(hidden->at);
    free(hidden);
}
