/* file.c - applies changes to the file that CIB_file names, instead of the cluster; see compat.h. */
#include <string.h>

#include "daemon/cib/document.h"
#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/compat.h"
#include "daemon/cib/pairs.h"

enum { FILE_LIMIT = 256 << 20 };

static struct hf_error *set_ticket(struct cib_document *document, const xmlNode *request)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf update = {0};

    HF_XML_EACH (attribute, request, "attr")
        cib_status_set_ticket(&update, hf_xml_get(request, "id"), hf_xml_get(attribute, "name"),
                              hf_xml_get(attribute, "value"));
    return cib_document_status_update(document, update.data, update.length);
}

/* Handles <attribute> as the daemon does: a transient attribute goes into the status section. */
static struct hf_error *set_attribute(struct compat *compat, struct cib_document *document,
                                      const xmlNode *request)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf update = {0};
    const char *name = hf_xml_get_or(request, "name", ""), *value = hf_xml_get(request, "value"),
               *uname = hf_xml_get_or(request, "node", "");
    const xmlNode *node = NULL;

    HF_XML_EACH (each, hf_xml_child(cib_document_configuration(document), "nodes"), "node")
        if (strcmp(hf_xml_get_or(each, "uname", ""), uname) == 0)
            node = each;
    if (node == NULL)
        return hf_error_new(HF_REFUSED, "Node '%s' not found", uname);
    if (strcmp(hf_xml_get_or(request, "lifetime", "reboot"), "forever") != 0) {
        cib_status_set_attribute(&update, hf_xml_get_or(node, "id", ""), name, value);
        return cib_document_status_update(document, update.data, update.length);
    }

    const char *id = hf_xml_get_or(node, "id", "");
    HF_CLEANUP(hf_freep) char *set = hf_asprintf("nodes-%s", id);
    const struct cib_pair_place pair = {
        .owner = node, .owner_id = id, .kind = "instance_attributes", .new_set = set, .name = name};
    HF_CLEANUP(hf_freep) char *change = cib_pair_change(&pair, value, compat->name);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *parsed = NULL;
    struct hf_error *error = change == NULL ? NULL : hf_xml_parse(change, strlen(change), "change", &parsed);

    return error != NULL || parsed == NULL ? error
                                           : cib_document_change(document, xmlDocGetRootElement(parsed));
}

struct hf_error *compat_change_file(struct compat *compat, const char *path, const char *text)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *document = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *request = NULL;
    HF_CLEANUP(hf_freep) char *whole = NULL;
    struct hf_error *error = hf_xml_parse(text, strlen(text), "request", &request);
    const xmlNode *root = xmlDocGetRootElement(request);

    if (error == NULL && !hf_xml_is(root, "change") && !hf_xml_is(root, "attribute") &&
        !hf_xml_is(root, "ticket"))
        error = hf_error_new(HF_USAGE, "%s is a file, but '%s' requires a running cluster", path,
                             (const char *)root->name);
    if (error == NULL)
        error = hf_xml_parse_file(path, FILE_LIMIT, &cib);
    if (error != NULL)
        return error;
    whole = hf_xml_text(xmlDocGetRootElement(cib), false);
    error = cib_document_read(NULL, whole, strlen(whole), path, false, NULL, &document);
    if (error == NULL)
        error = hf_xml_is(root, "change")   ? cib_document_change(document, root)
                : hf_xml_is(root, "ticket") ? set_ticket(document, root)
                                            : set_attribute(compat, document, root);
    if (error == NULL)
        error = cib_file_write(path, cib_document_root(document));
    return error;
}
