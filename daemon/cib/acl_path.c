/* acl_path.c - see acl_path.h. */
#include "daemon/cib/acl_path.h"

#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/xml_compat.h"

/* An expression that traverses the CIB many times must not block the daemon. */
#define XPATH_STEPS 200000000UL

char *cib_acl_path(const char *attribute, const char *value)
{
    char quote = strchr(value, '\'') == NULL ? '\'' : '"';

    /* XPath strings have no escapes, and no id contains both kinds of quotes. */
    if (strchr(value, quote) != NULL)
        return hf_strdup("//*[false()]");
    return hf_asprintf("//*[@%s=%c%s%c]", attribute, quote, value, quote);
}

static void be_silent(void *context, hf_xml_error *error)
{
}

xmlXPathObject *cib_acl_evaluate(xmlDoc *document, const char *xpath)
{
    xmlXPathContext *context = xmlXPathNewContext(document);
    xmlXPathObject *found;

    context->error = be_silent;
#if LIBXML_VERSION >= 20911
    context->opLimit = XPATH_STEPS;
#endif
    found = xmlXPathEvalExpression((const xmlChar *)xpath, context);
    xmlXPathFreeContext(context);
    if (found != NULL && found->type == XPATH_NODESET)
        return found;
    xmlXPathFreeObject(found);
    return NULL;
}

/* Whether the text from begin to end finishes with "@id =" or a similar comparison. */
static bool compares_id(const char *begin, const char *end)
{
    static const char *const names[] = {"@id",    "@id-ref", "@rsc",     "@with-rsc",
                                        "@first", "@then",   "@template"};

    while (end > begin && strchr(" \t\r\n!=", end[-1]) != NULL)
        end--;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        size_t length = strlen(names[i]);

        if ((size_t)(end - begin) >= length && strncmp(end - length, names[i], length) == 0)
            return true;
    }
    return false;
}

/* Returns the opening quote of the next such comparison with the id, or NULL. */
static const char *find_id(const char *text, const char *id)
{
    const char *open, *close;

    for (; (open = strpbrk(text, "'\"")) != NULL && (close = strchr(open + 1, *open)) != NULL;
         text = close + 1)
        if ((size_t)(close - open - 1) == strlen(id) && strncmp(open + 1, id, strlen(id)) == 0 &&
            compares_id(text, open))
            return open;
    return NULL;
}

bool cib_acl_path_names(const char *xpath, const char *id)
{
    return find_id(xpath, id) != NULL;
}

char *cib_acl_path_renamed(const char *xpath, const char *from, const char *to)
{
    struct hf_buf text = {0};

    for (const char *quote; (quote = find_id(xpath, from)) != NULL; xpath = quote + strlen(from) + 2)
        hf_buf_printf(&text, "%.*s%c%s%c", (int)(quote - xpath), xpath, *quote, to, *quote);
    hf_buf_puts(&text, xpath);
    return hf_buf_take(&text);
}
