/* inspect.c - details of a scheduler run for Pacemaker's commands; see inspect.h. */
#include "daemon/sched/inspect.h"

#include "daemon/sched/model.h"

/* The id of a cloned resource stands for its first instance. */
static struct resource *find_resource(const struct sched_output *output, const char *id)
{
    HF_CLEANUP(hf_freep) char *instance = hf_asprintf("%s:0", id);
    struct resource *rsc = sc_rsc_find(&output->run, id);

    return rsc != NULL ? rsc : sc_rsc_find(&output->run, instance);
}

const xmlNode *sched_resource_xml(const struct sched_output *output, const char *resource)
{
    const struct resource *rsc = find_resource(output, resource);

    return rsc != NULL ? rsc->xml : NULL;
}

/* --- operations --- */

static void add_defaults(struct operation *op, const struct attrs *attrs, bool meta)
{
    for (int i = 0; i < attrs->n; i++) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", meta ? "CRM_meta_" : "", attrs->at[i].name);

        for (char *dash = name; meta && (dash = strchr(dash, '-')) != NULL;)
            *dash = '_';
        if (attrs->at[i].value != NULL && operation_param(op, name) == NULL)
            operation_add_param(op, name, attrs->at[i].value);
    }
}

bool sched_complete_operation(struct sched_output *output, const char *node, struct operation *op)
{
    struct run *run = &output->run;
    struct resource *rsc = find_resource(output, op->resource);
    const struct node *place = node != NULL ? sc_node_find(run, node) : NULL;
    struct rule_input rule = {.run = run, .node_attrs = place != NULL ? &place->attrs : NULL};
    const struct op_config *config;
    struct attrs own = {0};
    int64_t timeout = 0;

    if (rsc != NULL && rsc->clone != NULL && rsc->children.n > 0)
        rsc = rsc->children.at[0];
    if (rsc == NULL || rsc->class_ == NULL || rsc->type == NULL)
        return false;
    config = sc_op_config(run, rsc, sc_task_parse(op->task), hf_arena_strdup(run->arena, op->task),
                          op->interval_ms);
    if (config->has_params)
        sc_read_sets(config->entry, "instance_attributes", NULL, &rule, &own);
    operation_set(&op->resource, (rsc->flags & RSC_UNIQUE) ? rsc->id : rsc->xml_id);
    operation_set(&op->class, rsc->class_);
    operation_set(&op->provider, rsc->provider != NULL ? rsc->provider : "");
    operation_set(&op->type, rsc->type);
    add_defaults(op, sc_params(run, rsc, place), false);
    add_defaults(op, &own, false);
    add_defaults(op, &config->meta, true);
    add_defaults(op, &rsc->meta, true);
    hf_parse_int64(operation_param(op, "CRM_meta_timeout"), &timeout);
    op->timeout_ms = (uint32_t)timeout;
    return true;
}

/* --- constraints --- */

void sched_read_constraints(struct sched_output *output)
{
    struct run *run = &output->run;
    struct {
        struct status_ban *at;
        int n, capacity;
    } bans = {0};

    sc_unpack_constraints(run);
    for (int i = 0; i < run->locations.n; i++) {
        const struct location *location = run->locations.at[i];

        for (int n = 0; n < location->nodes.n; n++) {
            struct status_ban ban = {.constraint = location->id,
                                     .resource = location->resource->id,
                                     .node = location->nodes.at[n].node->name,
                                     .score = location->nodes.at[n].score,
                                     .promoted_only = location->role_filter == ROLE_PROMOTED};

            if (ban.score < 0)
                SC_PUSH(run, &bans, ban);
        }
    }
    run->model.bans = bans.at;
    run->model.n_bans = bans.n;
}

static const char *constraint_role(enum role role)
{
    return role == ROLE_PROMOTED ? "Promoted" : role == ROLE_UNPROMOTED ? "Unpromoted" : NULL;
}

static struct sched_constraint *list_locations(const struct resource *rsc, size_t *count)
{
    struct sched_constraint *list = NULL;
    size_t capacity = 0;

    for (int i = 0; i < rsc->locations.n; i++) {
        const struct location *location = rsc->locations.at[i];

        for (int n = 0; n < location->nodes.n; n++) {
            hf_grow(&list, &capacity, *count + 1, sizeof(*list));
            list[(*count)++] = (struct sched_constraint){.id = location->id,
                                                         .resource = rsc->id,
                                                         .target = location->nodes.at[n].node->name,
                                                         .score = location->nodes.at[n].score};
        }
    }
    return list;
}

static struct sched_constraint *list_colocations(const struct colocations *colocations, size_t *count)
{
    struct sched_constraint *list = hf_calloc((size_t)colocations->n + 1, sizeof(*list));

    for (int i = 0; i < colocations->n; i++) {
        const struct colocation *each = colocations->at[i];

        list[(*count)++] = (struct sched_constraint){.id = each->id,
                                                     .resource = each->dependent->id,
                                                     .target = each->primary->id,
                                                     .score = each->score,
                                                     .role = constraint_role(each->dependent_role),
                                                     .target_role = constraint_role(each->primary_role),
                                                     .attribute = each->attribute};
    }
    return list;
}

struct sched_constraint *sched_constraints(const struct sched_output *output, const char *resource,
                                           enum sched_relation relation, size_t *count)
{
    const struct resource *rsc = find_resource(output, resource);

    *count = 0;
    if (rsc == NULL)
        return NULL;
    if (relation == SCHED_LOCATIONS)
        return list_locations(rsc, count);
    return list_colocations(relation == SCHED_DEPENDENTS ? &rsc->with_this : &rsc->this_with, count);
}

/* --- filtering the status --- */

static bool shows_node(const struct run *run, const char *name)
{
    for (int i = 0; i < run->model.n_nodes; i++)
        if (strcmp(run->model.nodes[i].name, name) == 0)
            return true;
    return false;
}

static bool runs_only_elsewhere(const struct run *run, const struct status_resource *rsc)
{
    for (int i = 0; i < rsc->n_nodes; i++)
        if (shows_node(run, rsc->nodes[i]))
            return false;
    return rsc->n_nodes > 0;
}

static void restrict_stopped(struct run *run, struct status_resource *clone)
{
    struct status_stopped *kept = hf_arena_alloc(run->arena, (size_t)(clone->n_stopped + 1) * sizeof(*kept));
    int count = 0;

    for (int i = 0; i < clone->n_stopped; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
        char *rest = hf_arena_strdup(run->arena, clone->stopped[i].nodes), *name;

        while ((name = strsep(&rest, " ")) != NULL)
            if (shows_node(run, name))
                hf_buf_printf(&names, "%s%s", names.length > 0 ? " " : "", name);
        if (names.length > 0)
            kept[count++] =
                (struct status_stopped){clone->stopped[i].why, hf_arena_strdup(run->arena, names.data)};
    }
    clone->stopped = kept;
    clone->n_stopped = count;
}

static void restrict_resources(struct run *run, const struct sched_filter *filter,
                               const struct status_resource **list, int *count)
{
    struct status_resource *kept = hf_arena_alloc(run->arena, (size_t)(*count + 1) * sizeof(*kept));
    int n = 0;

    for (int i = 0; i < *count; i++) {
        struct status_resource rsc = (*list)[i];

        restrict_resources(run, filter, &rsc.children, &rsc.n_children);
        restrict_stopped(run, &rsc);
        if (!runs_only_elsewhere(run, &rsc) &&
            (rsc.n_children > 0 || filter->resource(filter->context, rsc.id)))
            kept[n++] = rsc;
    }
    *list = kept;
    *count = n;
}

void sched_restrict_status(struct sched_output *output, const struct sched_filter *filter)
{
    struct run *run = &output->run;
    struct status_model *model = &run->model, all = *model;
    struct status_node *nodes = hf_arena_alloc(run->arena, (size_t)(all.n_nodes + 1) * sizeof(*nodes));
    struct status_failure *failures =
        hf_arena_alloc(run->arena, (size_t)(all.n_failures + 1) * sizeof(*failures));
    struct status_ban *bans = hf_arena_alloc(run->arena, (size_t)(all.n_bans + 1) * sizeof(*bans));

    model->nodes = nodes;
    model->failures = failures;
    model->bans = bans;
    model->n_nodes = model->n_failures = model->n_bans = 0;
    for (int i = 0; i < all.n_nodes; i++)
        if (filter->node(filter->context, &all.nodes[i]))
            nodes[model->n_nodes++] = all.nodes[i];
    for (int i = 0; i < all.n_failures; i++)
        if (shows_node(run, all.failures[i].node) &&
            filter->resource(filter->context, all.failures[i].resource))
            failures[model->n_failures++] = all.failures[i];
    for (int i = 0; i < all.n_bans; i++)
        if (filter->resource(filter->context, all.bans[i].resource))
            bans[model->n_bans++] = all.bans[i];
    restrict_resources(run, filter, &model->resources, &model->n_resources);
}
