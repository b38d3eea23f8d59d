/* attribute_request.c - performs a request of crm_attribute; see attribute.h. */
#include <string.h>
#include <strings.h>

#include "cli/pacemaker/attribute.h"
#include "daemon/sched/history.h"
#include "lib/print.h"

static const struct {
    const char *section, *kind, *usual_set;
} places[] = {
    [PLACE_STATUS] = {"status", CIB_ATTRIBUTES, NULL},
    [PLACE_NODES] = {"nodes", CIB_ATTRIBUTES, NULL},
    [PLACE_CRM_CONFIG] = {"crm_config", CIB_PROPERTIES, "cib-bootstrap-options"},
    [PLACE_RSC_DEFAULTS] = {"rsc_defaults", CIB_META, "rsc_defaults-options"},
    [PLACE_OP_DEFAULTS] = {"op_defaults", CIB_META, "op_defaults-options"},
};

bool attribute_parse_place(const char *text, enum attribute_place *place)
{
    if (strcasecmp(text, "reboot") == 0 || strcasecmp(text, "state") == 0)
        text = "status";
    else if (strcasecmp(text, "forever") == 0 || strcasecmp(text, "node") == 0)
        text = "nodes";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(places); i++) {
        if (strcasecmp(places[i].section, text) == 0) {
            *place = (enum attribute_place)i;
            return true;
        }
    }
    return false;
}

int attribute_compile(const struct compat *compat, const char *text, regex_t *pattern)
{
    if (regcomp(pattern, text, REG_EXTENDED | REG_NOSUB) != 0)
        return compat_fail(compat, COMPAT_USAGE, "invalid regular expression '%s'", text);
    return COMPAT_OK;
}

int attribute_check_wait(const struct compat *compat, const char *until)
{
    if (strcmp(until, "no") != 0 && strcmp(until, "local") != 0 && strcmp(until, "cluster") != 0)
        return compat_fail(compat, COMPAT_USAGE,
                           "invalid value '%s' for --wait\nhint: use no, local or cluster", until);
    return COMPAT_OK;
}

/* --- one attribute --- */

static void print_value(const struct compat *compat, const struct attribute_request *request,
                        const char *name, const char *value)
{
    const char *scope = places[request->place].section;

    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "attribute");

        hf_xml_set(xml, "name", name);
        hf_xml_set(xml, "value", value);
        hf_xml_set(xml, "scope", scope);
        hf_xml_set(xml, "id", request->id);
    } else if (request->quiet) {
        hf_print_data("%s\n", value);
    } else if (request->id != NULL) {
        hf_print_data("scope=%s id=%s name=%s value=%s\n", scope, request->id, name, value);
    } else {
        hf_print_data("scope=%s  name=%s value=%s\n", scope, name, value);
    }
}

static int print_missing(const struct compat *compat, const struct attribute_request *request)
{
    if (request->missing == NULL || request->name == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "Error performing operation: No such device or address");
    print_value(compat, request, request->name, request->missing);
    return COMPAT_OK;
}

/* The daemon chooses the set for a node attribute, unless the user has chosen one. */
static bool daemon_places(const struct attribute_request *request)
{
    return request->place == PLACE_STATUS || (request->place == PLACE_NODES && !request->utilization &&
                                              request->set == NULL && request->id == NULL);
}

static struct hf_error *send_attribute(struct compat *compat, const struct attribute_request *request,
                                       const char *name, const char *value)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *xml = xmlNewNode(NULL, (const xmlChar *)"attribute");
    HF_CLEANUP(hf_freep) char *text = NULL;

    hf_xml_set(xml, "node", request->node);
    hf_xml_set(xml, "name", name);
    hf_xml_set(xml, "value", value);
    hf_xml_set(xml, "lifetime", request->place == PLACE_STATUS ? "reboot" : "forever");
    text = hf_xml_text(xml, false);
    return compat_call(compat, text, NULL);
}

static int change(struct compat *compat, const struct attribute_request *request, struct cib_pair_place place,
                  const xmlNode *old)
{
    HF_CLEANUP(hf_freep)
    char *value = request->value == NULL ? NULL : compat_expand(request->value, hf_xml_get(old, "value"));
    struct hf_error *error;

    if (old == NULL && place.set == NULL)
        place.set = places[request->place].usual_set;
    error = daemon_places(request) ? send_attribute(compat, request, place.name, value)
                                   : compat_change_pair(compat, &place, value);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (value == NULL && old != NULL && request->place != PLACE_STATUS && !request->quiet &&
        compat->result == NULL)
        hf_print_data(
            "Deleted %s %s: id=%s%s%s name=%s\n", places[request->place].section,
            request->place == PLACE_CRM_CONFIG ? "option" : "attribute", hf_xml_get_or(old, "id", ""),
            request->set == NULL ? "" : " set=", request->set == NULL ? "" : request->set, place.name);
    return COMPAT_OK;
}

static int perform_one(struct compat *compat, const struct attribute_request *request,
                       const struct cib_pair_place *place)
{
    const xmlNode *pair = cib_pair_find(place);

    if (request->what != ATTRIBUTE_QUERY)
        return change(compat, request, *place, pair);
    if (pair == NULL)
        return print_missing(compat, request);
    print_value(compat, request, place->name, hf_xml_get_or(pair, "value", ""));
    return COMPAT_OK;
}

/* --- selecting attributes --- */

/* Private attributes and delayed values are only visible through attrd_updater. */
static bool is_hidden(const char *name)
{
    return strncmp(name, HISTORY_PRIVATE, strlen(HISTORY_PRIVATE)) == 0 ||
           strncmp(name, HISTORY_DAMPENED, strlen(HISTORY_DAMPENED)) == 0;
}

static int perform_all(struct compat *compat, const struct attribute_request *request,
                       struct cib_pair_place place)
{
    regex_t pattern;
    int code = attribute_compile(compat, request->pattern != NULL ? request->pattern : "^", &pattern);
    bool found = false;

    if (code != COMPAT_OK)
        return code;
    CIB_EACH_PAIR (pair, place.owner, place.kind) {
        place.name = pair.name;
        if (code == COMPAT_OK && !is_hidden(pair.name) && regexec(&pattern, pair.name, 0, NULL, 0) == 0 &&
            cib_pair_find(&place) == pair.element) {
            code = perform_one(compat, request, &place);
            found = true;
        }
    }
    regfree(&pattern);
    return found || request->what != ATTRIBUTE_QUERY ? code : print_missing(compat, request);
}

static const xmlNode *find_node(const xmlNode *cib, const char *name)
{
    const xmlNode *found = cib_node(cib, name);

    HF_XML_EACH (node, cib_section(cib, "nodes"), "node")
        if (found == NULL && strcasecmp(hf_xml_get_or(node, "uname", ""), name) == 0)
            found = node;
    return found;
}

/* Agents set transient attributes at every monitor, so that must work without fetching the CIB. */
static bool needs_cib(const struct attribute_request *request)
{
    if (request->what == ATTRIBUTE_QUERY || request->name == NULL || !daemon_places(request))
        return true;
    return request->value != NULL ? strncmp(request->value, "value+", strlen("value+")) == 0
                                  : request->place != PLACE_STATUS;
}

int attribute_perform(struct compat *compat, struct attribute_request request)
{
    struct cib_pair_place place = {.owner_id = places[request.place].section,
                                   .kind = request.utilization ? CIB_UTILIZATION : places[request.place].kind,
                                   .set = request.place == PLACE_STATUS ? NULL : request.set,
                                   .id = request.id,
                                   .name = request.name};
    HF_CLEANUP(hf_freep) char *new_set = NULL;
    struct hf_error *error;
    xmlNode *cib;

    if (!needs_cib(&request))
        return change(compat, &request, place, NULL);
    error = compat_cib(compat, &cib);
    if (error != NULL)
        return compat_fail_error(compat, error);
    place.owner = request.node != NULL ? find_node(cib, request.node) : cib_section(cib, place.owner_id);
    if (request.node != NULL) {
        if (place.owner == NULL)
            return compat_fail(compat, COMPAT_NO_SUCH, "there is no node '%s'", request.node);
        request.node = hf_xml_get(place.owner, "uname");
        place.owner_id = hf_xml_get_or(place.owner, "id", "");
        new_set = hf_asprintf("nodes-%s%s", place.owner_id, request.utilization ? "-utilization" : "");
        place.new_set = new_set;
    }
    if (request.place == PLACE_STATUS)
        place.owner = hf_xml_child(cib_node_state(cib, request.node), "transient_attributes");
    return request.name != NULL ? perform_one(compat, &request, &place)
                                : perform_all(compat, &request, place);
}
