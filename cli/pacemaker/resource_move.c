/* resource_move.c - `crm_resource --move`, `--ban` and `--clear`; see resource.h. */
#include <string.h>
#include <time.h>

#include "cli/pacemaker/resource.h"

#define BAN_PREFIX "cli-ban-"
#define PREFER_PREFIX "cli-prefer-"

struct move {
    const xmlNode *constraints;
    xmlNode *change;
    const char *resource;
    bool promoted;
    char until[API_TIME_SIZE]; /* empty without a lifetime */
};

/* --- building the change --- */

xmlNode *resource_add_location(xmlNode *change, const char *id, const char *resource)
{
    xmlNode *create = hf_xml_add(change, "create"), *location = hf_xml_add(create, "rsc_location");

    hf_xml_set(create, "into", "constraints");
    hf_xml_set(location, "id", id);
    hf_xml_set(location, "rsc", resource);
    return location;
}

static char *ban_id(const struct move *move, const char *node)
{
    return hf_asprintf(BAN_PREFIX "%s-on-%s", move->resource, node);
}

static void remove_constraint(const struct move *move, const char *id)
{
    if (hf_xml_child_by_id(move->constraints, "rsc_location", id) != NULL)
        hf_xml_set(hf_xml_add(move->change, "delete"), "id", id);
}

/* Adds a part of a rule, with the id that Pacemaker gives it. ban is the id of the ban, or NULL. */
static xmlNode *add_part(const struct move *move, const char *ban, xmlNode *parent, const char *name,
                         const char *word)
{
    xmlNode *part = hf_xml_add(parent, name);

    if (ban != NULL)
        hf_xml_setf(part, "id", "%s-%s", ban, word);
    else
        hf_xml_setf(part, "id", PREFER_PREFIX "%s-%s", word, move->resource);
    return part;
}

static void add_constraint(const struct move *move, const char *node, bool is_ban)
{
    HF_CLEANUP(hf_freep)
    char *id = is_ban ? ban_id(move, node) : hf_asprintf(PREFER_PREFIX "%s", move->resource);
    const char *score = is_ban ? "-INFINITY" : "INFINITY", *ban = is_ban ? id : NULL;
    xmlNode *location, *rule, *part;

    remove_constraint(move, id);
    location = resource_add_location(move->change, id, move->resource);
    hf_xml_set(location, "role", move->promoted ? "Promoted" : "Started");
    if (move->until[0] == '\0') {
        hf_xml_set(location, "node", node);
        hf_xml_set(location, "score", score);
        return;
    }
    rule = add_part(move, ban, location, "rule", "rule");
    hf_xml_set(rule, "score", score);
    hf_xml_set(rule, "boolean-op", "and");
    part = add_part(move, ban, rule, "expression", "expr");
    hf_xml_set(part, "attribute", "#uname");
    hf_xml_set(part, "operation", "eq");
    hf_xml_set(part, "value", node);
    hf_xml_set(part, "type", "string");
    part = add_part(move, ban, rule, "date_expression", is_ban ? "lifetime" : "lifetime-end");
    hf_xml_set(part, "operation", "lt");
    hf_xml_set(part, "end", move->until);
}

/* --- moving and banning --- */

static bool set_lifetime(struct move *move, const char *lifetime)
{
    int64_t ms;

    if (!sched_parse_interval(lifetime, &ms) || ms <= 0)
        return false;
    api_utc_text(time(NULL) + ms / 1000, move->until);
    return true;
}

/* Counts the nodes that the resource would move away from, and stores one of them in *node. For a promotable
 * clone, these are the nodes of its promoted instances, if there are any. */
static int find_sources(const struct sched_output *state, const char *id, bool promoted, const char **node)
{
    const struct status_resource *resource = compat_find_resource(state, id);
    const struct status_model *model = sched_status(state);
    int count = 0;

    for (int i = 0; resource != NULL && resource->promotable && i < resource->n_children; i++)
        if (resource->children[i].role == STATUS_PROMOTED && resource->children[i].n_nodes > 0) {
            *node = resource->children[i].nodes[0];
            count++;
        }
    if (count > 0 || promoted)
        return count;
    for (int i = 0; i < model->n_nodes; i++)
        if (compat_count_active(state, id, model->nodes[i].name) > 0) {
            *node = model->nodes[i].name;
            count++;
        }
    return count;
}

/* Either node may be NULL. */
static int commit(struct compat *compat, const struct resource_options *options, const struct move *move,
                  const char *preferred, const char *banned)
{
    HF_CLEANUP(hf_freep) char *lifted = preferred != NULL ? ban_id(move, preferred) : NULL;
    HF_CLEANUP(hf_freep) char *id = banned != NULL ? ban_id(move, banned) : NULL;
    int code;

    if (preferred != NULL) {
        remove_constraint(move, lifted);
        add_constraint(move, preferred, false);
    }
    if (banned != NULL)
        add_constraint(move, banned, true);
    code = resource_send(compat, move->change);
    if (code == COMPAT_OK && move->until[0] != '\0')
        resource_say(compat, options, "Migration will take effect until: %s\n", move->until);
    if (code == COMPAT_OK && banned != NULL)
        resource_say(
            compat, options,
            "WARNING: Creating rsc_location constraint '%s' with a score of -INFINITY for resource %s on "
            "%s.\n"
            "\tThis will prevent %s from %s on %s until the constraint is removed using the clear option or "
            "by editing the CIB with an appropriate tool\n"
            "\tThis will be the case even if %s is the last node in the cluster\n",
            id, move->resource, banned, move->resource, move->promoted ? "being promoted" : "running", banned,
            banned);
    return code;
}

int resource_move(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *change = resource_new_change(compat);
    const xmlNode *top = lookup_top(options->xml);
    bool to_node = options->command == 'M' && options->node != NULL, stays;
    struct move move = {.constraints = cib_section(options->cib, "constraints"),
                        .change = change,
                        .resource = options->resource,
                        .promoted = options->promoted && (!to_node || cib_is_promotable(top))};
    const char *source = NULL;
    int count;

    if (strchr(options->resource, ':') != NULL)
        return compat_fail(compat, COMPAT_INVALID, "cannot move the clone instance '%s'", options->resource);
    if (options->lifetime != NULL && !set_lifetime(&move, options->lifetime))
        return compat_fail(compat, COMPAT_USAGE,
                           "invalid duration '%s'\nhint: use an ISO 8601 duration, such as PT1H",
                           options->lifetime);
    count = find_sources(options->state, move.promoted ? hf_xml_get_or(top, "id", "") : move.resource,
                         move.promoted, &source);
    if (options->node == NULL && count != 1) /* pcs matches this text */
        return compat_fail(compat, COMPAT_USAGE,
                           "Resource '%s' not moved: active in %d locations.\nhint: specify a node",
                           move.resource, count);
    if (!to_node)
        return commit(compat, options, &move, NULL, options->node != NULL ? options->node : source);
    stays = count == 1 && strcmp(source, options->node) == 0;
    if (stays && !options->force)
        return compat_fail(compat, COMPAT_EXISTS,
                           "'%s' is already on %s\nhint: add --force to create the constraint anyway",
                           move.resource, source);
    return commit(compat, options, &move, options->node,
                  options->force && count == 1 && !stays ? source : NULL);
}

/* --- clearing --- */

static bool has_expired(const xmlNode *constraint)
{
    const xmlNode *date = hf_xml_child(hf_xml_child(constraint, "rule"), "date_expression");
    int64_t now = time(NULL), end;

    return date != NULL && hf_xml_get(date, "end") != NULL &&
           sched_parse_time(hf_xml_get(date, "end"), now, &end) && end < now;
}

static bool should_clear(const struct resource_options *options, const xmlNode *constraint)
{
    const char *id = hf_xml_get_or(constraint, "id", ""), *role = hf_xml_get_or(constraint, "role", "");
    const xmlNode *expression = hf_xml_child(hf_xml_child(constraint, "rule"), "expression");
    const char *node =
        expression != NULL ? hf_xml_get_or(expression, "value", "") : hf_xml_get_or(constraint, "node", "");
    bool prefers = strncmp(id, PREFER_PREFIX, strlen(PREFER_PREFIX)) == 0;

    if (!prefers && strncmp(id, BAN_PREFIX, strlen(BAN_PREFIX)) != 0)
        return false;
    if (options->resource != NULL && strcmp(hf_xml_get_or(constraint, "rsc", ""), options->resource) != 0)
        return false;
    if (options->node != NULL && strcmp(node, options->node) != 0 && !(prefers && options->force))
        return false;
    if (!options->expired)
        return true;
    return has_expired(constraint) &&
           (!options->promoted || strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0);
}

int resource_clear(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *change = resource_new_change(compat);
    int code;

    if (options->resource == NULL && !options->expired)
        return compat_fail(compat, COMPAT_USAGE, "Must supply a resource id with -r");
    HF_XML_EACH (constraint, cib_section(options->cib, "constraints"), "rsc_location")
        if (should_clear(options, constraint))
            hf_xml_set(hf_xml_add(change, "delete"), "id", hf_xml_get(constraint, "id"));
    code = change->children != NULL ? resource_send(compat, change) : COMPAT_OK;
    HF_XML_EACH (deleted, code == COMPAT_OK ? change : NULL, "delete")
        resource_say(compat, options, "Removing constraint: %s\n", hf_xml_get_or(deleted, "id", ""));
    return code;
}
