/* rename.c - see rename.h. */
#include "daemon/node/coordinator/rename.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/node/coordinator/private.h"

/* Where a configuration names nodes; for expressions see is_name_expression(). */
static const struct {
    const char *element, *attribute;
} places[] = {{"rsc_location", "node"}, {"fencing-level", "target"}};

static const char *id_text(uint32_t id, char text[12])
{
    snprintf(text, 12, "%" PRIu32, id);
    return text;
}

static const char *uname_of(const xmlNode *configuration, uint32_t id)
{
    char text[12];

    return hf_xml_get(hf_xml_child_by_id(hf_xml_child(configuration, "nodes"), "node", id_text(id, text)),
                      "uname");
}

/* Whether a node with another id has this name and will keep it. */
static bool is_taken(const xmlNode *configuration, const struct known_node *names, size_t count,
                     const struct known_node *wanted)
{
    char id[12];

    HF_XML_EACH (entry, hf_xml_child(configuration, "nodes"), "node") {
        bool known = false;

        if (strcmp(hf_xml_get_or(entry, "uname", ""), wanted->name) != 0 ||
            strcmp(hf_xml_get_or(entry, "id", ""), id_text(wanted->id, id)) == 0)
            continue;
        for (size_t i = 0; i < count; i++)
            known = known || strcmp(hf_xml_get_or(entry, "id", ""), id_text(names[i].id, id)) == 0;
        if (!known)
            return true;
    }
    return false;
}

/* The node's name in the configuration if it is to be renamed, otherwise NULL. */
static const char *old_name(const xmlNode *configuration, const struct known_node *names, size_t count,
                            size_t i)
{
    const char *uname = uname_of(configuration, names[i].id);

    return uname == NULL || strcmp(uname, names[i].name) == 0 ||
                   is_taken(configuration, names, count, &names[i])
               ? NULL
               : uname;
}

bool rename_wanted(const xmlNode *configuration, const struct known_node *names, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (old_name(configuration, names, count, i) != NULL)
            return true;
    return false;
}

static void put_set(struct hf_buf *change, const char *id, const char *attribute, const char *value)
{
    hf_buf_puts(change, "<set id=\"");
    hf_buf_xml(change, id);
    hf_buf_printf(change, "\"><attr name=\"%s\" value=\"", attribute);
    hf_buf_xml(change, value);
    hf_buf_puts(change, "\"/></set>");
}

/* A rule's comparison with the name of a node. */
static bool is_name_expression(const xmlNode *element)
{
    return hf_xml_is(element, "expression") && strcmp(hf_xml_get_or(element, "attribute", ""), "#uname") == 0;
}

/* The attribute in which an element names a node, or NULL. */
static const char *naming(const xmlNode *element)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(places); i++)
        if (hf_xml_is(element, places[i].element))
            return places[i].attribute;
    return is_name_expression(element) ? "value" : NULL;
}

static void rename_below(const xmlNode *parent, const char *from, const char *to, struct hf_buf *change)
{
    HF_XML_EACH_ANY (element, parent) {
        const char *attribute = naming(element);

        if (attribute != NULL && hf_xml_get(element, "id") != NULL &&
            strcmp(hf_xml_get_or(element, attribute, ""), from) == 0)
            put_set(change, hf_xml_get(element, "id"), attribute, to);
        rename_below(element, from, to, change);
    }
}

void rename_change(const xmlNode *configuration, const struct known_node *names, size_t count,
                   struct hf_buf *change, void (*told)(void *context, const char *from, const char *to),
                   void *context)
{
    char id[12];

    for (size_t i = 0; i < count; i++) {
        const char *from = old_name(configuration, names, count, i);

        if (from == NULL)
            continue;
        put_set(change, id_text(names[i].id, id), "uname", names[i].name);
        rename_below(configuration, from, names[i].name, change);
        told(context, from, names[i].name);
    }
}
