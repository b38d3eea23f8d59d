/* problems.c - publishes this machine's problems that no resource causes, for status and health.
 *
 * The shell reports them with NODE_TROUBLE.  Each is a transient node attribute, so every member knows it,
 * even when this node is gone.  Members of older versions replicate it unchanged.  They also print it as one
 * line, so the remedy follows "; hint: " and not a line break. */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/node/base/base.h"
#include "lib/error_hint.h"

struct problem {
    struct problem *next;
    char *name;
    char *text;      /* NULL: resolved */
    bool is_changed; /* since it was last published; that update may not have reached the CIB yet */
};

struct problems {
    struct problem *list;
    bool compare; /* the list must be compared with the CIB */
    bool inherit; /* and the CIB may have problems of an earlier daemon */
};

struct problems *problems_new(void)
{
    return hf_calloc(1, sizeof(struct problems));
}

void problems_free(struct problems *problems)
{
    for (struct problem *problem = problems->list, *next; problem != NULL; problem = next) {
        next = problem->next;
        free(problem->name);
        free(problem->text);
        free(problem);
    }
    free(problems);
}

static struct problem *problem_named(struct node *node, const char *name)
{
    struct problem *problem = node->problems->list;

    while (problem != NULL && strcmp(problem->name, name) != 0)
        problem = problem->next;
    if (problem == NULL) {
        problem = hf_calloc(1, sizeof(*problem));
        problem->name = hf_strdup(name);
        problem->next = node->problems->list;
        node->problems->list = problem;
    }
    return problem;
}

void problems_take(struct node *node, const char *name, const char *text)
{
    const struct problem *problem = problem_named(node, name);

    if (text != NULL) {
        node_log(node, LOG_ERR, "problem on this node: %s", text);
        node_record(node, (struct event_record){.kind = RECORD_DETAIL});
    } else if (problem->text != NULL) {
        node_log(node, LOG_NOTICE, "resolved: %.*s", hf_length_before_hint(problem->text), problem->text);
    }
    problems_set(node, name, text);
}

static bool problem_differs(const struct problem *problem, const char *text)
{
    return problem->text == NULL ? text != NULL : text == NULL || strcmp(text, problem->text) != 0;
}

void problems_set(struct node *node, const char *name, const char *text)
{
    struct problem *problem = problem_named(node, name);
    HF_CLEANUP(hf_freep) char *old = problem->text;

    problem->text = text == NULL ? NULL : hf_hints_inline(text, '\n');
    problem->is_changed = problem->is_changed || problem_differs(problem, old);
    node->problems->compare = true;
}

bool problems_any(const struct node *node, const char *prefix)
{
    for (const struct problem *problem = node->problems->list; problem != NULL; problem = problem->next)
        if (problem->text != NULL && strncmp(problem->name, prefix, strlen(prefix)) == 0)
            return true;
    return false;
}

const char *problems_text(const struct node *node, const char *name)
{
    const struct problem *problem = node->problems->list;

    while (problem != NULL && strcmp(problem->name, name) != 0)
        problem = problem->next;
    return problem != NULL ? problem->text : NULL;
}

bool problems_would_change(const struct node *node, const char *name, const char *text)
{
    const char *now = problems_text(node, name);
    HF_CLEANUP(hf_freep) char *line = text == NULL ? NULL : hf_hints_inline(text, '\n');

    return now == NULL || line == NULL ? now != line : strcmp(now, line) != 0;
}

void problems_end_all(struct node *node, const char *prefix)
{
    for (const struct problem *problem = node->problems->list; problem != NULL; problem = problem->next)
        if (strncmp(problem->name, prefix, strlen(prefix)) == 0)
            problems_set(node, problem->name, NULL);
}

void problems_publish_again(struct node *node)
{
    node->problems->compare = node->problems->inherit = true;
}

/* A problem that this daemon has not seen itself counts as resolved.  serve_alone.c ends its own. */
static void problems_inherit(struct node *node, const xmlNode *state)
{
    node->problems->inherit = false;
    CIB_EACH_TRANSIENT (pair, state, NODE_TROUBLE_ATTRIBUTE)
        if (strcmp(pair.name, NODE_TROUBLE_ATTRIBUTE NODE_ALONE_TROUBLE) != 0)
            problem_named(node, pair.name + strlen(NODE_TROUBLE_ATTRIBUTE));
}

void problems_publish(struct node *node)
{
    struct hf_buf update = {0};
    char id[12];

    if (!node->problems->compare || !cib_replica_in_sync(node->replica))
        return;

    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));

    if (node->problems->inherit)
        problems_inherit(node, state);
    for (struct problem *problem = node->problems->list; problem != NULL; problem = problem->next) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_TROUBLE_ATTRIBUTE "%s", problem->name);

        if (problem->is_changed || problem_differs(problem, cib_transient(state, name)))
            cib_status_set_attribute(&update, id, name, problem->text);
        problem->is_changed = false;
    }
    node->problems->compare = false;
    node_status_update(node, &update, 0);
}
