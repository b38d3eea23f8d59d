/* xml_build.c - see xml_build.h. */
#include "lib/xml_build.h"

#include <libxml/SAX2.h>
#include <libxml/parserInternals.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <string.h>

#include "lib/xml_attributes.h"
#include "lib/xml_compat.h"

/* What the parser says of an attribute. */
enum { NAME, PREFIX, URI, VALUE, VALUE_END, FIELDS };

/* A value that is in the input as it is has the quote behind it; what was composed ends with a NUL. */
static bool is_plain(const xmlChar *const *attribute)
{
    return attribute[PREFIX] == NULL && *attribute[VALUE_END] != '\0';
}

static bool all_plain(xmlParserCtxt *parser, const xmlChar **attribute, int count)
{
    if ((hf_xml_parser_options(parser) & (XML_PARSE_NODICT | XML_PARSE_NOENT | XML_PARSE_DTDVALID)) != 0)
        return false;
    for (int i = 0; i < count; i++)
        if (!is_plain(&attribute[i * FIELDS]))
            return false;
    return true;
}

static xmlAttr *add_attribute(xmlNode *element, xmlAttr *last, const xmlChar *name)
{
    xmlAttr *made = xmlMalloc(sizeof(*made));

    if (made == NULL)
        return NULL;
    *made = (xmlAttr){.type = XML_ATTRIBUTE_NODE, .name = name, .parent = element, .prev = last};
    made->doc = element->doc;
    if (last == NULL)
        element->properties = made;
    else
        last->next = made;
    return made;
}

/* A short value is in the node, in fields that only elements use, as libxml2 has it with XML_PARSE_COMPACT.
 */
static xmlChar *place_value(xmlNode *text, const xmlChar *value, size_t length)
{
    xmlChar *place = (xmlChar *)&text->properties;

    if (length >= sizeof(text->properties) + sizeof(text->nsDef))
        place = xmlMalloc(length + 1);
    if (place == NULL)
        return NULL;
    memcpy(place, value, length);
    place[length] = '\0';
    return place;
}

static bool add_value(xmlAttr *attribute, const xmlChar *value, size_t length, unsigned short line)
{
    xmlNode *text = xmlMalloc(sizeof(*text));

    if (text == NULL)
        return false;
    *text = (xmlNode){
        .type = XML_TEXT_NODE, .name = xmlStringText, .parent = (xmlNode *)attribute, .doc = attribute->doc};
    text->line = line;
    text->content = place_value(text, value, length);
    attribute->children = attribute->last = text;
    return text->content != NULL;
}

static bool add_attributes(xmlNode *element, const xmlChar **attribute, int count)
{
    xmlAttr *made = NULL;

    for (int i = 0; i < count; i++) {
        made = add_attribute(element, made, attribute[i * FIELDS + NAME]);
        if (made == NULL)
            return false;
    }
    made = element->properties;
    for (int i = 0; i < count; i++, made = made->next) {
        const xmlChar **is = &attribute[i * FIELDS];

        if (!add_value(made, is[VALUE], (size_t)(is[VALUE_END] - is[VALUE]), element->line))
            return false;
    }
    return true;
}

xmlAttr *hf_xml_append_attribute(xmlNode *element, xmlAttr *last, const xmlChar *name, const char *value,
                                 size_t length)
{
    xmlAttr *made = add_attribute(element, last, name);

    return made != NULL && add_value(made, (const xmlChar *)value, length, element->line) ? made : NULL;
}

bool hf_xml_is_simple(const xmlNode *node)
{
    if (node->type != XML_ELEMENT_NODE || node->ns != NULL || node->nsDef != NULL)
        return false;
    for (const xmlAttr *attribute = node->properties; attribute != NULL; attribute = attribute->next) {
        const xmlNode *text = attribute->children;

        if (attribute->ns != NULL || (text != NULL && (text->next != NULL || text->type != XML_TEXT_NODE)))
            return false;
    }
    return true;
}

void hf_xml_begin_element(void *context, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                          int namespaces, const xmlChar **namespace, int attributes, int defaulted,
                          const xmlChar **attribute)
{
    xmlParserCtxt *parser = context;

    if (defaulted > 0 || namespaces > 0 || prefix != NULL || !all_plain(parser, attribute, attributes)) {
        xmlSAX2StartElementNs(parser, name, prefix, uri, namespaces, namespace, attributes, defaulted,
                              attribute);
        return;
    }

    const xmlNode *before = parser->node;

    xmlSAX2StartElementNs(parser, name, prefix, uri, 0, NULL, 0, 0, NULL);
    if (parser->node == before) /* it complained of the depth, or of memory */
        return;
    if (!add_attributes(parser->node, attribute, attributes)) {
        parser->wellFormed = 0;
        xmlStopParser(parser);
    }
}

void hf_xml_begin_packed_element(void *context, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                                 int namespaces, const xmlChar **namespace, int attributes, int defaulted,
                                 const xmlChar **attribute)
{
    xmlParserCtxt *parser = context;
    const xmlNode *before = parser->node;
    struct hf_xml_field fields[32];

    if (defaulted > 0 || namespaces > 0 || uri != NULL || prefix != NULL ||
        (size_t)attributes > sizeof(fields) / sizeof(*fields) || !all_plain(parser, attribute, attributes)) {
        xmlSAX2StartElementNs(parser, name, prefix, uri, namespaces, namespace, attributes, defaulted,
                              attribute);
        return;
    }
    xmlSAX2StartElementNs(parser, name, NULL, NULL, 0, NULL, 0, 0, NULL);
    if (parser->node == before)
        return;
    for (int i = 0; i < attributes; i++, attribute += FIELDS)
        fields[i] = (struct hf_xml_field){attribute[NAME], (const char *)attribute[VALUE],
                                          (size_t)(attribute[VALUE_END] - attribute[VALUE])};
    hf_xml_pack_fields(parser->node, fields, (size_t)attributes);
}
