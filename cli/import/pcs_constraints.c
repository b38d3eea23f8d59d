/* pcs_constraints.c - `pcs constraint'.
 *
 * Its arguments are close to the CIB's attributes, so they are converted directly to XML. The ids match those
 * that pcs generates, because a script may refer to them later. */
#include <string.h>

#include "cli/import/replay.h"
#include "lib/xml.h"

#define ACTIONS "start|stop|promote|demote"

enum { BRACKETS_LIMIT = 16 };

/* --- common helpers --- */

/* Returns the CIB's spelling of a role, or NULL if the word is not a role. */
static const char *role_of(const char *word)
{
    static const char *const roles[][2] = {{"promoted|master", "Promoted"},
                                           {"unpromoted|slave", "Unpromoted"},
                                           {"started", "Started"},
                                           {"stopped", "Stopped"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(roles); i++)
        if (replay_is(word, roles[i][0]))
            return roles[i][1];
    return NULL;
}

static bool is_score(const char *text)
{
    const char *number = text + (*text == '+' || *text == '-');

    return *number != '\0' &&
           (strcmp(number, "INFINITY") == 0 || number[strspn(number, "0123456789")] == '\0');
}

static bool has(const xmlNode *element, const char *attribute, const char *value)
{
    return strcmp(hf_xml_get_or(element, attribute, ""), value) == 0;
}

static xmlNode *new_element(const char *name)
{
    return xmlNewNode(NULL, (const xmlChar *)name);
}

/* Reads NAME=VALUE pairs into attributes, and warns about those that are not in names. */
static void take_options(struct replay *replay, xmlNode *element, const char *names)
{
    for (const char *name, *value; replay_pair(replay, &name, &value);) {
        if (!replay_is(name, names))
            import_look(replay->import, replay->item, "the unknown option '%s' is left out", name);
        else if (strcmp(name, "kind") == 0 && replay_is(value, "optional|mandatory|serialize"))
            hf_xml_set(element, name,
                       replay_is(value, "optional")    ? "Optional"
                       : replay_is(value, "mandatory") ? "Mandatory"
                                                       : "Serialize");
        else
            hf_xml_set(element, name,
                       strstr(name, "role") != NULL && role_of(value) != NULL ? role_of(value) : value);
    }
}

/* With --autocorrect, pcs 0.9 takes the clone in place of the resource that is in it. */
static void correct_to_clones(struct replay *replay)
{
    for (size_t i = 0; i < replay->item->count; i++) {
        const xmlNode *resource = crm_edit_find(&replay->edit, replay->item->words[i]);

        if (resource != NULL && hf_xml_is(resource->parent, "clone"))
            replay_move_constraints(replay, replay->item->words[i], hf_xml_get(resource->parent, "id"));
    }
}

/* Takes ownership of the element. The format supplies an id if it has none. */
static HF_PRINTF(3, 4) struct hf_error *add(struct replay *replay, xmlNode *element, const char *format, ...)
{
    struct crm_statement statement = {.merge = CRM_OBJECT, .section = "constraints", .element = element};
    HF_CLEANUP(hf_freep) char *id = NULL;
    va_list arguments;

    va_start(arguments, format);
    id = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_xml_set(element, "id", replay_free_id(replay, hf_xml_get_or(element, "id", id)));
    if (!is_score(hf_xml_get_or(element, "score", "0"))) {
        struct hf_error *error =
            hf_error_new(HF_REFUSED, "found '%s', expected a score", hf_xml_get(element, "score"));

        xmlFreeNode(element);
        return error;
    }
    return replay_apply(replay, &statement, CRM_CREATE);
}

static struct hf_error *expected(struct replay *replay, const char *what)
{
    return hf_error_new(HF_REFUSED, "found '%s', expected %s", *replay->words, what);
}

/* RESOURCE... [NAME=VALUE]... [set ...]... [setoptions NAME=VALUE...] */
static struct hf_error *add_sets(struct replay *replay, const char *kind)
{
    xmlNode *element = new_element(kind);
    const char *first = *replay->words;

    do {
        xmlNode *set = hf_xml_add(element, "resource_set");

        while (replay->left > 0 && !replay_is(*replay->words, "set|setoptions") &&
               strchr(*replay->words, '=') == NULL)
            hf_xml_set(hf_xml_add(set, "resource_ref"), "id", replay_next(replay));
        take_options(replay, set, "sequential|require-all|action|role");
    } while (replay_take(replay, "set"));
    if (hf_xml_is(element, "rsc_colocation"))
        hf_xml_set(element, "score", "INFINITY");
    if (replay_take(replay, "setoptions"))
        take_options(replay, element, "id|score|kind|symmetrical|ticket|loss-policy");
    return add(replay, element, "%s-set-%s", kind + strlen("rsc_"), first);
}

/* --- colocations, orders, tickets --- */

/* [ROLE] RESOURCE */
static const char *take_side(struct replay *replay, xmlNode *element, const char *resource, const char *role)
{
    if (replay->left > 1 && role_of(*replay->words) != NULL && !replay_is(replay->words[1], "with") &&
        !is_score(replay->words[1]))
        hf_xml_set(element, role, role_of(replay_next(replay)));
    hf_xml_set(element, resource, *replay->words);
    return replay_next(replay);
}

/* SIDE [with] SIDE [SCORE] [NAME=VALUE]... */
static struct hf_error *add_colocation(struct replay *replay, const char *detail)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *element = new_element("rsc_colocation");
    const char *one = take_side(replay, element, "rsc", "rsc-role"), *other, *score;

    replay_take(replay, "with");
    other = take_side(replay, element, "with-rsc", "with-rsc-role");
    if (*other == '\0')
        return expected(replay, "a resource");
    hf_xml_set(element, "score",
               replay->left > 0 && strchr(*replay->words, '=') == NULL ? replay_next(replay) : "INFINITY");
    take_options(replay, element, "id|score|node-attribute|influence|rsc-role|with-rsc-role");
    score = hf_xml_get(element, "score");
    return add(replay, HF_STEAL(element), "colocation-%s-%s-%s", one, other, score);
}

/* [ACTION] RESOURCE then [ACTION] RESOURCE [NAME=VALUE]... */
static struct hf_error *add_order(struct replay *replay, const char *detail)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *element = new_element("rsc_order");
    const char *first, *then, *kind;

    hf_xml_set(element, "first-action", replay_is(*replay->words, ACTIONS) ? replay_next(replay) : "start");
    first = replay_next(replay);
    if (!replay_take(replay, "then") || replay->left == 0)
        return expected(replay, "'then' and a resource");
    hf_xml_set(element, "then-action", replay_is(*replay->words, ACTIONS) ? replay_next(replay) : "start");
    then = replay_next(replay);
    hf_xml_set(element, "first", first);
    hf_xml_set(element, "then", then);
    if (replay_take(replay, "nonsymmetrical"))
        hf_xml_set(element, "symmetrical", "false");
    take_options(replay, element, "id|kind|score|symmetrical|require-all");
    kind = hf_xml_get_or(element, "kind", hf_xml_get_or(element, "score", "mandatory"));
    return add(replay, HF_STEAL(element), "order-%s-%s-%s", first, then, kind);
}

/* TICKET SIDE [NAME=VALUE]... */
static struct hf_error *add_ticket(struct replay *replay, const char *detail)
{
    xmlNode *element = new_element("rsc_ticket");
    const char *ticket = replay_next(replay), *resource = take_side(replay, element, "rsc", "rsc-role");

    hf_xml_set(element, "ticket", ticket);
    take_options(replay, element, "id|loss-policy");
    return add(replay, element, "ticket-%s-%s", ticket, resource);
}

/* Takes a resource out of a constraint's sets.  Returns whether that left the constraint empty. */
static bool leave_sets(struct replay *replay, xmlNode *constraint, const char *resource)
{
    xmlNode *set = hf_xml_child(constraint, "resource_set");

    if (set == NULL)
        return false;
    for (xmlNode *next; set != NULL; set = next) {
        xmlNode *member = hf_xml_child_by_id(set, "resource_ref", resource);

        next = hf_xml_next(set, "resource_set");
        if (member != NULL)
            hf_xml_remove(member);
        if (hf_xml_child(set, "resource_ref") == NULL)
            crm_edit_remove(&replay->edit, set);
    }
    return hf_xml_child(constraint, "resource_set") == NULL;
}

/* other: the second resource of a colocation, or the ticket. */
static bool is_to_go(struct replay *replay, xmlNode *constraint, const char *resource, const char *other)
{
    if (hf_xml_is(constraint, "rsc_colocation"))
        return (has(constraint, "rsc", resource) && has(constraint, "with-rsc", other)) ||
               (has(constraint, "rsc", other) && has(constraint, "with-rsc", resource));
    if (hf_xml_is(constraint, "rsc_ticket") && !has(constraint, "ticket", other))
        return false;
    return has(constraint, "rsc", resource) || has(constraint, "first", resource) ||
           has(constraint, "then", resource) || leave_sets(replay, constraint, resource);
}

/* Of orders: RESOURCE...; of colocations: RESOURCE RESOURCE; of tickets: TICKET RESOURCE. */
static struct hf_error *remove_constraints(struct replay *replay, const char *kind)
{
    const char *other = strcmp(kind, "rsc_order") == 0 ? "" : replay_next(replay);

    if (replay->left == 0)
        return expected(replay, "a resource");
    while (replay->left > 0) {
        const char *resource = replay_next(replay);

        for (const struct replay_reference *each = replay_references(replay, resource); each != NULL;
             each = each->next) {
            xmlNode *constraint = crm_edit_find(&replay->edit, each->constraint);

            if (hf_xml_is(constraint, kind) && is_to_go(replay, constraint, resource, other))
                crm_edit_remove(&replay->edit, constraint);
        }
    }
    return NULL;
}

/* --- rules --- */

#define DATE_PARTS "hours|days|monthdays|weekdays|yeardays|months|weeks|years|weekyears|moon|minutes|seconds"

/* gt|lt DATE, in_range DATE to DATE, in_range DATE to duration PART... */
static void take_date(struct replay *replay, xmlNode *date)
{
    const char *operation = replay_next(replay);

    hf_xml_set(date, "operation", operation);
    if (!replay_is(*replay->words, "to"))
        hf_xml_set(date, replay_is(operation, "lt") ? "end" : "start", replay_next(replay));
    if (!replay_take(replay, "to"))
        return;
    if (replay_take(replay, "duration"))
        take_options(replay, hf_xml_add(date, "duration"), DATE_PARTS);
    else
        hf_xml_set(date, "end", replay_next(replay));
}

static bool take_expression(struct replay *replay, xmlNode *rule, int depth);

static bool take_term(struct replay *replay, xmlNode *rule, int depth)
{
    xmlNode *term;

    if (replay_take(replay, "(")) {
        term = hf_xml_add(rule, "rule");
        hf_xml_set(term, "score", "0");
        return take_expression(replay, term, depth + 1) && replay_take(replay, ")");
    }
    if (replay->left < 2)
        return false;
    term = hf_xml_add(rule, replay_is(*replay->words, "date|date-spec") ? "date_expression" : "expression");
    if (replay_take(replay, "date")) {
        take_date(replay, term);
    } else if (replay_take(replay, "date-spec")) {
        hf_xml_set(term, "operation", "date_spec");
        take_options(replay, hf_xml_add(term, "date_spec"), DATE_PARTS);
    } else if (replay_is(*replay->words, "defined|not_defined")) {
        hf_xml_set(term, "operation", replay_next(replay));
        hf_xml_set(term, "attribute", replay_next(replay));
    } else {
        hf_xml_set(term, "attribute", replay_next(replay));
        if (replay->left < 2 || !replay_is(*replay->words, "lt|gt|lte|gte|eq|ne"))
            return false;
        hf_xml_set(term, "operation", replay_next(replay));
        if (replay->left > 1 && replay_is(*replay->words, "string|integer|number|version"))
            hf_xml_set(term, "type", replay_next(replay));
        hf_xml_set(term, "value", replay_next(replay));
    }
    return true;
}

/* `and' and `or' have equal precedence and are left-associative. */
static bool take_expression(struct replay *replay, xmlNode *rule, int depth)
{
    while (depth < BRACKETS_LIMIT && take_term(replay, rule, depth)) {
        const char *before = hf_xml_get(rule, "boolean-op");

        if (!replay_is(*replay->words, "and|or"))
            return true;
        if (before != NULL && !replay_is(*replay->words, before)) {
            xmlNode *inner = hf_xml_add(rule, "rule");

            hf_xml_set(inner, "score", "0");
            hf_xml_set(inner, "boolean-op", before);
            for (xmlNode *term; (term = hf_xml_child(rule, NULL)) != inner; xmlAddChild(inner, term))
                xmlUnlinkNode(term);
            depth++;
        }
        hf_xml_set(rule, "boolean-op", replay_is(replay_next(replay), "or") ? "or" : "and");
    }
    return false;
}

/* Splits the expression into tokens. Parentheses are separate tokens, and pcs 0.12 passes the whole
 * expression as one argument. */
static void split_expression(struct replay *replay)
{
    struct expand_scope scope = {.arena = replay->import->arena};
    struct expand_words words = {0};
    const char *ends = replay->left == 1 ? "() " : "()";

    while (replay->left > 0)
        for (const char *at = replay_next(replay); *(at += strspn(at, " ")) != '\0';) {
            bool quoted = *at == '"';
            size_t length = *at == '(' || *at == ')' ? 1 : strcspn(at + quoted, quoted ? "\"" : ends);

            expand_add(&scope, &words, hf_arena_strndup(scope.arena, at + quoted, length));
            at += quoted + length;
            at += quoted && *at == '"';
        }
    replay->words = words.count > 0 ? words.word : replay->words;
    replay->left = words.count;
}

/* [NAME=VALUE]... EXPRESSION */
static struct hf_error *take_rule(struct replay *replay, xmlNode *location)
{
    static const char *const outer[][2] = {{"constraint-id", "id"},
                                           {"resource-discovery", "resource-discovery"}};
    xmlNode *rule = hf_xml_add(location, "rule");

    take_options(replay, rule, "id|role|score|score-attribute|constraint-id|resource-discovery");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(outer); i++)
        if (hf_xml_get(rule, outer[i][0]) != NULL) {
            hf_xml_set(location, outer[i][1], hf_xml_get(rule, outer[i][0]));
            hf_xml_set(rule, outer[i][0], NULL);
        }
    if (hf_xml_get(rule, "score") == NULL && hf_xml_get(rule, "score-attribute") == NULL)
        hf_xml_set(rule, "score", "INFINITY");
    split_expression(replay);
    return take_expression(replay, rule, 0) && replay->left == 0
               ? NULL
               : expected(replay,
                          "an expression (write \\#uname, because the shell treats #uname as a comment)");
}

/* --- locations --- */

static xmlNode *new_location(const char *resource)
{
    xmlNode *element = new_element("rsc_location");
    const char *percent = strchr(resource, '%');

    hf_xml_set(element, strncmp(resource, "regexp%", 7) == 0 ? "rsc-pattern" : "rsc",
               percent == NULL ? resource : percent + 1);
    return element;
}

/* NODE[=SCORE], which replaces an earlier preference for that node. */
static struct hf_error *add_preference(struct replay *replay, const char *resource, bool avoids)
{
    xmlNode *element = new_location(resource);
    const char *node, *score = "INFINITY";

    if (!replay_pair(replay, &node, &score))
        node = replay_next(replay);
    if (avoids)
        score = *score == '-' ? score + 1
                              : hf_arena_printf(replay->import->arena, "-%s", score + (*score == '+'));
    for (const struct replay_reference *each = replay_references(replay, resource); each != NULL;
         each = each->next) {
        xmlNode *old = crm_edit_find(&replay->edit, each->constraint);

        if (hf_xml_is(old, "rsc_location") && has(old, "rsc", resource) && has(old, "node", node))
            crm_edit_remove(&replay->edit, old);
    }
    hf_xml_set(element, "node", node);
    hf_xml_set(element, "score", score);
    return add(replay, element, "location-%s-%s-%s", resource, node, score);
}

/* RESOURCE prefers|avoids NODE[=SCORE]..., RESOURCE rule ... */
static struct hf_error *add_location(struct replay *replay, const char *detail)
{
    const char *resource = replay_next(replay);
    bool avoids = replay_is(*replay->words, "avoids");
    struct hf_error *error = NULL;

    if (replay_take(replay, "rule")) {
        HF_CLEANUP(hf_xml_node_freep) xmlNode *element = new_location(resource);

        error = take_rule(replay, element);
        return error != NULL ? error : add(replay, HF_STEAL(element), "location-%s", resource);
    }
    if (!replay_take(replay, "prefers|avoids"))
        return expected(replay, "prefers, avoids or rule");
    while (error == NULL && replay->left > 0)
        error = add_preference(replay, resource, avoids);
    return error;
}

/* ID RESOURCE NODE [score=]SCORE [NAME=VALUE]... */
static struct hf_error *add_named_location(struct replay *replay, const char *detail)
{
    const char *id = replay_next(replay);
    xmlNode *element = new_location(replay_next(replay));

    hf_xml_set(element, "node", replay_next(replay));
    hf_xml_set(element, "score", is_score(*replay->words) ? replay_next(replay) : "INFINITY");
    take_options(replay, element, "score|resource-discovery");
    return add(replay, element, "%s", id);
}

static const struct replay_command commands[] = {
    {"location|order|colocation|ticket |show|config", NULL, REPLAY_LOOKS},
    {"ref", NULL, REPLAY_LOOKS},
    {"delete|remove", replay_delete, ""},
    {"location delete|remove", replay_delete, ""},
    {"order delete|remove", remove_constraints, "rsc_order"},
    {"colocation delete|remove", remove_constraints, "rsc_colocation"},
    {"ticket delete|remove", remove_constraints, "rsc_ticket"},
    {"location add", add_named_location, ""},
    {"location", add_location, ""},
    {"colocation add", add_colocation, ""},
    {"colocation set", add_sets, "rsc_colocation"},
    {"order set", add_sets, "rsc_order"},
    {"order", add_order, ""},
    {"ticket add", add_ticket, ""},
    {"ticket set", add_sets, "rsc_ticket"},
    {NULL, NULL, NULL},
};

struct hf_error *pcs_constraint(struct replay *replay, const char *detail)
{
    struct hf_error *error = replay_run(replay, commands);

    if (replay_option(replay, "--autocorrect") != NULL)
        correct_to_clones(replay);
    return error;
}
