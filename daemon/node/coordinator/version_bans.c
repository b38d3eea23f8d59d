/* version_bans.c - keeps a VIP off the members that would ignore some of its parameters (new_parameters.h).
 *
 * The ban is an ordinary location constraint, so it also holds if the older node becomes the coordinator.  It
 * is removed when that node is a member with a newer version, or when the VIP no longer needs it. */
#include "daemon/cib/new_parameters.h"
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"

#define BAN_PREFIX "holdfast-old-version-"

enum age { AGE_UNKNOWN, AGE_OLD, AGE_CURRENT };

struct survey {
    struct node *node;
    const xmlNode *constraints;
    struct hf_buf *change;
    struct hf_buf banned; /* the resources that need bans, each between spaces */
};

static enum age age_of(const struct node *node, uint32_t id)
{
    char version[CIB_RELEASE_TEXT];
    size_t count;
    const cib_member *members = cib_replica_members(node->replica, &count);

    for (size_t i = 0; i < count; i++)
        if (cib_member_node(members[i]) == id &&
            cib_replica_member_release(node->replica, members[i], version))
            return cib_ignores_new_parameters(version) ? AGE_OLD : AGE_CURRENT;
    return AGE_UNKNOWN;
}

static void put_ban(const struct survey *survey, const char *resource, uint32_t node)
{
    HF_CLEANUP(hf_freep) char *id = hf_asprintf(BAN_PREFIX "%s-%" PRIu32, resource, node);

    if (hf_xml_child_by_id(survey->constraints, "rsc_location", id) != NULL)
        return;
    hf_buf_printf(survey->change, "<create into=\"constraints\"><rsc_location id=\"%s\" rsc=\"%s\" node=\"",
                  id, resource);
    hf_buf_xml(survey->change, node_name(survey->node, node));
    hf_buf_puts(survey->change, "\" score=\"-INFINITY\"/></create>");
}

static bool is_banned(struct survey *survey, const char *resource)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", resource);

    return strstr(hf_buf_text(&survey->banned), word) != NULL;
}

static void put_bans(void *context, const struct cib_new_parameter *use)
{
    struct survey *survey = context;
    const char *resource = hf_xml_get_or(use->outermost, "id", "");

    if (is_banned(survey, resource))
        return;
    hf_buf_printf(&survey->banned, " %s ", resource);
    for (size_t i = 0; i < survey->node->n_members; i++)
        if (age_of(survey->node, survey->node->members[i].id) == AGE_OLD)
            put_ban(survey, resource, survey->node->members[i].id);
}

static bool is_ban(const xmlNode *location)
{
    return strncmp(hf_xml_get_or(location, "id", ""), BAN_PREFIX, strlen(BAN_PREFIX)) == 0;
}

/* Spares the usual cluster a walk over its resources. */
static bool has_work(const struct survey *survey)
{
    for (size_t i = 0; i < survey->node->n_members; i++)
        if (age_of(survey->node, survey->node->members[i].id) == AGE_OLD)
            return true;
    HF_XML_EACH (location, survey->constraints, "rsc_location")
        if (is_ban(location))
            return true;
    return false;
}

void version_bans_put(struct node *node, struct hf_buf *change)
{
    const xmlNode *configuration = cib_document_configuration(cib_replica_document(node->replica));
    struct survey survey = {node, hf_xml_child(configuration, "constraints"), change, {0}};

    if (!has_work(&survey))
        return;
    cib_each_new_parameter(configuration, put_bans, &survey);
    HF_XML_EACH (location, survey.constraints, "rsc_location")
        if (is_ban(location) &&
            (!is_banned(&survey, hf_xml_get_or(location, "rsc", "")) ||
             age_of(node, node_id_by_name(node, hf_xml_get_or(location, "node", ""))) == AGE_CURRENT))
            hf_buf_printf(change, "<delete id=\"%s\"/>", hf_xml_get(location, "id"));
    hf_buf_free(&survey.banned);
}

bool version_bans_are_due(struct node *node)
{
    struct controller *controller = node->controller;
    struct cib_digest configuration = cib_document_configuration_digest(cib_replica_document(node->replica));
    HF_CLEANUP(hf_buf_free) struct hf_buf change = {0};
    uint64_t members = 0;

    for (size_t i = 0; i < node->n_members; i++)
        members = members * 31 + (uint64_t)node->members[i].id * 3 + age_of(node, node->members[i].id);
    if (members == controller->bans_members &&
        cib_digest_equal(configuration, controller->bans_configuration))
        return false;
    controller->bans_members = members;
    controller->bans_configuration = configuration;
    version_bans_put(node, &change);
    return change.length > 0;
}
