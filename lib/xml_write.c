/* xml_write.c - see xml_write.h.  libxml2 writes only what is unusual in a CIB, because it is several times
 * slower and cannot read packed attributes. */
#include "lib/xml_write.h"

#include <libxml/xmlsave.h>
#include <string.h>

#include "lib/xml.h"
#include "lib/xml_attributes.h"
#include "lib/xml_build.h"
#include "lib/xml_copy.h"

static void write_with_libxml2(struct hf_buf *out, const xmlNode *node, int options)
{
    xmlBuffer *buffer = xmlBufferCreate();
    xmlSaveCtxt *save = xmlSaveToBuffer(buffer, "UTF-8", XML_SAVE_NO_DECL | options);

    xmlSaveTree(save, (xmlNode *)node);
    xmlSaveClose(save);
    hf_buf_add(out, xmlBufferContent(buffer), (size_t)xmlBufferLength(buffer));
    xmlBufferFree(buffer);
}

static void write_value(struct hf_buf *out, const char *value)
{
    static const char special[] = "&<>\"\n\r\t";
    static const char *const escapes[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#10;", "&#13;", "&#9;"};

    for (;;) {
        size_t length = strcspn(value, special);

        hf_buf_add(out, value, length);
        if (value[length] == '\0')
            return;
        hf_buf_puts(out, escapes[strchr(special, value[length]) - special]);
        value += length + 1;
    }
}

static void write_open_tag(struct hf_buf *out, const xmlNode *element)
{
    hf_buf_putc(out, '<');
    hf_buf_puts(out, (const char *)element->name);
    HF_XML_EACH_ATTRIBUTE (attribute, element) {
        hf_buf_putc(out, ' ');
        hf_buf_puts(out, attribute.name);
        hf_buf_add(out, "=\"", 2);
        write_value(out, attribute.value);
        hf_buf_putc(out, '"');
    }
}

void hf_xml_write_start_tag(struct hf_buf *out, const xmlNode *element)
{
    write_open_tag(out, element);
    hf_buf_putc(out, '>');
}

void hf_xml_write(struct hf_buf *out, const xmlNode *node)
{
    if (!hf_xml_is_simple(node)) {
        write_with_libxml2(out, node, 0);
        return;
    }
    write_open_tag(out, node);
    if (node->children == NULL) {
        hf_buf_add(out, "/>", 2);
        return;
    }
    hf_buf_putc(out, '>');
    for (const xmlNode *child = node->children; child != NULL; child = child->next)
        hf_xml_write(out, child);
    hf_buf_add(out, "</", 2);
    hf_buf_puts(out, (const char *)node->name);
    hf_buf_putc(out, '>');
}

static bool has_packed(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (has_packed(child))
            return true;
    return element->type == XML_ELEMENT_NODE && hf_xml_packed(element) != NULL;
}

char *hf_xml_text(const xmlNode *element, bool pretty)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = NULL;
    struct hf_buf text = {0};

    if (element == NULL)
        return hf_strdup("");
    if (pretty && has_packed(element)) {
        copy = hf_xml_copy_as_document(element);
        element = xmlDocGetRootElement(copy);
    }
    if (pretty)
        write_with_libxml2(&text, element, XML_SAVE_FORMAT);
    else
        hf_xml_write(&text, element);
    return hf_buf_take(&text);
}
