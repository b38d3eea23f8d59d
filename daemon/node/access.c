/* access.c - checks clients' requests against the ACLs (daemon/cib/acl.h).
 *
 * A change is made on a copy first, and what came of it is compared with what was.  What is ordered beside
 * the CIB needs the right to write what stands for it there: cleaning up the resource or its history, fencing
 * the state of the node, a placement the location constraint that would do the same. */
#include "daemon/cib/acl_path.h"
#include "daemon/node/private.h"

struct hf_error *access_copy_cib(const struct node *node, struct cib_document **copy)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(node_cib(node), false);

    return cib_document_parse(cib_document_schema(cib_replica_document(node->replica)), text, strlen(text),
                              "CIB", false, copy);
}

struct hf_error *access_change(const struct node *node, const xmlNode *change)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL;
    struct hf_error *error;

    if (node->asker_acl == NULL)
        return NULL;
    error = cib_acl_check_targets(node->asker_acl, cib_replica_document(node->replica), change);
    if (error == NULL)
        error = access_copy_cib(node, &after);
    if (error != NULL)
        return error;
    invalid = cib_document_change(after, change);
    return invalid != NULL ? cib_acl_conceal(node->asker_acl, node_cib(node), invalid)
                           : cib_acl_check(node->asker_acl, node_cib(node), cib_document_root(after));
}

struct hf_error *access_status(const struct node *node, const struct hf_buf *update)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    struct hf_error *error;

    if (node->asker_acl == NULL)
        return NULL;
    error = access_copy_cib(node, &after);
    if (error == NULL)
        error = cib_document_status_update(after, update->data, update->length);
    return error != NULL ? error : cib_acl_check(node->asker_acl, node_cib(node), cib_document_root(after));
}

static struct hf_error *refused(const struct node *node, const char *what, const char *whom,
                                const char *expected)
{
    return hf_error_new(HF_REFUSED, "user %s may not %s%s%s: write permission for %s is required",
                        node->asker, what, *whom != '\0' ? " " : "", whom, expected);
}

/* A request that leaves the CIB as it is needs permission too: it replaces a value that dampening delays. */
struct hf_error *access_attribute(const struct node *node, const char *node_id, const char *name,
                                  const char *value)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf update = {0};
    HF_CLEANUP(hf_freep) char *any = NULL, *pair = NULL;
    struct hf_error *error;

    if (node->asker_acl == NULL)
        return NULL;
    any = cib_acl_path("name", name);
    pair = hf_asprintf("/cib/status/node_state[@id='%s']/transient_attributes%s", node_id, any);
    if (value == NULL && cib_acl_may_write(node->asker_acl, node_cib(node), pair))
        return NULL;
    cib_status_set_attribute(&update, node_id, name, value == NULL ? "" : value);
    error = access_copy_cib(node, &after);
    if (error == NULL)
        error = cib_document_status_update(after, update.data, update.length);
    if (error == NULL && !cib_acl_may_write(node->asker_acl, cib_document_root(after), pair))
        error = refused(node, "change the attribute", name, "it");
    return error != NULL ? error : cib_acl_check(node->asker_acl, node_cib(node), cib_document_root(after));
}

/* A cleanup of a group, or of everything, affects each resource inside. */
static bool may_write_with(const struct node *node, const char *path, const char *inside)
{
    HF_CLEANUP(hf_freep) char *all = hf_asprintf("%s | %s//%s", path, path, inside);

    return cib_acl_may_write(node->asker_acl, node_cib(node), all);
}

struct hf_error *access_cleanup(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *base = hf_strndup(resource, strcspn(resource, ":"));
    HF_CLEANUP(hf_freep) char *any = cib_acl_path("id", base);
    HF_CLEANUP(hf_freep)
    char *defined = hf_asprintf("/cib/configuration/resources%s", *resource == '\0' ? "" : any);
    HF_CLEANUP(hf_freep)
    char *history = hf_asprintf("/cib/status/node_state%s", *resource == '\0' ? "" : any);

    if (node->asker_acl == NULL || may_write_with(node, defined, "primitive") ||
        may_write_with(node, history, "lrm_resource"))
        return NULL;
    return refused(node, "clean up", *resource == '\0' ? "everything" : resource, "it");
}

struct hf_error *access_node(const struct node *node, const char *what, const char *name)
{
    HF_CLEANUP(hf_freep) char *any = cib_acl_path("uname", name);
    HF_CLEANUP(hf_freep) char *state = hf_asprintf("/cib/status%s", any);

    if (node->asker_acl == NULL || cib_acl_may_write(node->asker_acl, node_cib(node), state))
        return NULL;
    return refused(node, what, name, "its node_state");
}

struct hf_error *access_place(const struct node *node, const char *resource, const char *to)
{
    struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("cli-prefer-%s", resource);
    HF_CLEANUP(hf_freep) char *path = cib_acl_path("id", id);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *change = NULL;
    struct hf_error *error;

    if (node->asker_acl == NULL)
        return NULL;
    if (cib_document_find(cib_replica_document(node->replica), id) != NULL)
        return cib_acl_may_write(node->asker_acl, node_cib(node), path)
                   ? NULL
                   : refused(node, "move", resource, "its location constraint");
    hf_buf_puts(&text, "<change><create into=\"constraints\"><rsc_location id=\"");
    hf_buf_xml(&text, id);
    hf_buf_puts(&text, "\" rsc=\"");
    hf_buf_xml(&text, resource);
    hf_buf_puts(&text, "\" score=\"INFINITY\" node=\"");
    hf_buf_xml(&text, to);
    hf_buf_puts(&text, "\"/></create></change>");
    error = hf_xml_parse(hf_buf_text(&text), text.length, "change", &change);
    hf_buf_free(&text);
    return error != NULL ? error : access_change(node, xmlDocGetRootElement(change));
}
