/* xml_compat.h - the differences between libxml2 2.9 and 2.15 that matter to Holdfast. */
#ifndef HF_XML_COMPAT_H
#define HF_XML_COMPAT_H

#include <libxml/parser.h>
#include <libxml/xmlerror.h>

/* The argument of a structured error callback. */
#if LIBXML_VERSION >= 21200
typedef const xmlError hf_xml_error;
#else
typedef xmlError hf_xml_error;
#endif

/* The XML_PARSE_ flags that a parser runs with. */
static inline int hf_xml_parser_options(xmlParserCtxt *parser)
{
#if LIBXML_VERSION >= 21400
    return xmlCtxtGetOptions(parser);
#else
    return parser->options;
#endif
}

#endif
