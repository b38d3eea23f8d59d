/* vip_scores.c - see vip_scores.h. */
#include "cli/config/vip_scores.h"

#include "cli/config/resources.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

#define VIP_SCORE "1000" /* what the VIP agent sets when nothing is tracked */

static bool assume_scores(const xmlNode *cib, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("master-%s", hf_xml_get_or(vip, "id", ""));
    bool is_new = true;

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        if (cib_transient(state, name) != NULL)
            is_new = false;
        else
            cib_pair_add(hf_xml_ensure(hf_xml_ensure(state, "transient_attributes"), CIB_ATTRIBUTES), name,
                         VIP_SCORE);
    return is_new;
}

bool vip_scores_assume(xmlNode *cib)
{
    bool has_new = false;

    HF_XML_EACH (clone, cib_section(cib, "resources"), "clone")
        if (resource_is_own(resource_member(clone), "VIP"))
            has_new |= assume_scores(cib, resource_member(clone));
    return has_new;
}
