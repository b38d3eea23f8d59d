/* facts_unit_pulls.c - see facts.h: the resources that systemd starts together with a gated unit. */
#include <string.h>

#include "cli/check/facts.h"
#include "cli/check/unit_properties.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "proto/systemd/unit.h"

/* In this file, a list has a space before and after each name. */
static bool pulls_has(const char *list, const char *unit)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", unit);

    return strstr(list, word) != NULL;
}

/* Adds the units in a line of the form NAME=UNITS. */
static void pulls_add_line(struct hf_buf *list, char *line)
{
    strsep(&line, "=");
    for (const char *name; (name = strsep(&line, " ")) != NULL;)
        if (unit_name_is_valid(name) && !pulls_has(hf_buf_text(list), name))
            hf_buf_printf(list, "%s ", name);
}

/* Lists the unit and those that it pulls in, directly or through others.  The caller frees the result. */
static char *pulls_find(struct survey *survey, const char *unit)
{
    struct hf_buf list = {0};

    hf_buf_printf(&list, " %s ", unit);
    for (size_t asked = 0; asked < list.length;) {
        HF_CLEANUP(hf_freep)
        char *lines = unit_properties_ask(survey, list.data + asked, "Wants,Requires,BindsTo,Upholds");

        asked = list.length;
        for (char *rest = lines, *line; (line = strsep(&rest, "\n")) != NULL;)
            pulls_add_line(&list, line);
    }
    return hf_buf_take(&list);
}

/* Returns NULL unless the primitive is a unit.  The caller frees the result. */
static char *pulls_unit_of(const xmlNode *primitive)
{
    const xmlNode *agent = resource_agent(primitive);
    const char *class_ = hf_xml_get_or(agent, "class", "");

    return strcmp(class_, "systemd") == 0 || strcmp(class_, "service") == 0
               ? unit_name(hf_xml_get_or(agent, "type", ""))
               : NULL;
}

/* Clones are left out, because they may run on several nodes. */
static void pulls_report(struct survey *survey, const xmlNode *gated, const char *list, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        HF_CLEANUP(hf_freep) char *unit = hf_xml_is(child, "primitive") ? pulls_unit_of(child) : NULL;

        if (hf_xml_is(child, "group"))
            pulls_report(survey, gated, list, child);
        if (unit != NULL && child != gated && pulls_has(list, unit))
            SURVEY_FACT(survey, FACT_PULLS_IN, hf_xml_get_or(gated, "id", ""),
                        hf_xml_get_or(child, "id", ""));
    }
}

void survey_unit_pulls(struct survey *survey, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) char *unit = pulls_unit_of(primitive), *list = NULL;
    bool is_gated = false;

    hf_parse_bool(cib_meta(primitive, "gated"), &is_gated);
    if (unit == NULL || !is_gated)
        return;
    list = pulls_find(survey, unit);
    pulls_report(survey, primitive, list, cib_section(survey->cib, "resources"));
}
