/* vip_meta_data.c - see vip_meta_data.h. */
#include "daemon/guardd/vip_meta_data.h"

#include "proto/guard/vip_parameters.h"

static const char head[] =
    "<?xml version=\"1.0\"?>\n"
    "<resource-agent name=\"VIP\" version=\"1.0\">\n"
    "  <version>1.1</version>\n"
    "  <longdesc lang=\"en\">\n"
    "Manages a virtual IP address (VIP), or several IPv4 and IPv6 addresses that move together. The node on "
    "which the\n"
    "resource is promoted has the addresses.\n"
    "\n"
    "holdfast-guard moves the VIP with VRRP version 3 (RFC 9568) or 2 (RFC 3768). A lock on the cluster's "
    "lock servers\n"
    "decides which node may own it. A gate in the kernel keeps every other node from answering, even a node "
    "that hangs or\n"
    "is unreachable. Without lock servers, ownership follows quorum. The cluster's placement scores become "
    "the VRRP\n"
    "priorities. The resource must be a promotable clone, which this command creates:\n"
    "\n"
    "  holdfast configure vip 192.0.2.7/24\n"
    "\n"
    "To run another resource on the node that has the address, colocate it with the promoted role.\n"
    "  </longdesc>\n"
    "  <shortdesc lang=\"en\">Virtual IP address with VRRP failover and split-brain protection</shortdesc>\n"
    "  <parameters>\n";

static const char tail[] =
    "  </parameters>\n"
    "  <actions>\n"
    "    <action name=\"start\" timeout=\"20s\"/>\n"
    "    <action name=\"stop\" timeout=\"20s\"/>\n"
    "    <action name=\"promote\" timeout=\"20s\"/>\n"
    "    <action name=\"demote\" timeout=\"20s\"/>\n"
    "    <action name=\"monitor\" timeout=\"20s\" interval=\"10s\" depth=\"0\" role=\"Unpromoted\"/>\n"
    "    <action name=\"monitor\" timeout=\"20s\" interval=\"9s\" depth=\"0\" role=\"Promoted\"/>\n"
    "    <action name=\"notify\" timeout=\"20s\"/>\n"
    "    <action name=\"reload-agent\" timeout=\"20s\"/>\n"
    "    <action name=\"validate-all\" timeout=\"20s\"/>\n"
    "    <action name=\"meta-data\" timeout=\"5s\"/>\n"
    "  </actions>\n"
    "</resource-agent>\n";

static void put_parameter(struct hf_buf *xml, const struct vip_parameter *parameter)
{
    hf_buf_printf(xml, "    <parameter name=\"%s\" reloadable=\"%d\"%s>\n", parameter->name,
                  !parameter->restarts, parameter->identifies ? " unique-group=\"address\"" : "");
    hf_buf_puts(xml, "      <longdesc lang=\"en\">");
    hf_buf_xml(xml, parameter->description != NULL ? parameter->description : parameter->summary);
    hf_buf_puts(xml, "</longdesc>\n      <shortdesc lang=\"en\">");
    hf_buf_xml(xml, parameter->summary);
    hf_buf_printf(xml, "</shortdesc>\n      <content type=\"%s\" default=\"", vip_parameter_type(parameter));
    hf_buf_xml(xml, parameter->by_default != NULL ? parameter->by_default : "");
    hf_buf_puts(xml, "\"/>\n    </parameter>\n");
}

void vip_meta_data(struct hf_buf *xml)
{
    hf_buf_puts(xml, head);
    for (size_t i = 0; i < vip_parameter_count; i++)
        put_parameter(xml, &vip_parameters[i]);
    hf_buf_puts(xml, tail);
}
