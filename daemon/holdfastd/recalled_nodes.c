/* recalled_nodes.c - see recalled_nodes.h. */
#include "daemon/holdfastd/recalled_nodes.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/node_lease.h"

uint32_t recalled_self(void)
{
    const struct node_lease lease = node_lease_read();

    return lease.is_bound || lease.order.wanted ? lease.order.node : 0;
}

int recalled_nodes(const xmlNode *cib, struct corosync_node nodes[COROSYNC_NODES_MAX])
{
    int count = 0;

    HF_XML_EACH (element, hf_xml_child(hf_xml_child(cib, "configuration"), "nodes"), "node") {
        struct corosync_node node = {.id = (uint32_t)strtoul(hf_xml_get_or(element, "id", ""), NULL, 10)};

        snprintf(node.name, sizeof(node.name), "%s", hf_xml_get_or(element, "uname", ""));
        if (node.id != 0 && count < COROSYNC_NODES_MAX)
            nodes[count++] = node;
    }
    return count;
}
