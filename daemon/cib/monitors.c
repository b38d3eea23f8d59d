/* monitors.c - see monitors.h. */
#include "daemon/cib/monitors.h"

#include <strings.h>

#include "lib/duration.h"
#include "lib/xml.h"

static bool is_for_role(const xmlNode *op, bool promoted)
{
    const char *role = hf_xml_get_or(op, "role", "Started");

    if (promoted)
        return strcasecmp(role, "Promoted") == 0 || strcasecmp(role, "Master") == 0;
    return strcasecmp(role, "Started") == 0;
}

bool cib_has_monitor(const xmlNode *operations, bool promoted)
{
    HF_XML_EACH (op, operations, "op") {
        int64_t interval = 0;
        bool enabled = true;

        hf_duration_ms_lenient(hf_xml_get(op, "interval"), HF_BARE_SECONDS, &interval);
        hf_parse_bool(hf_xml_get(op, "enabled"), &enabled);
        if (strcasecmp(hf_xml_get_or(op, "name", ""), "monitor") == 0 && interval > 0 && enabled &&
            is_for_role(op, promoted))
            return true;
    }
    return false;
}
