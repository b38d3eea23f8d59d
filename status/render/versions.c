/* versions.c - see versions.h. */
#include "status/render/versions.h"

#include <string.h>

#include "lib/xml.h"

static bool versions_member_runs(const xmlNode *member, const char *version)
{
    return strcmp(hf_xml_get_or(member, "version", ""), version) == 0;
}

/* Whether this is the first member in the list that runs its version. */
static bool versions_is_first(const xmlNode *node, const xmlNode *wanted)
{
    const char *version = hf_xml_get(wanted, "version");

    HF_XML_EACH (member, node, "member")
        if (version != NULL && versions_member_runs(member, version))
            return member == wanted;
    return false;
}

static void versions_write_line(struct hf_writer *writer, const xmlNode *node, const char *version)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};

    HF_XML_EACH (member, node, "member")
        if (versions_member_runs(member, version))
            hf_buf_printf(&names, " %s", hf_xml_get_or(member, "name", "?"));
    hf_write_line(writer, "  * %s: [%s ]", version, hf_buf_text(&names));
}

void versions_write(struct hf_writer *writer, const xmlNode *node)
{
    int distinct = 0;

    hf_write_list(writer, "node-versions");
    HF_XML_EACH (member, node, "member") {
        if (hf_xml_get(member, "version") == NULL)
            continue;
        distinct += versions_is_first(node, member);
        hf_write_object(writer, NULL);
        hf_write_string(writer, "node", NULL, hf_xml_get(member, "name"));
        hf_write_string(writer, "version", NULL, hf_xml_get(member, "version"));
        hf_write_end(writer);
    }
    hf_write_end(writer);
    if (distinct < 2)
        return;
    hf_write_line(writer, "\nNode Versions:");
    HF_XML_EACH (member, node, "member")
        if (versions_is_first(node, member))
            versions_write_line(writer, node, hf_xml_get(member, "version"));
}
