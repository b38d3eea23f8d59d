/* resource_cleanup.c - `crm_resource --cleanup` and `--refresh`; see resource.h. */
#include <string.h>

#include "cli/pacemaker/resource.h"

#define FAIL_COUNT "fail-count-"
#define LAST_FAILURE "last-failure-"

/* A NULL resource or node selects all of them. */
static int send_cleanup(struct compat *compat, const struct resource_options *options, const char *resource,
                        const char *node)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *request = xmlNewNode(NULL, (const xmlChar *)"cleanup");
    int code;

    hf_xml_set(request, "resource", resource);
    hf_xml_set(request, "node", node);
    hf_xml_set(request, "refresh", options->command == 'C' ? NULL : "true");
    code = resource_send(compat, request);
    if (code == COMPAT_OK)
        resource_say(compat, options, "Cleaned up %s on %s\n", resource != NULL ? resource : "all resources",
                     node != NULL ? node : "all nodes");
    return code;
}

static int clean_primitives(struct compat *compat, const struct resource_options *options,
                            const xmlNode *resource)
{
    int code = COMPAT_OK;

    if (hf_xml_is(resource, "primitive") || hf_xml_is(resource, "bundle"))
        return send_cleanup(compat, options, hf_xml_get(resource, "id"), options->node);
    HF_XML_EACH_ANY (member, resource)
        if (code == COMPAT_OK && lookup_is_resource(member))
            code = clean_primitives(compat, options, member);
    return code;
}

/* --- the failures of one operation; their attributes are named PREFIX-RESOURCE#OPERATION_INTERVAL --- */

static int delete_attribute(struct compat *compat, const char *node, const char *prefix, const char *key)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *request = xmlNewNode(NULL, (const xmlChar *)"attribute");

    hf_xml_set(request, "node", node);
    hf_xml_setf(request, "name", "%s%s", prefix, key);
    hf_xml_set(request, "lifetime", "reboot");
    return resource_send(compat, request);
}

/* A cleanup resets all of a resource's fail counts, so it is used only if no other operation has failed. */
static int clean_count(struct compat *compat, const struct resource_options *options, const xmlNode *state,
                       const char *resource, const char *key)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf(FAIL_COUNT "%s#", resource);
    const char *node = hf_xml_get_or(state, "uname", "");
    int counts = 0, code;

    CIB_EACH_TRANSIENT (pair, state, prefix)
        counts++;
    if (counts == 1)
        return send_cleanup(compat, options, resource, node);
    code = delete_attribute(compat, node, FAIL_COUNT, key);
    return code != COMPAT_OK ? code : delete_attribute(compat, node, LAST_FAILURE, key);
}

static int clean_operation(struct compat *compat, const struct resource_options *options, const char *id)
{
    HF_CLEANUP(hf_freep)
    char *wanted = hf_asprintf("#%s_%lld", options->operation, (long long)options->interval_ms);
    const struct filter filter = {.cib = options->cib, .resource = id};
    int code = COMPAT_OK;

    HF_XML_EACH (state, hf_xml_child(options->cib, "status"), "node_state") {
        if (options->node != NULL && strcmp(hf_xml_get_or(state, "uname", ""), options->node) != 0)
            continue;
        CIB_EACH_TRANSIENT (pair, state, FAIL_COUNT) {
            size_t length = strcspn(pair.suffix, "#");
            HF_CLEANUP(hf_freep) char *resource = hf_strndup(pair.suffix, length);

            if (code == COMPAT_OK && strcmp(pair.suffix + length, wanted) == 0 &&
                filter_has_resource(&filter, resource))
                code = clean_count(compat, options, state, resource, pair.suffix);
        }
    }
    return code;
}

/* Without --force, the command applies to the whole group or clone. */
int resource_clean_up(struct compat *compat, const struct resource_options *options)
{
    const xmlNode *top = options->xml != NULL && !options->force ? lookup_top(options->xml) : NULL;

    if (options->command == 'C' && options->operation != NULL)
        return clean_operation(compat, options, top != NULL ? hf_xml_get(top, "id") : options->resource);
    return top != NULL ? clean_primitives(compat, options, top)
                       : send_cleanup(compat, options, options->resource, options->node);
}
