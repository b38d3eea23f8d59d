/* restarts.c - see restarts.h. */
#include "cli/config/restarts.h"

#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "proto/attributes.h"

static void restarts_complete_below(struct crm_edit *edit, xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!cib_is_resource(child))
            continue;
        if (cib_own_value(child, CIB_META, NODE_RESTARTING_META) != NULL) {
            crm_edit_set_attribute(edit, child, CIB_META, NODE_RESTARTING_META, NULL);
            crm_edit_set_attribute(edit, child, CIB_META, "target-role", "Started");
        }
        restarts_complete_below(edit, child);
    }
}

void restarts_complete(struct crm_edit *edit)
{
    restarts_complete_below(edit, hf_xml_child(edit->configuration, "resources"));
}
