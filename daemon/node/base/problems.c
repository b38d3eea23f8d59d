/* problems.c - publishes this machine's problems that no resource causes, for status and health.
 *
 * The shell reports them with NODE_TROUBLE.  Each is a transient node attribute, so every member knows it,
 * even when this node is gone.  Members of older versions replicate it unchanged. */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/node/base/base.h"

struct trouble {
    struct trouble *next;
    char *name;
    char *text; /* NULL: resolved */
};

struct troubles {
    struct trouble *list;
    bool compare; /* the list must be compared with the CIB */
};

struct troubles *troubles_new(void)
{
    return hf_calloc(1, sizeof(struct troubles));
}

void troubles_free(struct troubles *troubles)
{
    for (struct trouble *trouble = troubles->list, *next; trouble != NULL; trouble = next) {
        next = trouble->next;
        free(trouble->name);
        free(trouble->text);
        free(trouble);
    }
    free(troubles);
}

static struct trouble *trouble_named(struct node *node, const char *name)
{
    struct trouble *trouble = node->troubles->list;

    while (trouble != NULL && strcmp(trouble->name, name) != 0)
        trouble = trouble->next;
    if (trouble == NULL) {
        trouble = hf_calloc(1, sizeof(*trouble));
        trouble->name = hf_strdup(name);
        trouble->next = node->troubles->list;
        node->troubles->list = trouble;
    }
    return trouble;
}

void troubles_take(struct node *node, const char *name, const char *text)
{
    const struct trouble *trouble = trouble_named(node, name);

    if (text != NULL) {
        node_log(node, LOG_ERR, "this node has a trouble: %s", text);
        node_record(node, (struct event_record){.kind = RECORD_DETAIL});
    } else if (trouble->text != NULL) {
        node_log(node, LOG_NOTICE, "this trouble is over: %s", trouble->text);
    }
    troubles_set(node, name, text);
}

void troubles_set(struct node *node, const char *name, const char *text)
{
    struct trouble *trouble = trouble_named(node, name);

    free(trouble->text);
    trouble->text = text == NULL ? NULL : hf_strdup(text);
    node->troubles->compare = true;
}

bool troubles_any(const struct node *node, const char *prefix)
{
    for (const struct trouble *trouble = node->troubles->list; trouble != NULL; trouble = trouble->next)
        if (trouble->text != NULL && strncmp(trouble->name, prefix, strlen(prefix)) == 0)
            return true;
    return false;
}

void troubles_end_all(struct node *node, const char *prefix)
{
    for (const struct trouble *trouble = node->troubles->list; trouble != NULL; trouble = trouble->next)
        if (strncmp(trouble->name, prefix, strlen(prefix)) == 0)
            troubles_set(node, trouble->name, NULL);
}

void troubles_publish_again(struct node *node)
{
    node->troubles->compare = true;
}

void troubles_publish(struct node *node)
{
    struct hf_buf update = {0};
    char id[12];

    if (!node->troubles->compare || !cib_replica_in_sync(node->replica))
        return;

    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));

    for (const struct trouble *trouble = node->troubles->list; trouble != NULL; trouble = trouble->next) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_TROUBLE_ATTRIBUTE "%s", trouble->name);
        const char *had = cib_transient(state, name);

        if (trouble->text == NULL ? had != NULL : had == NULL || strcmp(had, trouble->text) != 0)
            cib_status_set_attribute(&update, id, name, trouble->text);
    }
    node->troubles->compare = false;
    node_status_update(node, &update, 0);
}
