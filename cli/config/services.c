/* services.c - see services.h. */
#include "cli/config/services.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "cli/config/resources.h"
#include "cli/config/sentence.h"
#include "cli/config/vips.h"
#include "cli/shell/syntax.h"
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "lib/duration.h"
#include "lib/xml.h"

enum { LONGEST_UNIT = 150 };

/* --- arguments --- */

static char *short_unit(const char *name)
{
    const char *suffix = strrchr(name, '.');

    return suffix != NULL && strcmp(suffix, ".service") == 0 ? hf_strndup(name, (size_t)(suffix - name))
                                                             : hf_strdup(name);
}

static bool is_unit(const char *name)
{
    size_t length = strlen(name);

    for (size_t i = 0; i < length; i++)
        if (!isalnum((unsigned char)name[i]) && strchr("_.@\\-", name[i]) == NULL)
            return false;
    return length > 0 && length <= LONGEST_UNIT && name[length - 1] != '@';
}

/* Units of these other types have no long-running processes of their own, so there is nothing to gate. */
static bool is_service_unit(const char *name)
{
    static const char *const others[] = {".socket", ".mount",     ".timer", ".path", ".target",
                                         ".slice",  ".automount", ".scope", ".swap"};
    const char *suffix = strrchr(name, '.');

    for (size_t i = 0; suffix != NULL && i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(suffix, others[i]) == 0)
            return false;
    return true;
}

static const char *option_value(const char *word, const char *name)
{
    size_t length = strlen(name);

    return strncmp(word, name, length) == 0 && word[length] == '=' ? word + length + 1 : NULL;
}

static struct hf_error *read_timeout(const char *word, const char **timeout)
{
    int64_t ms = 0;

    *timeout = strchr(word, '=') + 1;
    if (!hf_duration_ms(*timeout, HF_BARE_SECONDS, &ms) || ms == 0)
        return hf_error_new(HF_USAGE, "found '%s', expected a time such as 10s", word);
    return NULL;
}

static struct hf_error *read_gated(const char *word, enum unit_gate *gated)
{
    bool value;

    if (!hf_parse_bool(option_value(word, "gated"), &value))
        return hf_error_new(HF_USAGE, "found '%s', expected gated=true or gated=false", word);
    *gated = value ? UNIT_GATE_ON : UNIT_GATE_OFF;
    return NULL;
}

static struct hf_error *read_option(struct unit_service *service, const char *word)
{
    if (option_value(word, "start-timeout") != NULL)
        return read_timeout(word, &service->start_timeout);
    if (option_value(word, "stop-timeout") != NULL)
        return read_timeout(word, &service->stop_timeout);
    if (option_value(word, "gated") != NULL)
        return read_gated(word, &service->gated);
    if (option_value(word, "check") != NULL) {
        service->check = strcmp(word, "check=none") == 0 ? "" : option_value(word, "check");
        return NULL;
    }
    if (strcmp(word, "requires=quorum") == 0) {
        service->requirement = "quorum";
        return NULL;
    }
    if (option_value(word, "id") == NULL)
        return hf_error_new(
            HF_USAGE,
            "found '%s', expected id=, check=, start-timeout=, stop-timeout=, gated= or requires=quorum",
            word);
    free(service->id);
    service->id = hf_strdup(option_value(word, "id"));
    return NULL;
}

struct hf_error *unit_service_read(struct unit_service *service, int count, char *const *words)
{
    static const char prefix[] = "systemd:";
    struct hf_error *error = NULL;

    *service = (struct unit_service){0};
    if (count < 3 || strcmp(words[1], "with") != 0)
        return hf_error_new(HF_USAGE, "a service needs a unit and a VIP, as in 'service myapp with vip'");
    service->unit =
        short_unit(words[0] + (strncmp(words[0], prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0));
    service->vip = words[2];
    if (!is_unit(service->unit))
        return hf_error_new(HF_USAGE,
                            "'%.60s' is not the name of a systemd unit\n"
                            "hint: use a name such as myapp, myapp@blue or report.timer",
                            words[0]);
    service->id = hf_strdup(service->unit);
    for (char *at = service->id; (at = strpbrk(at, "@\\")) != NULL;)
        *at = '-';
    error = syntax_check_settings(count - 3, words + 3);
    for (int i = 3; i < count && error == NULL; i++)
        error = read_option(service, words[i]);
    if (error == NULL && service->gated == UNIT_GATE_ON && service->requirement != NULL)
        error = hf_error_new(HF_USAGE, "gated=true cannot be combined with requires=quorum");
    if (error == NULL && service->gated == UNIT_GATE_ON && !is_service_unit(service->unit))
        error = hf_error_new(HF_USAGE, "gated=true applies only to service units, and %s is not one",
                             service->unit);
    if (error == NULL && (!crm_is_id(service->id) || strlen(service->id) > LONGEST_UNIT))
        error = hf_error_new(HF_USAGE, "'%.60s' is not a valid resource id\nhint: choose one with id=NAME",
                             service->id);
    return error;
}

void unit_service_clear(struct unit_service *service)
{
    free(service->unit);
    free(service->id);
    *service = (struct unit_service){0};
}

/* --- the configuration --- */

/* The constraints are named after the VIP's primitive, even if the user names its clone. */
static const char *vip_name(const xmlNode *resource)
{
    return hf_xml_get_or(cib_is_promotable(resource) ? resource_member(resource) : resource, "id", "");
}

static struct hf_error *attach(struct crm_edit *edit, const char *id, const xmlNode *vip)
{
    const char *target = hf_xml_get_or(vip, "id", "");
    bool promotable = cib_is_promotable(vip);
    HF_CLEANUP(hf_freep) char *colocation_id = hf_asprintf("%s-with-%s", id, vip_name(vip));
    HF_CLEANUP(hf_freep) char *order_id = hf_asprintf("%s-before-%s", vip_name(vip), id);
    HF_CLEANUP(hf_freep) char *owner = hf_asprintf("%s%s", target, promotable ? ":Promoted" : "");
    HF_CLEANUP(hf_freep) char *first = hf_asprintf("%s:%s", target, promotable ? "promote" : "start");
    HF_CLEANUP(hf_freep) char *then = hf_asprintf("%s:start", id);
    const char *const colocation[] = {"colocation", colocation_id, "inf:", id, owner};
    const char *const order[] = {"order", order_id, "Mandatory:", first, then};
    struct hf_error *error = sentence_apply(edit, colocation, HF_ARRAY_LENGTH(colocation), CRM_UPDATE);

    return error != NULL ? error : sentence_apply(edit, order, HF_ARRAY_LENGTH(order), CRM_UPDATE);
}

/* Returns the VIP's name if attach() has created the colocation for this service, or else NULL. */
static const char *attached_vip(const struct crm_edit *edit, const xmlNode *colocation, const char *id,
                                xmlNode **order)
{
    const xmlNode *vip = strcmp(hf_xml_get_or(colocation, "rsc", ""), id) != 0
                             ? NULL
                             : resource_find(edit, hf_xml_get_or(colocation, "with-rsc", ""));

    if (vip == NULL || (!resource_is_vip(vip) && cib_parameter(vip, "ip") == NULL))
        return NULL;

    HF_CLEANUP(hf_freep) char *colocation_id = hf_asprintf("%s-with-%s", id, vip_name(vip));
    HF_CLEANUP(hf_freep) char *order_id = hf_asprintf("%s-before-%s", vip_name(vip), id);

    *order = hf_xml_is(crm_edit_find(edit, order_id), "rsc_order") ? crm_edit_find(edit, order_id) : NULL;
    return crm_edit_find(edit, colocation_id) == colocation ? vip_name(vip) : NULL;
}

const char *unit_service_detach(struct crm_edit *edit, const char *id, const char *kept)
{
    HF_XML_EACH (colocation, hf_xml_child(edit->configuration, "constraints"), "rsc_colocation") {
        xmlNode *order = NULL;
        const char *name = attached_vip(edit, colocation, id, &order);

        if (name == NULL || (kept != NULL && strcmp(name, kept) == 0))
            continue;
        crm_edit_remove(edit, colocation);
        if (order != NULL)
            crm_edit_remove(edit, order);
        return name;
    }
    return NULL;
}

void unit_service_objects(const struct crm_edit *edit, const char *id, char ***ids, size_t *count)
{
    HF_XML_EACH (colocation, hf_xml_child(edit->configuration, "constraints"), "rsc_colocation") {
        xmlNode *order = NULL;

        if (attached_vip(edit, colocation, id, &order) == NULL)
            continue;
        *ids = hf_realloc(*ids, *count + 2, sizeof(**ids));
        (*ids)[(*count)++] = hf_strdup(hf_xml_get(colocation, "id"));
        if (order != NULL)
            (*ids)[(*count)++] = hf_strdup(hf_xml_get(order, "id"));
    }
}

static struct hf_error *ensure_primitive(struct crm_edit *edit, const struct unit_service *service)
{
    const xmlNode *old = crm_edit_find(edit, service->id);
    HF_CLEANUP(hf_freep) char *agent = hf_asprintf("systemd:%s", service->unit);
    HF_CLEANUP(hf_freep) char *old_unit = short_unit(hf_xml_get_or(old, "type", ""));
    const char *const words[] = {"primitive", service->id, agent, "op", "monitor", "interval=5s"};

    if (old == NULL || hf_xml_is(old, "node"))
        return sentence_apply(edit, words, HF_ARRAY_LENGTH(words), CRM_UPDATE);
    if (strcmp(hf_xml_get_or(old, "class", ""), "systemd") != 0 || strcmp(old_unit, service->unit) != 0)
        return hf_error_new(HF_REFUSED,
                            "'%s' already exists and is not %s\nhint: choose another name with id=NAME",
                            service->id, agent);
    if (!hf_xml_is(old->parent, "resources"))
        return hf_error_new(HF_REFUSED, "'%s' is already in %s %s", service->id,
                            (const char *)old->parent->name, hf_xml_get_or(old->parent, "id", ""));
    return NULL;
}

/* Finds the resource that the constraints must name. */
static struct hf_error *find_vip(const struct crm_edit *edit, const char *name, const xmlNode **vip)
{
    *vip = resource_find(edit, name);
    if (*vip == NULL)
        *vip = vips_find(hf_xml_child(edit->configuration, "resources"), name);
    if (*vip == NULL)
        return hf_error_new(
            HF_REFUSED, "there is no VIP '%s'\nhint: give the id or the address of a configured VIP", name);
    if (resource_is_vip(*vip) && resource_promotable(*vip) != NULL)
        *vip = resource_promotable(*vip);
    else if (cib_parameter(*vip, "ip") == NULL)
        return hf_error_new(HF_REFUSED, "resource '%s' is not a VIP", name);
    return NULL;
}

/* --- the service gate --- */

static bool requires_lease(const xmlNode *primitive)
{
    const char *requirement = cib_meta(primitive, "requires");

    return requirement != NULL && strcasecmp(requirement, "lease") == 0;
}

bool unit_service_is_gated(const xmlNode *primitive)
{
    bool gated = false;

    return hf_parse_bool(cib_meta(primitive, "gated"), &gated) && gated && requires_lease(primitive);
}

char *unit_service_gate_obstacle(const xmlNode *primitive)
{
    const char *requirement = cib_meta(primitive, "requires");
    const xmlNode *storage = shared_storage_of(primitive, hf_xml_get_or(primitive, "id", ""));
    bool gated = true;

    if (hf_parse_bool(cib_meta(primitive, "gated"), &gated) && !gated)
        return hf_strdup("it has gated=false");
    if (requirement != NULL && !requires_lease(primitive))
        return hf_asprintf("it has requires=%s", requirement);
    if (!is_service_unit(hf_xml_get_or(primitive, "type", "")))
        return hf_strdup("the gate applies only to service units");
    if (storage != NULL)
        return hf_asprintf("it runs with the shared storage %s", hf_xml_get_or(storage, "id", ""));
    return NULL;
}

static void set_meta(struct crm_edit *edit, xmlNode *primitive, const char *name, const char *value)
{
    crm_edit_set_attribute(edit, primitive, CIB_META, name, value);
}

/* An existing resource keeps its protection unless an option changes it. */
static void set_protection(struct crm_edit *edit, xmlNode *primitive, const struct unit_service *service,
                           bool is_new)
{
    bool was_gated = unit_service_is_gated(primitive), gates = service->gated == UNIT_GATE_ON;

    if (service->gated == UNIT_GATE_OFF || (was_gated && service->requirement != NULL)) {
        set_meta(edit, primitive, "gated", "false");
        if (was_gated)
            set_meta(edit, primitive, "requires", NULL);
    }
    if (service->requirement != NULL)
        set_meta(edit, primitive, "requires", service->requirement);
    if (!gates && is_new && service->gate_by_default) {
        HF_CLEANUP(hf_freep) char *obstacle = unit_service_gate_obstacle(primitive);

        gates = obstacle == NULL;
    }
    if (gates) {
        set_meta(edit, primitive, "requires", "lease");
        set_meta(edit, primitive, "gated", "true");
    }
}

/* --- the whole --- */

struct hf_error *unit_service_edit(struct crm_edit *edit, void *context)
{
    const struct unit_service *service = context;
    bool is_new = resource_find(edit, service->id) == NULL;
    const xmlNode *vip;
    struct hf_error *error = find_vip(edit, service->vip, &vip);

    if (error == NULL)
        error = ensure_primitive(edit, service);
    if (error != NULL)
        return error;

    xmlNode *primitive = crm_edit_find(edit, service->id);

    if (service->start_timeout != NULL)
        hf_xml_set(crm_edit_operation(edit, primitive, "start", NULL), "timeout", service->start_timeout);
    if (service->stop_timeout != NULL)
        hf_xml_set(crm_edit_operation(edit, primitive, "stop", NULL), "timeout", service->stop_timeout);
    if (service->check != NULL)
        set_meta(edit, primitive, "check", *service->check != '\0' ? service->check : NULL);
    if (!is_new)
        unit_service_detach(edit, service->id, vip_name(vip));
    error = attach(edit, service->id, vip);
    if (error == NULL)
        set_protection(edit, primitive, service, is_new);
    return error;
}

const char *unit_service_timeout(const xmlNode *primitive, const char *operation)
{
    HF_XML_EACH (op, hf_xml_child(primitive, "operations"), "op")
        if (strcmp(hf_xml_get_or(op, "name", ""), operation) == 0)
            return hf_xml_get(op, "timeout");
    return NULL;
}
