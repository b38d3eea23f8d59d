/* down_check.c - see down_check.h. */
#include "setup/down_check.h"

#include <string.h>

#include "daemon/sched/history.h"
#include "lib/control.h"
#include "lib/xml.h"
#include "setup/machine.h"
#include "setup/members.h"

enum { ASK_MS = 20000 };

static struct hf_error *read_cib(xmlDoc **reply)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect(&control);

    return error != NULL ? error : hf_control_call(control, "<query what=\"cib\"/>", ASK_MS, reply);
}

static const xmlNode *part_of(const xmlDoc *reply, const char *name)
{
    return hf_xml_child(hf_xml_child(xmlDocGetRootElement(reply), "cib"), name);
}

static char *find_id(const xmlDoc *reply, const char *node)
{
    HF_XML_EACH (entry, hf_xml_child(part_of(reply, "configuration"), "nodes"), "node") {
        if (strcmp(hf_xml_get_or(entry, "uname", ""), node) == 0)
            return hf_strdup(hf_xml_get_or(entry, "id", ""));
    }
    return NULL;
}

struct hf_error *down_find(const char *node, char **id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = read_cib(&reply);

    *id = error == NULL ? find_id(reply, node) : NULL;
    return error;
}

static bool requires_lease(const xmlNode *element)
{
    HF_XML_EACH (set, element, "meta_attributes")
        HF_XML_EACH (pair, set, "nvpair")
            if (strcmp(hf_xml_get_or(pair, "name", ""), "requires") == 0 &&
                strcasecmp(hf_xml_get_or(pair, "value", ""), "lease") == 0)
                return true;
    HF_XML_EACH_ANY (child, element)
        if (requires_lease(child))
            return true;
    return false;
}

struct hf_error *down_find_leases(bool *found)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = read_cib(&reply);

    *found = error == NULL && requires_lease(part_of(reply, "configuration"));
    return error;
}

/* A node that stopped during maintenance has left its resources running. */
static bool is_left_alone(const xmlNode *state)
{
    HF_XML_EACH (pair, hf_xml_child(hf_xml_child(state, "transient_attributes"), "instance_attributes"),
                 "nvpair")
        if (strcmp(hf_xml_get_or(pair, "name", ""), HISTORY_LEFT_ALONE) == 0)
            return true;
    return false;
}

/* Whether the cluster knows that the node is down. */
static bool is_down(const xmlDoc *reply, const char *node)
{
    HF_XML_EACH (state, part_of(reply, "status"), "node_state") {
        if (strcmp(hf_xml_get_or(state, "uname", ""), node) == 0)
            return strcmp(hf_xml_get_or(state, "expected", ""), "down") == 0 && !is_left_alone(state);
    }
    return true; /* it was never a member */
}

struct hf_error *down_check(const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *id = NULL;
    struct hf_error *error = read_cib(&reply);

    if (error != NULL)
        return error;
    id = find_id(reply, node);
    if (id == NULL && (conf == NULL || !plan_has(conf, node)))
        return hf_error_new(HF_REFUSED, "there is no node '%s'", node);
    if (members_hear(node))
        return hf_error_new(HF_REFUSED,
                            "%s is still running\n"
                            "hint: to remove it from the cluster, run 'holdfast leave' on that node",
                            node);
    return is_down(reply, node)
               ? NULL
               : hf_error_new(
                     HF_REFUSED,
                     "%s is unreachable, but may still be running\n"
                     "hint: power it off, run 'holdfast fence confirm %s', then repeat this command\n"
                     "hint: never confirm a node that may be running; two nodes could then write to the same "
                     "data",
                     node, node);
}
