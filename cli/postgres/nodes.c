/* nodes.c - see nodes.h. */
#include "cli/postgres/nodes.h"

#include <string.h>

#include "daemon/cib/databases.h"
#include "daemon/cib/query.h"
#include "proto/conf/corosync_conf.h"

/* Replication uses corosync's first address, so that it does not depend on name resolution. */
static char *nodes_find_address(const char *conf, const char *name)
{
    for (int i = 0; conf != NULL; i++) {
        HF_CLEANUP(hf_freep) char *listed = corosync_conf_get(conf, "nodelist.node.name", i);

        if (listed == NULL || strcmp(listed, name) == 0)
            return listed != NULL ? corosync_conf_get(conf, "nodelist.node.ring0_addr", i) : NULL;
    }
    return NULL;
}

char *postgres_nodes_read_conf(void)
{
    char *conf = NULL;

    hf_error_free(session_read_text(COROSYNC_CONF, SESSION_TEXT_LIMIT, &conf, &(size_t){0}));
    return conf;
}

char *postgres_nodes_list(const struct crm_edit *edit, const char *given)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    HF_CLEANUP(hf_freep) char *conf = postgres_nodes_read_conf();
    struct hf_buf list = {0};

    if (given != NULL)
        hf_buf_puts(&names, given);
    else
        HF_XML_EACH (node,
                     hf_xml_child(edit->previous != NULL ? edit->previous : edit->configuration, "nodes"),
                     "node")
            hf_buf_printf(&names, "%s ", hf_xml_get_or(node, "uname", ""));
    for (char *rest = names.data, *name; (name = strsep(&rest, ", ")) != NULL;) {
        HF_CLEANUP(hf_freep) char *address = nodes_find_address(conf, name);

        if (*name != '\0')
            hf_buf_printf(&list, "%s%s", list.length > 0 ? " " : "", name);
        if (address != NULL && strcmp(address, name) != 0)
            hf_buf_printf(&list, "=%s", address);
    }
    return hf_buf_take(&list);
}

/* An address on another network is the administrator's choice, and stays. */
static char *nodes_update(const char *value, const char *old_conf, const char *new_conf)
{
    HF_CLEANUP(hf_freep) char *entries = hf_strdup(value);
    struct hf_buf list = {0};

    for (char *rest = entries, *address; (address = strsep(&rest, " ")) != NULL;) {
        const char *name = strsep(&address, "=");
        HF_CLEANUP(hf_freep) char *old = nodes_find_address(old_conf, name);
        HF_CLEANUP(hf_freep) char *new = nodes_find_address(new_conf, name);

        hf_buf_printf(&list, "%s%s", list.length > 0 ? " " : "", name);
        if (address != NULL)
            hf_buf_printf(&list, "=%s",
                          old != NULL && new != NULL &&strcmp(old, address) == 0 ? new : address);
    }
    return hf_buf_take(&list);
}

static struct hf_error *nodes_edit(struct crm_edit *edit, void *old_conf)
{
    HF_CLEANUP(hf_freep) char *new_conf = postgres_nodes_read_conf();

    CIB_EACH_DATABASE (primitive, edit->configuration) {
        const char *old = cib_parameter(primitive, "nodes");
        HF_CLEANUP(hf_freep) char *new = old != NULL ? nodes_update(old, old_conf, new_conf) : NULL;

        if (new != NULL && strcmp(old, new) != 0)
            crm_edit_set_attribute(edit, (xmlNode *)primitive, CIB_PARAMETERS, "nodes", new);
    }
    return NULL;
}

struct hf_error *postgres_nodes_follow(struct session *session, const char *old_conf)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);

    if (error != NULL || cib_next_database(xmlDocGetRootElement(cib), NULL) == NULL)
        return error;
    /* The node has just restarted, and may not have quorum yet. */
    hf_error_free(session_settle(session, SESSION_CALL_MS));
    return session_change(
        session,
        &(struct session_edit){.editor = nodes_edit, .is_internal = true, .context = (void *)old_conf}, NULL);
}
