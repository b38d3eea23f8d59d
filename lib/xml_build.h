/* xml_build.h - how the parser's elements lie in memory.
 *
 * Reading a large CIB is mostly waiting for memory: an attribute is looked for along the list of its element.
 * libxml2 makes each attribute, then its value; here all attributes of an element are made first, one behind
 * the other, then all values, so that a search for a name does not walk over the values. */
#ifndef HF_XML_BUILD_H
#define HF_XML_BUILD_H

#include <libxml/tree.h>
#include <stdbool.h>

/* For startElementNs of libxml2's SAX2 handler; makes the tree that xmlSAX2StartElementNs() makes (libxml2's
 * parameters: SAX2.h).  What is rare in a CIB (namespaces, entities, defaults) is left to that function. */
void hf_xml_begin_element(void *parser, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                          int namespaces, const xmlChar **namespace, int attributes, int defaulted,
                          const xmlChar **attribute);
/* The same with packed attributes (xml_attributes.h). */
void hf_xml_begin_packed_element(void *parser, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                                 int namespaces, const xmlChar **namespace, int attributes, int defaulted,
                                 const xmlChar **attribute);

/* Adds an attribute after last, which is NULL for the first one.  Takes over name, unless the document's
 * dictionary owns it.  Returns NULL if there is no memory. */
xmlAttr *hf_xml_append_attribute(xmlNode *element, xmlAttr *last, const xmlChar *name, const char *value,
                                 size_t length);
/* Whether node is an element without namespaces, whose attributes are plain text. */
bool hf_xml_is_simple(const xmlNode *node);

#endif
