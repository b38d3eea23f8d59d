/* resource_change.c - the crm_resource commands that change parameters, bans, moves and failures; see
 * resource.h. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/resource.h"
#include "daemon/cib/pairs.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"
#include "lib/secret.h"

static void put(struct hf_buf *buf, const char *name, const char *value)
{
    hf_buf_printf(buf, " %s=\"", name);
    hf_buf_xml(buf, value);
    hf_buf_putc(buf, '"');
}

/* --- parameters --- */

/* set: the one that a new pair went into, or NULL. */
static void say_changed(const struct resource_options *options, const struct cib_pair_place *pair,
                        const char *id, const char *set)
{
    bool deleted = options->command == 'd';

    if (options->quiet)
        return;
    printf("%s '%s' option: id=%s", deleted ? "Deleted" : "Set", pair->owner_id, id);
    if (set != NULL || options->set != NULL)
        printf(" set=%s", set != NULL ? set : options->set);
    printf(" name=%s", pair->name);
    if (!deleted)
        hf_print_data(" value=%s", hf_secret_name(pair->name) ? HF_SECRET_MASK : options->value);
    putchar('\n');
}

int resource_change_parameter(struct compat *compat, const struct resource_options *options,
                              xmlNode *resource)
{
    const char *owner = hf_xml_get_or(resource, "id", "");
    HF_CLEANUP(hf_freep) char *new_set = hf_asprintf("%s-%s", owner, options->element);
    struct cib_pair_place pair = {.owner = resource,
                                  .owner_id = owner,
                                  .kind = options->element,
                                  .set = options->set,
                                  .new_set = new_set,
                                  .name = options->name};
    const xmlNode *found = cib_pair_find(&pair);
    HF_CLEANUP(hf_freep) char *set = found != NULL ? NULL : hf_strdup(cib_pair_target_set(&pair));
    HF_CLEANUP(hf_freep)
    char *id =
        found != NULL ? hf_strdup(hf_xml_get_or(found, "id", "")) : hf_asprintf("%s-%s", set, pair.name);
    struct hf_error *error;

    if (options->command == 'p' && options->value == NULL)
        return compat_fail(compat, COMPAT_USAGE, "You need to supply a value with the -v option");
    if (options->command == 'd' && found == NULL)
        return COMPAT_OK;
    error = compat_change_pair(compat, &pair, options->command == 'd' ? NULL : options->value);
    if (error != NULL)
        return compat_fail_error(compat, error);
    say_changed(options, &pair, id, set);
    return COMPAT_OK;
}

/* --- constraints --- */

/* Returns a node where the resource runs (or is promoted), or NULL.  Adds the number of such nodes to
 * *count. */
static const char *only_place(const struct status_resource *resource, bool promoted, int *count)
{
    const char *place = NULL;

    if (resource->kind != STATUS_PRIMITIVE) {
        int before = *count;

        for (int i = 0; i < resource->n_children; i++) {
            const char *below = only_place(&resource->children[i], promoted, count);

            if (resource->kind == STATUS_GROUP && below != NULL)
                *count = before + 1; /* its members are in the same place */
            place = below != NULL ? below : place;
        }
        return place;
    }
    if (promoted && resource->role != STATUS_PROMOTED)
        return NULL;
    *count += resource->n_nodes;
    return resource->n_nodes > 0 ? resource->nodes[0] : NULL;
}

static int find_place(struct compat *compat, const struct resource_options *options, const char **node)
{
    struct sched_output *output;
    struct hf_error *error = compat_state(compat, &output);
    const struct status_resource *resource;
    int count = 0;

    if (error != NULL)
        return compat_fail_error(compat, error);
    resource = compat_find_resource(output, options->resource);
    *node = resource == NULL ? NULL : only_place(resource, resource->promotable, &count);
    if (count == 1)
        return COMPAT_OK;
    fprintf(stderr,
            "%s: Resource '%s' not moved: active in %d locations.\n"
            "To prevent '%s' from running on a specific location, specify a node.\n",
            compat->name, options->resource, count, options->resource);
    return COMPAT_USAGE;
}

static bool knows_node(const struct sched_output *output, const char *name)
{
    const struct status_model *model = sched_status(output);

    for (int i = 0; i < model->n_nodes; i++)
        if (strcmp(model->nodes[i].name, name) == 0)
            return true;
    return false;
}

/* Computes when a constraint with this lifetime ends.  Returns false for an invalid duration. */
static bool end_of(const char *lifetime, char until[64])
{
    int64_t ms;
    time_t end;
    struct tm parts;

    if (!sched_parse_interval(lifetime, &ms) || ms <= 0)
        return false;
    end = time(NULL) + (time_t)(ms / 1000);
    return gmtime_r(&end, &parts) != NULL && strftime(until, 64, "%Y-%m-%d %H:%M:%SZ", &parts) > 0;
}

static void put_constraint(struct hf_buf *buf, const struct resource_options *options, const char *id,
                           const char *node, const char *score, const char *until)
{
    hf_buf_puts(buf, "<create into=\"constraints\"><rsc_location");
    put(buf, "id", id);
    put(buf, "rsc", options->resource);
    put(buf, "role", options->promoted ? "Promoted" : "Started");
    if (until[0] == '\0') {
        put(buf, "node", node);
        put(buf, "score", score);
        hf_buf_puts(buf, "/></create>");
        return;
    }
    hf_buf_printf(buf, "><rule id=\"%s-rule\" score=\"%s\" boolean-op=\"and\"><expression id=\"%s-expr\"", id,
                  score, id);
    hf_buf_puts(buf, " attribute=\"#uname\" operation=\"eq\" type=\"string\"");
    put(buf, "value", node);
    hf_buf_printf(
        buf,
        "/><date_expression id=\"%s-lifetime\" operation=\"lt\" end=\"%s\"/></rule></rsc_location></create>",
        id, until);
}

static void say_banned(const struct resource_options *options, const char *id, const char *node)
{
    if (options->quiet)
        return;
    printf("WARNING: Creating rsc_location constraint '%s' with a score of -INFINITY for resource %s on %s.\n"
           "\tThis will prevent %s from %s on %s until the constraint is removed using the clear option or "
           "by editing "
           "the CIB with an appropriate tool\n"
           "\tThis will be the case even if %s is the last node in the cluster\n",
           id, options->resource, node, options->resource, options->promoted ? "being promoted" : "running",
           node, node);
}

int resource_move(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf buf = {0};
    bool ban = options->command == 'B' || options->node == NULL;
    const char *node = options->node;
    char until[64] = "";
    struct sched_output *output;
    struct hf_error *error = compat_state(compat, &output);
    xmlNode *root = NULL;
    int code;

    if (error == NULL)
        error = compat_cib(compat, &root);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (node != NULL && !knows_node(output, node))
        return compat_fail(compat, COMPAT_NO_SUCH, "Node '%s' not found", node);
    if (options->lifetime != NULL && !end_of(options->lifetime, until))
        return compat_fail(compat, COMPAT_USAGE,
                           "invalid duration '%s'\n"
                           "hint: use an ISO 8601 duration, such as PT1H",
                           options->lifetime);
    if (node == NULL && (code = find_place(compat, options, &node)) != COMPAT_OK)
        return code;

    HF_CLEANUP(hf_freep)
    char *id = ban ? hf_asprintf("cli-ban-%s-on-%s", options->resource, node)
                   : hf_asprintf("cli-prefer-%s", options->resource);
    const xmlNode *constraints = hf_xml_child(hf_xml_child(root, "configuration"), "constraints");

    hf_buf_printf(&buf, "<change origin=\"%s\">", compat->name);
    if (hf_xml_child_by_id(constraints, "rsc_location", id) != NULL) {
        hf_buf_puts(&buf, "<delete");
        put(&buf, "id", id);
        hf_buf_puts(&buf, "/>");
    }
    put_constraint(&buf, options, id, node, ban ? "-INFINITY" : "INFINITY", until);
    hf_buf_puts(&buf, "</change>");
    error = compat_call(compat, hf_buf_text(&buf), NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (ban)
        say_banned(options, id, node);
    return COMPAT_OK;
}

/* Whether a move or ban created this constraint.  If a node is given, the constraint must concern it. */
static bool is_left(const struct resource_options *options, const xmlNode *constraint)
{
    HF_CLEANUP(hf_freep) char *prefer = hf_asprintf("cli-prefer-%s", options->resource);
    HF_CLEANUP(hf_freep) char *ban = hf_asprintf("cli-ban-%s-on-", options->resource);
    const char *id = hf_xml_get_or(constraint, "id", "");
    bool banned = strncmp(id, ban, strlen(ban)) == 0;

    if (strcmp(hf_xml_get_or(constraint, "rsc", ""), options->resource) != 0)
        return false;
    if (options->node == NULL)
        return banned || strcmp(id, prefer) == 0;
    return banned ? strcmp(id + strlen(ban), options->node) == 0
                  : strcmp(id, prefer) == 0 &&
                        (options->force || strcmp(hf_xml_get_or(constraint, "node", ""), options->node) == 0);
}

int resource_clear(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf buf = {0}, said = {0};
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return compat_fail_error(compat, error);
    hf_buf_printf(&buf, "<change origin=\"%s\">", compat->name);
    HF_XML_EACH (constraint, hf_xml_child(hf_xml_child(root, "configuration"), "constraints"),
                 "rsc_location") {
        if (!is_left(options, constraint))
            continue;
        hf_buf_puts(&buf, "<delete");
        put(&buf, "id", hf_xml_get_or(constraint, "id", ""));
        hf_buf_puts(&buf, "/>");
        hf_buf_printf(&said, "Removing constraint: %s\n", hf_xml_get_or(constraint, "id", ""));
    }
    hf_buf_puts(&buf, "</change>");
    if (said.length > 0)
        error = compat_call(compat, hf_buf_text(&buf), NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (!options->quiet)
        fputs(hf_buf_text(&said), stdout);
    return COMPAT_OK;
}

/* --- failures --- */

struct hf_error *resource_clean_up(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf buf = {0};

    hf_buf_puts(&buf, "<cleanup");
    if (options->resource != NULL)
        put(&buf, "resource", options->resource);
    if (options->node != NULL)
        put(&buf, "node", options->node);
    if (options->command == 'R')
        put(&buf, "refresh", "true");
    hf_buf_puts(&buf, "/>");
    return compat_call(compat, hf_buf_text(&buf), NULL);
}
