/* ticket.c - crm_ticket's options and changes; see ticket.h.
 *
 * All changes on a command line become one <ticket> request. booth relies on that when it grants a ticket
 * together with its owner and expiry time. */
#include "cli/pacemaker/ticket.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/arguments.h"
#include "lib/print.h"

struct ticket_request {
    struct ticket_query query;
    xmlNode *change;
    const char *name, *value; /* --set-attr or --attr-value, until the other one follows */
    bool force;
};

static void set(xmlNode *change, const char *name, const char *value)
{
    xmlNode *attribute = hf_xml_add(change, "attr");

    hf_xml_set(attribute, "name", name);
    hf_xml_set(attribute, "value", value);
}

/* The last <attr> that sets or removes this attribute, or NULL. */
static const xmlNode *setting(const xmlNode *change, const char *name)
{
    const xmlNode *last = NULL;

    HF_XML_EACH (attribute, change, "attr")
        if (strcmp(hf_xml_get_or(attribute, "name", ""), name) == 0)
            last = attribute;
    return last;
}

static int refuse_without_force(const struct compat *compat, const char *id)
{
    return compat_fail(compat, COMPAT_DENIED,
                       "granting or revoking ticket '%s' can start or stop resources\n"
                       "hint: make sure that only one site will hold the ticket, then add --force",
                       id);
}

static int send_change(struct compat *compat, const struct ticket_request *request)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error;

    hf_xml_set(request->change, "id", request->query.id);
    text = hf_xml_text(request->change, false);
    error = compat_call(compat, text, NULL);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

static int modify(struct compat *compat, const struct ticket_request *request, const xmlNode *state)
{
    const xmlNode *granted = setting(request->change, "granted");
    HF_CLEANUP(hf_freep) char *now = hf_asprintf("%lld", (long long)time(NULL));

    if (granted != NULL && !request->force)
        return refuse_without_force(compat, request->query.id);
    if (ticket_is(granted, "value") && !ticket_is(state, "granted"))
        set(request->change, "last-granted", now);
    return send_change(compat, request);
}

static int clean_up(struct compat *compat, const struct ticket_request *request, const xmlNode *state)
{
    int code;

    if (!request->force && state == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "there is no ticket '%s'", request->query.id);
    if (!request->force && ticket_is(state, "granted"))
        return refuse_without_force(compat, request->query.id);
    for (const xmlAttr *each = state == NULL ? NULL : state->properties; each != NULL; each = each->next)
        if (strcmp((const char *)each->name, "id") != 0)
            set(request->change, (const char *)each->name, NULL);
    if (request->change->children == NULL)
        return COMPAT_OK;
    code = send_change(compat, request);
    if (code == COMPAT_OK && compat->result == NULL)
        hf_print_data("Cleaned up %s\n", request->query.id);
    return code;
}

static int perform(struct compat *compat, const struct ticket_request *request)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *states = NULL;
    const struct ticket_query *query = &request->query;
    const xmlNode *state;
    xmlNode *cib;
    struct hf_error *error = compat_cib(compat, &cib);

    if (error != NULL)
        return compat_fail_error(compat, error);
    if (query->command != 0 && query->command != 'C')
        return ticket_print(compat, cib, query);
    states = ticket_states(cib);
    state = hf_xml_child_by_id(states, "ticket_state", query->id);
    return query->command == 'C' ? clean_up(compat, request, state) : modify(compat, request, state);
}

static int take_option(struct compat *compat, void *context, int option)
{
    struct ticket_request *request = context;

    if (strchr("lLwqcGC", option) != NULL) {
        request->query.command = option;
        request->query.attribute = optarg;
    }
    if (option == 'g' || option == 'r')
        set(request->change, "granted", option == 'g' ? "true" : "false");
    else if (option == 's' || option == 'a')
        set(request->change, "standby", option == 's' ? "true" : "false");
    else if (option == 'D')
        set(request->change, optarg, NULL);
    else if (option == 'S')
        request->name = optarg;
    else if (option == 'v')
        request->value = optarg;
    else if (option == 't')
        request->query.id = optarg;
    else if (option == 'd')
        request->query.missing = optarg;
    else if (option == 'f')
        request->force = true;
    else if (option == 'x')
        setenv("CIB_file", optarg, 1);
    if (request->name != NULL && request->value != NULL) {
        set(request->change, request->name, request->value);
        request->name = request->value = NULL;
    }
    return COMPAT_OK;
}

int compat_run_ticket(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"info", no_argument, NULL, 'l'},
        {"details", no_argument, NULL, 'L'},
        {"raw", no_argument, NULL, 'w'},
        {"query-xml", no_argument, NULL, 'q'},
        {"constraints", no_argument, NULL, 'c'},
        {"grant", no_argument, NULL, 'g'},
        {"revoke", no_argument, NULL, 'r'},
        {"standby", no_argument, NULL, 's'},
        {"activate", no_argument, NULL, 'a'},
        {"get-attr", required_argument, NULL, 'G'},
        {"set-attr", required_argument, NULL, 'S'},
        {"delete-attr", required_argument, NULL, 'D'},
        {"cleanup", no_argument, NULL, 'C'},
        {"attr-value", required_argument, NULL, 'v'},
        {"default", required_argument, NULL, 'd'},
        {"force", no_argument, NULL, 'f'},
        {"ticket", required_argument, NULL, 't'},
        {"xml-file", required_argument, NULL, 'x'},
        {"set-name", required_argument, NULL, 'n'}, /* Pacemaker also ignores this option and the next. */
        {"nvpair", required_argument, NULL, 'i'},
        {"quiet", no_argument, NULL, 'Q'},
        {NULL, 0, NULL, 0},
    };
    const struct arguments arguments = {argc, argv, "lLwqcgrsaG:S:D:Cv:d:ft:x:n:i:Q", known, take_option};
    HF_CLEANUP(hf_xml_node_freep) xmlNode *change = xmlNewNode(NULL, (const xmlChar *)"ticket");
    struct ticket_request request = {.change = change};
    int code, command;

    if (!arguments_read(compat, &arguments, &request, &code))
        return code;
    command = request.query.command;
    if (request.name != NULL || request.value != NULL)
        return compat_fail(compat, COMPAT_USAGE, "--set-attr and --attr-value must be used together");
    if ((command != 0) == (change->children != NULL))
        return compat_fail(compat, COMPAT_USAGE,
                           "either a query or a change is required\nhint: see 'crm_ticket --help'");
    if (request.query.id == NULL && (command == 0 || command == 'G' || command == 'C'))
        return compat_fail(compat, command == 'G' ? COMPAT_NO_SUCH : COMPAT_USAGE,
                           "no ticket specified\nhint: use --ticket ID");
    return perform(compat, &request);
}
