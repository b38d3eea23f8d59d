/* unsupported.c - findings about configured features that the cluster does not carry out. */
#include "daemon/cib/support.h"
#include "fence/unusable.h"
#include "lib/xml.h"
#include "status/find/finders.h"

static void add_use(void *context, const struct cib_unsupported_use *use)
{
    enum finding_severity severity =
        use->feature->effect == CIB_SETTING_IGNORED ? SEVERITY_INFO : SEVERITY_DEGRADED;

    finding_set_remedy(
        findings_add(context, FINDING_UNSUPPORTED_FEATURE, severity, use->subject, NULL, "%s", use->message),
        "%s", use->feature->remedy);
}

void find_unsupported_features(const struct status_report *report, struct findings *findings)
{
    cib_each_unsupported(hf_xml_child(report->root, "configuration"), add_use, findings);
    fence_each_unusable(hf_xml_child(report->root, "configuration"), add_use, findings);
}
