/* absent.c - see absent.h. */
#include "cli/files/absent.h"

#include <inttypes.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/print.h"
#include "proto/attributes.h"

enum {
    STOP_MS = 5 * 1000,    /* for a node to stop its VIPs after it has noticed the loss of quorum */
    DAEMON_MS = 30 * 1000, /* for a crashed holdfastd to return, or for its node to be fenced */
    LIMIT_MS = 600 * 1000,
    POLL_MS = 500,
};

/* Probes leave a history even for a VIP that runs on no online node. */
static bool cluster_has_vip(const xmlNode *cib)
{
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        HF_XML_EACH (resource, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
            if (strcmp(hf_xml_get_or(resource, "type", ""), "VIP") == 0)
                return true;
    return false;
}

static bool node_has_vip(const xmlNode *cib, const char *name)
{
    CIB_EACH_TRANSIENT (pair, cib_node_state(cib, name), NODE_VIP_ATTRIBUTE)
        return true;
    return false;
}

struct absent_node {
    const char *name; /* NULL if there is nothing to wait for */
    bool reachable;   /* only holdfastd is missing, so the node will never stop its VIPs */
    int64_t left_ms;
};

static struct absent_node absent_find(const xmlNode *cib, const xmlDoc *reply)
{
    struct absent_node longest = {0};

    HF_XML_EACH (lost, xmlDocGetRootElement(reply), "lost") {
        struct absent_node node = {.name = hf_xml_get_or(lost, "name", "")};

        node.reachable = !hf_parse_int64(hf_xml_get(lost, "notices-in-ms"), &node.left_ms);
        node.left_ms += STOP_MS;
        if (node.reachable && node_has_vip(cib, node.name))
            return node;
        if (!node.reachable && node.left_ms > longest.left_ms)
            longest = node;
    }
    return longest;
}

static void absent_announce(const struct absent_node *node)
{
    if (node->reachable)
        hf_print_message("Waiting up to %d s for holdfastd on %s to return.\n", DAEMON_MS / 1000, node->name);
    else
        hf_print_message("Waiting up to %" PRId64 " s for the unreachable node %s to stop its VIPs.\n",
                         (node->left_ms + 999) / 1000, node->name);
}

struct hf_error *absent_nodes_await(struct push *push)
{
    const xmlNode *cib = xmlDocGetRootElement(push->cib);
    int64_t began = hf_monotonic_ms();

    if (push->session->force || !cluster_has_vip(cib))
        return NULL;
    for (bool waited = false;; waited = true) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        struct hf_error *error =
            session_call(push->session, "<query what=\"lost\"/>", SESSION_CALL_MS, &reply);
        struct absent_node node;

        if (error != NULL)
            return error;
        node = absent_find(cib, reply);
        if (node.name == NULL)
            return waited ? peers_read(push->session, true, &push->peers) : NULL;
        if (hf_monotonic_ms() - began > (node.reachable ? DAEMON_MS : LIMIT_MS))
            return hf_error_new(
                HF_REFUSED,
                "node %s could take over a VIP with the old files, so nothing was pushed\n"
                "hint: run 'holdfast cluster start' on that node, or add --force to accept the risk",
                node.name);
        if (!waited)
            absent_announce(&node);
        futimens(push->lock, NULL);
        hf_sleep_ms(POLL_MS);
    }
}
