/* nodes.c - see nodes.h. */
#include "cli/import/nodes.h"

#include <string.h>
#include <strings.h>

#include "cli/crm/edit.h"
#include "daemon/cib/query.h"
#include "lib/buf.h"
#include "lib/xml.h"

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* --- the map --- */

bool node_map_next(struct hf_arena *arena, const char **map, const char **from, const char **to)
{
    if (*map == NULL || **map == '\0')
        return false;

    size_t length = strcspn(*map, ","), left = strcspn(*map, "=,");

    *from = hf_arena_strndup(arena, *map, left);
    *to = left < length ? hf_arena_strndup(arena, *map + left + 1, length - left - 1) : "";
    *map += length + ((*map)[length] == ',');
    return true;
}

const char *node_map_find(struct hf_arena *arena, const char *map, const char *name)
{
    size_t length = strlen(name);

    for (; map != NULL && *map != '\0'; map += strspn(map, ",")) {
        if (strncasecmp(map, name, length) == 0 && map[length] == '=')
            return hf_arena_strndup(arena, map + length + 1, strcspn(map + length + 1, ","));
        map += strcspn(map, ",");
    }
    return NULL;
}

static bool is_name(const char *text)
{
    return *text != '\0' && text[strspn(text, NAME_BYTES)] == '\0';
}

struct hf_error *node_map_check(const char *map)
{
    struct hf_arena *arena = hf_arena_new();
    struct hf_error *error = NULL;

    for (const char *from, *to; error == NULL && node_map_next(arena, &map, &from, &to);) {
        const char *rest = map, *other_from, *other_to;

        if (!is_name(from) || !is_name(to))
            error = hf_error_new(HF_USAGE, "--map-node: found '%s=%s', expected OLD=NEW", from, to);
        while (error == NULL && node_map_next(arena, &rest, &other_from, &other_to))
            if (strcasecmp(from, other_from) == 0 || strcasecmp(to, other_to) == 0)
                error = hf_error_new(HF_USAGE, "--map-node: %s=%s conflicts with %s=%s", from, to, other_from,
                                     other_to);
    }
    hf_arena_free(arena);
    return error;
}

/* --- references --- */

static bool is_among(const char *word, const char *const *list)
{
    while (*list != NULL && strcmp(*list, word) != 0)
        list++;
    return *list != NULL;
}

/* Parameters whose value is "NODE NODE..." or "NODE:VALUE;NODE:VALUE...". */
static bool lists_nodes(const char *parameter)
{
    static const char *const names[] = {"pcmk_host_list", "pcmk_host_map",    "pcmk_delay_base", "hostlist",
                                        "node_list",      "cluster_host_map", "nodename",        NULL};

    return is_among(parameter, names);
}

static void visit_attribute(xmlNode *element, const char *attribute, node_visitor *visit, void *context)
{
    const char *name = hf_xml_get(element, attribute), *other = name == NULL ? NULL : visit(context, name);

    if (other != NULL)
        hf_xml_set(element, attribute, other);
}

/* In "NODE:PORT,PORT" only the first word is a node, even if a port has the same name. */
static void visit_list(xmlNode *pair, node_visitor *visit, void *context)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *value = hf_xml_get_or(pair, "value", "");
    bool is_port = false;

    for (size_t length; *value != '\0'; value += length) {
        length = strspn(value, NAME_BYTES);
        if (length == 0) {
            is_port = *value == ':' || *value == '=' || (is_port && strchr("; \t", *value) == NULL);
            length = *value == '\\' && value[1] != '\0' ? 2 : 1;
            hf_buf_add(&text, value, length);
            continue;
        }

        HF_CLEANUP(hf_freep) char *name = hf_strndup(value, length);
        const char *other = is_port ? NULL : visit(context, name);

        hf_buf_puts(&text, other != NULL ? other : name);
    }
    if (text.length > 0)
        hf_xml_set(pair, "value", hf_buf_text(&text));
}

void nodes_visit(xmlNode *root, node_visitor *visit, void *context)
{
    if (hf_xml_is(root, "rsc_location"))
        visit_attribute(root, "node", visit, context);
    else if (hf_xml_is(root, "fencing-level"))
        visit_attribute(root, "target", visit, context);
    else if (hf_xml_is(root, "expression") && strcmp(hf_xml_get_or(root, "attribute", ""), "#uname") == 0)
        visit_attribute(root, "value", visit, context);
    else if (cib_is_pair(root) && lists_nodes(hf_xml_get_or(root, "name", "")))
        visit_list(root, visit, context);
    HF_XML_EACH_ANY (child, root)
        nodes_visit(child, visit, context);
}

/* --- renaming --- */

struct renaming {
    struct hf_arena *arena;
    const char *map;
    import_remark *remark;
    void *context;
};

static const char *new_name(void *context, const char *name)
{
    const struct renaming *renaming = context;

    return node_map_find(renaming->arena, renaming->map, name);
}

/* The first old name that is a word of the text, possibly with a domain; or NULL. */
static const char *old_name_in(const struct renaming *renaming, const char *text)
{
    for (size_t length; *(text += strcspn(text, NAME_BYTES)) != '\0'; text += length) {
        length = strspn(text, NAME_BYTES);

        HF_CLEANUP(hf_freep) char *word = hf_strndup(text, length);
        HF_CLEANUP(hf_freep) char *host = hf_strndup(word, strcspn(word, "."));

        if (node_map_find(renaming->arena, renaming->map, word) != NULL ||
            node_map_find(renaming->arena, renaming->map, host) != NULL)
            return hf_arena_strdup(renaming->arena, word);
    }
    return NULL;
}

/* `resource clear' finds a ban by its id. */
static void rename_ban(struct renaming *renaming, xmlNode *location)
{
    const char *resource = hf_xml_get_or(location, "rsc", ""), *node = hf_xml_get_or(location, "node", "");
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("cli-ban-%s-on-%s", resource, node);
    const char *other = new_name(renaming, node);

    if (other != NULL && strcmp(hf_xml_get_or(location, "id", ""), id) == 0)
        hf_xml_setf(location, "id", "cli-ban-%s-on-%s", resource, other);
}

/* What a person has to check about this element after the renaming, or NULL. */
static const char *find_doubt(const struct renaming *renaming, const xmlNode *element)
{
    const char *name = hf_xml_get_or(element, "name", hf_xml_get_or(element, "attribute", "")), *old;

    if (hf_xml_is(element, "primitive") && strcmp(hf_xml_get_or(element, "class", ""), "stonith") == 0)
        return hf_arena_printf(renaming->arena,
                               "fence device %s keeps its address and ports; "
                               "hint: check that it fences the right "
                               "machine under the new node name",
                               hf_xml_get_or(element, "id", ""));
    if (hf_xml_get(element, "target-pattern") != NULL)
        return hf_arena_printf(renaming->arena, "check that the pattern '%s' matches the new node names",
                               hf_xml_get(element, "target-pattern"));
    if (hf_xml_is(element, "expression") && strcmp(name, "#id") == 0)
        return "a rule compares #id; hint: check it against the ids of the new nodes";
    if (lists_nodes(name) || strcmp(name, "#uname") == 0)
        return NULL;
    old = old_name_in(renaming, hf_xml_get_or(element, "value", ""));
    return old == NULL ? NULL
                       : hf_arena_printf(renaming->arena,
                                         "the value of %s still contains the old node name %s", name, old);
}

static void rename_below(struct renaming *renaming, xmlNode *element)
{
    const char *doubt = find_doubt(renaming, element);

    if (doubt != NULL)
        renaming->remark(renaming->context, element, doubt);
    if (hf_xml_is(element, "node"))
        visit_attribute(element, "uname", new_name, renaming);
    else if (hf_xml_is(element, "rsc_location"))
        rename_ban(renaming, element);
    HF_XML_EACH_ANY (child, element)
        rename_below(renaming, child);
}

void nodes_rename(xmlNode *root, const char *map, import_remark *remark, void *context)
{
    if (map == NULL)
        return;

    struct renaming renaming = {hf_arena_new(), map, remark, context};

    rename_below(&renaming, root);
    nodes_visit(root, new_name, &renaming);
    hf_arena_free(renaming.arena);
}
