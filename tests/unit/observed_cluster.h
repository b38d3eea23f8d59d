/* observed_cluster.h - a CIB of two online nodes with given facts, for tests. Node a serves the VIP. */
#ifndef HF_TESTS_OBSERVED_CLUSTER_H
#define HF_TESTS_OBSERVED_CLUSTER_H

#include "lib/xml.h"
#include "proto/facts/facts.h"

static inline void observed_cluster_node(struct hf_buf *xml, const char *name, const char *operation,
                                         const char *facts)
{
    hf_buf_printf(
        xml,
        "<node_state id='%s' uname='%s' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm><lrm_resources><lrm_resource id='vip' class='ocf' provider='holdfast' type='VIP'>"
        "<lrm_rsc_op id='vip_last_0' operation='%s' call-id='1' rc-code='0' op-status='0' interval='0' "
        "transition-key='1:1:0:x'/></lrm_resource>"
        "<lrm_resource id='proxy' class='ocf' provider='holdfast' type='haproxy'>"
        "<lrm_rsc_op id='proxy_last_0' operation='start' call-id='2' rc-code='0' op-status='0' interval='0' "
        "transition-key='2:1:0:x'/></lrm_resource></lrm_resources></lrm><transient_attributes>"
        "<instance_attributes id='s'><nvpair id='p' name='holdfast-private-#facts-machine' value='",
        name, name, operation);
    hf_buf_xml(xml, facts);
    hf_buf_puts(xml, "'/></instance_attributes></transient_attributes></node_state>");
}

/* Returns NULL if the facts are not valid in XML. */
static inline xmlDoc *observed_cluster(const char *a, const char *b)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};
    xmlDoc *cib = NULL;

    hf_buf_puts(
        &xml,
        "<cib have-quorum='1' dc-uuid='a'><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='f' name='stonith-enabled' value='false'/></cluster_property_set></crm_config>"
        "<nodes><node id='a' uname='a'/><node id='b' uname='b'/></nodes><resources>"
        "<master id='vips'><primitive id='vip' class='ocf' provider='holdfast' type='VIP'/></master>"
        "<clone id='proxies'><primitive id='proxy' class='ocf' provider='holdfast' type='haproxy'/></clone>"
        "<primitive id='db' class='ocf' provider='heartbeat' type='pgsql'/></resources><constraints>"
        "<rsc_location id='l' rsc='db' node='b' score='-INFINITY'/></constraints><alerts>"
        "<alert id='hook' path='/bin/hook'/><alert id='url' path='https://chat.example/T0KEN'/></alerts>"
        "</configuration><status>");
    observed_cluster_node(&xml, "a", "promote", a);
    observed_cluster_node(&xml, "b", "start", b);
    hf_buf_puts(&xml, "</status></cib>");
    hf_error_free(hf_xml_parse(xml.data, xml.length, "test", &cib));
    return cib;
}

#endif
