/* resource_constraints.c - `crm_resource --constraints` and `--stack`; see resource.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/resource.h"
#include "daemon/sched/inspect.h"

enum { SCORE_INFINITY = 1000000 };

struct walk {
    const struct sched_output *state;
    xmlNode *list; /* NULL for text */
    bool recursive;
    struct hf_buf visited; /* the ids of resources, each between spaces */
};

static char *score_text(int score)
{
    return abs(score) >= SCORE_INFINITY ? hf_strdup(score < 0 ? "-INFINITY" : "INFINITY")
                                        : hf_asprintf("%d", score);
}

static void indent(int depth)
{
    printf("%*s%s", depth * 2, "", depth > 0 ? "* " : "");
}

static bool first_visit(struct walk *walk, const char *resource)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", resource);

    if (strstr(hf_buf_text(&walk->visited), word) != NULL)
        return false;
    hf_buf_puts(&walk->visited, word);
    return true;
}

static void print_constraint(const struct walk *walk, const struct sched_constraint *constraint,
                             enum sched_relation relation, int depth)
{
    HF_CLEANUP(hf_freep) char *score = score_text(constraint->score);
    bool location = relation == SCHED_LOCATIONS, dependent = relation == SCHED_DEPENDENTS;

    if (walk->list != NULL) {
        xmlNode *xml = hf_xml_add(walk->list, location ? "rsc_location" : "rsc_colocation");

        hf_xml_set(xml, "id", constraint->id);
        hf_xml_set(xml, "rsc", constraint->resource);
        hf_xml_set(xml, location ? "node" : "with-rsc", constraint->target);
        hf_xml_set(xml, "score", score);
        hf_xml_set(xml, "node-attribute", constraint->attribute);
        hf_xml_set(xml, "rsc-role", constraint->role);
        hf_xml_set(xml, "with-rsc-role", constraint->target_role);
        return;
    }
    indent(depth);
    if (location) {
        printf("Node %s (score=%s, id=%s, rsc=%s)\n", constraint->target, score, constraint->id,
               constraint->resource);
        return;
    }
    printf("%s (score=%s, ", dependent ? constraint->resource : constraint->target, score);
    if (constraint->target_role != NULL)
        printf("%s role=%s, ", dependent ? "needs" : "with", constraint->target_role);
    printf("id=%s)\n", constraint->id);
}

static void print_related(struct walk *walk, const char *resource, enum sched_relation relation, int depth)
{
    size_t count;
    HF_CLEANUP(hf_freep)
    struct sched_constraint *list = sched_constraints(walk->state, resource, relation, &count);

    if (count == 0 || (relation != SCHED_LOCATIONS && !first_visit(walk, resource)))
        return;
    if (walk->list == NULL) {
        indent(depth);
        if (relation == SCHED_LOCATIONS)
            puts("Locations:");
        else
            printf(relation == SCHED_DEPENDENTS ? "Resources colocated with %s:\n"
                                                : "Resources %s is colocated with:\n",
                   resource);
    }
    for (size_t i = 0; i < count; i++) {
        const char *other = relation == SCHED_DEPENDENTS ? list[i].resource : list[i].target;

        print_constraint(walk, &list[i], relation, depth + 1);
        if (relation == SCHED_LOCATIONS)
            continue;
        print_related(walk, other, SCHED_LOCATIONS, depth + 2);
        if (walk->recursive)
            print_related(walk, other, relation, depth + 2);
    }
}

int resource_show_constraints(struct compat *compat, const struct resource_options *options)
{
    const char *id = hf_xml_get_or(options->force ? options->xml : lookup_top(options->xml), "id", "");
    struct walk walk = {.state = options->state,
                        .list = compat->result != NULL ? hf_xml_add(compat->result, "constraints") : NULL,
                        .recursive = options->recursive || options->command == 'A'};

    sched_read_constraints(options->state);
    print_related(&walk, id, SCHED_LOCATIONS, 0);
    print_related(&walk, id, SCHED_DEPENDENTS, 0);
    hf_buf_reset(&walk.visited);
    print_related(&walk, id, SCHED_PRIMARIES, 0);
    hf_buf_free(&walk.visited);
    return COMPAT_OK;
}
