/* xml_copy.c - see xml_copy.h. */
#include "lib/xml_copy.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/xml_attributes.h"
#include "lib/xml_build.h"

enum { FEW = 32 /* fields that fit on the stack */, CACHED_NAMES = 128 };

struct copier {
    xmlDoc *document;
    bool packs;
    /* The original mostly has each name at one address, which saves a search of the dictionary. */
    struct {
        const void *original;
        const xmlChar *copy;
    } names[CACHED_NAMES];
};

static void *required(void *memory)
{
    if (memory == NULL)
        abort();
    return memory;
}

static const xmlChar *copy_name(struct copier *copier, const void *name)
{
    size_t slot = (uintptr_t)name / 2 % CACHED_NAMES;

    if (copier->document == NULL || copier->document->dict == NULL)
        return required(xmlStrdup(name));
    if (copier->names[slot].original != name) {
        copier->names[slot].original = name;
        copier->names[slot].copy = required((void *)xmlDictLookup(copier->document->dict, name, -1));
    }
    return copier->names[slot].copy;
}

static void copy_packed_attributes(struct copier *copier, const xmlNode *element, xmlNode *copy)
{
    size_t most = hf_xml_count_attributes(element), count = 0;
    struct hf_xml_field few[FEW], *fields = most <= FEW ? few : hf_calloc(most, sizeof(*fields));

    HF_XML_EACH_ATTRIBUTE (attribute, element)
        fields[count++] = (struct hf_xml_field){copy_name(copier, attribute.name), attribute.value,
                                                strlen(attribute.value)};
    hf_xml_pack_fields(copy, fields, count);
    if (fields != few)
        free(fields);
}

static xmlNode *copy_element(struct copier *copier, const xmlNode *element)
{
    xmlNode *copy = required(xmlMalloc(sizeof(*copy)));
    xmlAttr *last = NULL;

    *copy = (xmlNode){.type = XML_ELEMENT_NODE,
                      .name = copy_name(copier, element->name),
                      .doc = copier->document,
                      .line = element->line};
    if (copier->packs) {
        copy_packed_attributes(copier, element, copy);
        return copy;
    }
    HF_XML_EACH_ATTRIBUTE (attribute, element)
        last = required(hf_xml_append_attribute(copy, last, copy_name(copier, attribute.name),
                                                attribute.value, strlen(attribute.value)));
    return copy;
}

static xmlNode *copy_tree(struct copier *copier, const xmlNode *node)
{
    xmlNode *copy;

    if (!hf_xml_is_simple(node))
        return required(xmlDocCopyNode((xmlNode *)node, copier->document, 1));
    copy = copy_element(copier, node);
    for (const xmlNode *child = node->children; child != NULL; child = child->next) {
        xmlNode *added = copy_tree(copier, child);

        added->parent = copy;
        added->prev = copy->last;
        *(copy->last == NULL ? &copy->children : &copy->last->next) = added;
        copy->last = added;
    }
    return copy;
}

xmlNode *hf_xml_copy(const xmlNode *node, xmlDoc *document)
{
    return node == NULL ? NULL : copy_tree(&(struct copier){.document = document}, node);
}

xmlNode *hf_xml_copy_element(const xmlNode *element, xmlDoc *document)
{
    if (element == NULL)
        return NULL;
    return hf_xml_is_simple(element) ? copy_element(&(struct copier){.document = document}, element)
                                     : required(xmlDocCopyNode((xmlNode *)element, document, 2));
}

xmlNode *hf_xml_copy_packed(const xmlNode *node, xmlDoc *document)
{
    return node == NULL ? NULL : copy_tree(&(struct copier){.document = document, .packs = true}, node);
}

xmlDoc *hf_xml_new_document(void)
{
    xmlDoc *document = required(xmlNewDoc((const xmlChar *)"1.0"));

    document->dict = required(xmlDictCreate());
    return document;
}

static xmlDoc *copy_as_document(const xmlNode *element, bool packs)
{
    struct copier copier = {.packs = packs};

    if (element == NULL)
        return NULL;
    copier.document = hf_xml_new_document();
    xmlDocSetRootElement(copier.document, copy_tree(&copier, element));
    return copier.document;
}

xmlDoc *hf_xml_copy_as_document(const xmlNode *element)
{
    return copy_as_document(element, false);
}

xmlDoc *hf_xml_copy_as_packed_document(const xmlNode *element)
{
    return copy_as_document(element, true);
}
