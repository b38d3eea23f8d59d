/* ticket_print.c - the queries of crm_ticket; see ticket.h. */
#include <string.h>
#include <time.h>

#include "cli/pacemaker/ticket.h"
#include "lib/print.h"

enum { DATE_TEXT = 64 };

static xmlNode *stored_states(const xmlNode *cib)
{
    return hf_xml_child(hf_xml_child(cib, "status"), "tickets");
}

bool ticket_is(const xmlNode *state, const char *attribute)
{
    bool value = false;

    return hf_parse_bool(hf_xml_get(state, attribute), &value) && value;
}

xmlNode *ticket_states(const xmlNode *cib)
{
    xmlNode *stored = stored_states(cib);
    xmlNode *states = stored != NULL ? xmlCopyNode(stored, 1) : xmlNewNode(NULL, (const xmlChar *)"tickets");

    HF_XML_EACH (constraint, cib_section(cib, "constraints"), "rsc_ticket") {
        const char *id = hf_xml_get_or(constraint, "ticket", "");

        if (hf_xml_child_by_id(states, "ticket_state", id) == NULL)
            hf_xml_set(hf_xml_add(states, "ticket_state"), "id", id);
    }
    return states;
}

static bool is_selected(const struct ticket_query *query, const xmlNode *element, const char *attribute)
{
    return query->id == NULL || strcmp(query->id, hf_xml_get_or(element, attribute, "")) == 0;
}

/* Returns the attribute's value, as a date if it is a time. */
static const char *readable(const xmlNode *state, const char *name, char text[DATE_TEXT])
{
    const char *value = hf_xml_get(state, name);
    int64_t seconds;
    struct tm local;

    if ((strcmp(name, "last-granted") != 0 && strcmp(name, "expires") != 0) ||
        !hf_parse_int64(value, &seconds) || localtime_r(&(time_t){(time_t)seconds}, &local) == NULL)
        return value;
    strftime(text, DATE_TEXT, "%a %b %e %H:%M:%S %Y", &local);
    return text;
}

static void print_pair(const char *separator, const xmlNode *state, const char *name)
{
    char date[DATE_TEXT];
    const char *value = readable(state, name, date), *quote = value == date ? "'" : "";

    hf_print_data("%s%s=%s%s%s", separator, name, quote, value, quote);
}

static void print_line(const xmlNode *state, bool details)
{
    int count = 0;

    hf_print_data("%s\t%s%s", hf_xml_get_or(state, "id", ""),
                  ticket_is(state, "granted") ? "granted" : "revoked",
                  ticket_is(state, "standby") ? " [standby]" : "");
    for (const xmlAttr *each = state->properties; details && each != NULL; each = each->next) {
        const char *name = (const char *)each->name;

        if (strcmp(name, "id") != 0)
            print_pair(count++ == 0 ? " (" : ", ", state, name);
    }
    if (!details && hf_xml_get(state, "last-granted") != NULL)
        print_pair(" ", state, "last-granted");
    hf_print_data("%s\n", count > 0 ? ")" : "");
}

static xmlNode *result_ticket(const struct compat *compat, const char *id)
{
    xmlNode *ticket = hf_xml_add(hf_xml_ensure(compat->result, "tickets"), "ticket");

    hf_xml_set(ticket, "id", id);
    return ticket;
}

static void add_to_result(const struct compat *compat, const xmlNode *state, bool raw)
{
    xmlNode *ticket = result_ticket(compat, hf_xml_get(state, "id"));
    char date[DATE_TEXT];

    for (const xmlAttr *each = state->properties; each != NULL; each = each->next)
        hf_xml_set(ticket, (const char *)each->name, hf_xml_get(state, (const char *)each->name));
    if (raw)
        return;
    hf_xml_set(ticket, "status", ticket_is(state, "granted") ? "granted" : "revoked");
    hf_xml_set(ticket, "standby", ticket_is(state, "standby") ? "true" : "false");
    hf_xml_set(ticket, "last-granted", readable(state, "last-granted", date));
}

static void print_list(const struct compat *compat, const xmlNode *states, const struct ticket_query *query)
{
    HF_XML_EACH (state, states, "ticket_state") {
        if (!is_selected(query, state, "id"))
            continue;
        if (compat->result != NULL)
            add_to_result(compat, state, query->command == 'q');
        else if (query->command == 'w')
            hf_print_data("%s\n", hf_xml_get_or(state, "id", ""));
        else
            print_line(state, query->command == 'L');
    }
}

/* booth skips exactly two lines before it parses the XML. */
static void print_xml(const char *title, const xmlNode *element)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(element, true);

    hf_print_data("%s XML:\n\n%s\n", title, text);
}

static int print_state(const struct compat *compat, const xmlNode *states, const struct ticket_query *query)
{
    const xmlNode *found = query->id == NULL ? states : hf_xml_child_by_id(states, "ticket_state", query->id);

    if (found == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "no ticket state found");
    if (compat->result != NULL)
        print_list(compat, states, query);
    else
        print_xml("State", found);
    return COMPAT_OK;
}

static int print_constraints(const struct compat *compat, const xmlNode *cib,
                             const struct ticket_query *query)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *found = xmlNewNode(NULL, (const xmlChar *)"xpath-query");

    HF_XML_EACH (constraint, cib_section(cib, "constraints"), "rsc_ticket")
        if (is_selected(query, constraint, "ticket"))
            xmlAddChild(found, xmlCopyNode(constraint, 1));
    if (found->children == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "no ticket constraint found");
    if (compat->result == NULL) {
        print_xml("Constraints", found->children == found->last ? found->children : found);
        return COMPAT_OK;
    }
    HF_XML_EACH_ANY (constraint, found) {
        xmlNode *ticket = result_ticket(compat, hf_xml_get(constraint, "ticket"));
        xmlNode *resources = hf_xml_ensure(compat->result, "resources");
        const char *id = hf_xml_get(constraint, "rsc");

        xmlAddChild(hf_xml_add(ticket, "constraints"), xmlCopyNode(constraint, 1));
        if (id != NULL && hf_xml_child_by_id(resources, "resource", id) == NULL)
            hf_xml_set(hf_xml_add(resources, "resource"), "id", id);
    }
    return COMPAT_OK;
}

static int print_attribute(const struct compat *compat, const xmlNode *state,
                           const struct ticket_query *query)
{
    const char *value = hf_xml_get_or(state, query->attribute, query->missing);

    if (value == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "ticket '%s' has no attribute '%s'", query->id,
                           query->attribute);
    if (compat->result != NULL) {
        xmlNode *attribute = hf_xml_add(result_ticket(compat, query->id), "attribute");

        hf_xml_set(attribute, "name", query->attribute);
        hf_xml_set(attribute, "value", value);
    } else {
        hf_print_data("%s\n", value);
    }
    return COMPAT_OK;
}

int ticket_print(const struct compat *compat, const xmlNode *cib, const struct ticket_query *query)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *states = ticket_states(cib);
    const xmlNode *state = query->id == NULL ? NULL : hf_xml_child_by_id(states, "ticket_state", query->id);

    if (query->command == 'q')
        return print_state(compat, stored_states(cib), query);
    if (query->command == 'c')
        return print_constraints(compat, cib, query);
    if (query->command == 'G')
        return print_attribute(compat, state, query);
    if (query->id != NULL && state == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "there is no ticket '%s'", query->id);
    print_list(compat, states, query);
    return COMPAT_OK;
}
