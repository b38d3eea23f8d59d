/* support.c - see support.h. */
#include "daemon/cib/support.h"

#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/xml.h"
#include "lib/xml_attributes.h"

/* Each place yields a name and a value, which the table's rows are compared with. */
enum place {
    PLACE_NONE,
    PLACE_OCF,       /* the type and the provider of an OCF agent */
    PLACE_AGENT,     /* the type and the class of any other agent */
    PLACE_BUNDLE,    /* a child element's name */
    PLACE_NODE,      /* the type */
    PLACE_OPTION,    /* a cluster option */
    PLACE_META,      /* a meta attribute */
    PLACE_PARAMETER, /* an instance attribute */
    PLACE_DATE,      /* an attribute of a date specification */
};

static bool is_true(const char *value)
{
    bool result = false;

    return hf_parse_bool(value, &result) && result;
}

static bool is_nonzero(const char *value)
{
    return strpbrk(value, "123456789") != NULL;
}

static bool is_negative(const char *value)
{
    return *value == '-' && is_nonzero(value);
}

#define NOT_RUN ", so the cluster does not start, monitor or stop it"
#define JOIN "add the machine as a full node with 'holdfast join'"

/* clang-format off */
static const struct row {
    enum place place;
    const char *names, *values; /* alternatives, separated by spaces; NULL matches everything */
    bool (*test)(const char *value);
    struct cib_unsupported feature;
} rows[] = {
    {PLACE_OCF, "remote", "pacemaker", NULL,
     {"remote nodes are not supported, so nothing runs on this node",
      "delete the resource, and " JOIN, CIB_RESOURCE_NOT_RUN, true}},
    {PLACE_META, "remote-node", NULL, NULL,
     {"guest nodes (remote-node) are not supported, so nothing runs inside this resource",
      "delete the meta attribute, and " JOIN, CIB_NODE_UNUSED, true}},
    {PLACE_NODE, "remote", NULL, NULL,
     {"nodes of type remote are not supported, so this node stays offline",
      "delete the node, and " JOIN, CIB_NODE_UNUSED, false}},
    {PLACE_BUNDLE, "primitive", NULL, NULL,
     {"a bundle that contains a primitive is not supported" NOT_RUN,
      "remove the primitive, and let the container start the service", CIB_RESOURCE_NOT_RUN, true}},
    {PLACE_BUNDLE, "rkt", NULL, NULL,
     {"a bundle that uses rkt is not supported" NOT_RUN,
      "use podman or docker", CIB_RESOURCE_NOT_RUN, false}},
    {PLACE_AGENT, NULL, "nagios upstart heartbeat", NULL,
     {"a resource of class nagios, upstart or heartbeat is not supported" NOT_RUN,
      "use an agent of class ocf, systemd or lsb", CIB_RESOURCE_NOT_RUN, false}},
    {PLACE_OCF, "controld", "pacemaker", NULL,
     {"fencing through dlm_stonith is not supported, so DLM blocks after a node fails",
      "configure a fence device in dlm.conf", CIB_SETTING_IGNORED, false}},
    {PLACE_AGENT, "fence_watchdog", "stonith", NULL,
     {"fence_watchdog is not supported, so it does not limit which nodes fence themselves",
      "delete the device, and run 'holdfast watchdog on' for those nodes", CIB_SETTING_IGNORED, false}},
    {PLACE_PARAMETER, NULL, "lrm://", NULL,
     {"values stored by cibsecret are not supported, so the agent receives the text lrm://",
      "put the value into the configuration", CIB_SETTING_IGNORED, false}},
    {PLACE_META, "restart-type", "restart", NULL,
     {"restart-type is not supported and has no effect",
      "use a mandatory order constraint", CIB_SETTING_IGNORED, false}},
    {PLACE_DATE, "moon", NULL, NULL,
     {"the moon phase in a rule is not supported and has no effect",
      "remove 'moon' from the rule", CIB_SETTING_IGNORED, false}},
    {PLACE_OPTION, "shutdown-lock", NULL, is_true,
     {"shutdown locks are not supported, so resources move when their node shuts down",
      "stop the resources that must not move before you shut down their node", CIB_SETTING_IGNORED, false}},
    {PLACE_OPTION, "no-quorum-policy", "suicide fence", NULL,
     {"fencing a partition that has no quorum is not supported, so it stops its resources instead",
      "set no-quorum-policy=stop, and run 'holdfast watchdog on'", CIB_SETTING_IGNORED, false}},
    {PLACE_OPTION, "stonith-watchdog-timeout fencing-watchdog-timeout", NULL, is_negative,
     {"a negative timeout is not supported, so watchdog fencing is off",
      "set it to twice the watchdog's timeout", CIB_SETTING_IGNORED, false}},
    {PLACE_OPTION, "node-pending-timeout", NULL, is_nonzero,
     {"fencing a node that is slow to join is not supported",
      "delete the option", CIB_SETTING_IGNORED, false}},
    {PLACE_OPTION,
     "cluster-ipc-limit dc-deadtime election-timeout fence-reaction fencing-reaction "
     "fence-remote-without-quorum join-finalization-timeout join-integration-timeout load-threshold "
     "node-action-limit pe-error-series-max pe-input-series-max pe-warn-series-max remove-after-stop "
     "shutdown-escalation transition-delay", NULL, NULL,
     {"this cluster option is not supported and has no effect",
      "delete the option", CIB_SETTING_IGNORED, false}},
};
/* clang-format on */

static bool is_among(const char *word, const char *list)
{
    while (list != NULL && *list != '\0') {
        size_t length = strcspn(list, " ");

        if (strncasecmp(word, list, length) == 0 && word[length] == '\0')
            return true;
        list += length + (list[length] == ' ');
    }
    return list == NULL;
}

static const struct cib_unsupported *look_up(enum place place, const char *name, const char *value)
{
    for (const struct row *row = rows; row < rows + HF_ARRAY_LENGTH(rows); row++)
        if (row->place == place && is_among(name, row->names) && is_among(value, row->values) &&
            (row->test == NULL || row->test(value)))
            return &row->feature;
    return NULL;
}

static const struct cib_unsupported *feature_of_agent(const xmlNode *resource)
{
    const xmlNode *agent = hf_xml_get(resource, "class") != NULL ? resource : cib_template(resource);
    const char *class = hf_xml_get_or(agent, "class", ""), *type = hf_xml_get_or(agent, "type", "");

    return strcasecmp(class, "ocf") == 0 ? look_up(PLACE_OCF, type, hf_xml_get_or(agent, "provider", ""))
                                         : look_up(PLACE_AGENT, type, class);
}

static const struct cib_unsupported *feature_of_pair(const xmlNode *pair)
{
    enum place place = hf_xml_is(pair->parent, CIB_PARAMETERS)   ? PLACE_PARAMETER
                       : hf_xml_is(pair->parent, CIB_META)       ? PLACE_META
                       : hf_xml_is(pair->parent, CIB_PROPERTIES) ? PLACE_OPTION
                                                                 : PLACE_NONE;

    return look_up(place, hf_xml_get_or(pair, "name", ""), hf_xml_get_or(pair, "value", ""));
}

static const struct cib_unsupported *feature_of(const xmlNode *element)
{
    const struct cib_unsupported *feature = NULL;

    if (hf_xml_is(element, "lrm_resource") || hf_xml_is(element, "primitive"))
        return feature_of_agent(element);
    if (cib_is_pair(element))
        return feature_of_pair(element);
    if (hf_xml_is(element, "node"))
        return look_up(PLACE_NODE, hf_xml_get_or(element, "type", ""), "");
    if (hf_xml_is(element, "date_spec"))
        HF_XML_EACH_ATTRIBUTE (field, element)
            if (feature == NULL)
                feature = look_up(PLACE_DATE, field.name, "");
    if (hf_xml_is(element, "bundle"))
        HF_XML_EACH_ANY (child, element)
            if (feature == NULL)
                feature = look_up(PLACE_BUNDLE, (const char *)child->name, "");
    return feature;
}

const struct cib_unsupported *cib_unsupported_resource(const xmlNode *resource)
{
    const struct cib_unsupported *feature = feature_of(resource);

    return feature != NULL && feature->effect == CIB_RESOURCE_NOT_RUN ? feature : NULL;
}

/* Returns the name by which users know the object that contains the element. */
static const char *subject_of(const xmlNode *element, const xmlNode *section)
{
    if (hf_xml_is(element->parent, CIB_PROPERTIES))
        return hf_xml_get_or(element, "name", "");
    while (element->parent != section && !hf_xml_is(element, "primitive"))
        element = element->parent;
    return hf_xml_get_or(element, "uname", hf_xml_get_or(element, "id", ""));
}

static void visit_below(const xmlNode *parent, const xmlNode *section, cib_unsupported_visitor *visit,
                        void *context)
{
    HF_XML_EACH_ANY (element, parent) {
        const struct cib_unsupported *feature = feature_of(element);

        if (feature != NULL) {
            const char *subject = subject_of(element, section);
            HF_CLEANUP(hf_freep) char *message = hf_asprintf("%s: %s", subject, feature->problem);

            visit(context, &(struct cib_unsupported_use){feature, element, subject, message});
        }
        if (feature == NULL || feature->effect == CIB_SETTING_IGNORED)
            visit_below(element, section, visit, context);
    }
}

void cib_each_unsupported(const xmlNode *configuration, cib_unsupported_visitor *visit, void *context)
{
    HF_XML_EACH_ANY (section, configuration)
        visit_below(section, section, visit, context);
}
