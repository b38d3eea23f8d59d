/* mistakes.c - see mistakes.h. */
#include "cli/session/mistakes.h"

#include <fnmatch.h>
#include <string.h>

#include "cli/config/addresses.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"

#define SEPARATORS " \t\n,:=()[]'\""

void intention_begin(struct intention *intention, const char *command, xmlNode *before, xmlNode *after,
                     bool replaces)
{
    *intention = (struct intention){.command = command, .replaces = replaces};
    crm_edit_begin(&intention->before, before);
    crm_edit_begin(&intention->after, after);
}

void intention_end(struct intention *intention)
{
    crm_edit_end(&intention->before);
    crm_edit_end(&intention->after);
}

/* --- what the command names --- */

static bool has_word(const char *text, const char *word, size_t length)
{
    while (*(text += strspn(text, SEPARATORS)) != '\0') {
        size_t own = strcspn(text, SEPARATORS);

        if (own == length && strncmp(text, word, length) == 0)
            return true;
        text += own;
    }
    return false;
}

static bool names(const struct intention *intention, const char *word)
{
    return has_word(intention->command, word, strlen(word));
}

static bool names_resource(const struct intention *intention, const char *id)
{
    for (const xmlNode *at = crm_edit_find(&intention->before, id); cib_is_resource(at); at = at->parent)
        if (names(intention, hf_xml_get_or(at, "id", "")))
            return true;
    return names(intention, id);
}

static bool names_node(const struct intention *intention)
{
    HF_XML_EACH (node, hf_xml_child(intention->before.configuration, "nodes"), "node")
        if (names(intention, hf_xml_get_or(node, "uname", "")))
            return true;
    return false;
}

bool intention_lacks(const void *intention, const struct effect *effect)
{
    return effect->is_lost && !names_resource(intention, effect->resource);
}

bool intention_leaves_unsaid(const void *intention, const struct effect *effect)
{
    return effect->is_lost || effect->kind == EFFECT_RESTART || !names_node(intention);
}

/* --- a file for another cluster --- */

/* Also true if either resource lacks the parameter. */
static bool shares_word(const xmlNode *one, const xmlNode *other, const char *parameter)
{
    const char *left = cib_parameter(one, parameter), *right = cib_parameter(other, parameter);

    if (left == NULL || right == NULL)
        return true;
    while (*(left += strspn(left, " \t\n,")) != '\0') {
        if (has_word(right, left, strcspn(left, SEPARATORS)))
            return true;
        left += strcspn(left, " \t\n,");
    }
    return false;
}

static bool keeps_address(const struct addresses *addresses, const xmlNode *old)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(old, "ip"));

    for (char *rest = list, *word; (word = strsep(&rest, " \t\n,")) != NULL;)
        if (addresses_owner(addresses, word, NULL) != NULL)
            return true;
    return false;
}

/* Two clusters may both have the default names.  A single resource with a new address is an ordinary change.
 */
static bool keeps_anything(const struct intention *intention, const struct effects *effects)
{
    HF_CLEANUP(addresses_freep)
    struct addresses *addresses = addresses_new(hf_xml_child(intention->after.configuration, "resources"));

    for (size_t i = 0; i < effects->serving_count; i++) {
        const xmlNode *old = resource_find(&intention->before, effects->serving[i]);
        const xmlNode *new = resource_find(&intention->after, effects->serving[i]);

        if (keeps_address(addresses, old))
            return true;
        if (new != NULL && (effects->serving_count == 1 ||
                            (cib_parameter(old, "ip") == NULL && shares_word(old, new, "servers"))))
            return true;
    }
    return effects->serving_count == 0;
}

/* --- the machine's own services --- */

static bool is_essential(const char *unit)
{
    static const char *const patterns[] = {"ssh",       "sshd",       "dbus",           "dbus-broker",
                                           "systemd-*", "networking", "NetworkManager", "corosync",
                                           "holdfastd", "holdfast-*"};
    HF_CLEANUP(hf_freep) char *name = hf_strndup(unit, strcspn(unit, "."));

    for (size_t i = 0; i < HF_ARRAY_LENGTH(patterns); i++)
        if (fnmatch(patterns[i], name, 0) == 0)
            return true;
    return false;
}

static char *find_essential_unit(const struct intention *intention, const struct effects *effects)
{
    for (size_t i = 0; i < effects->count; i++) {
        const char *id = effects->at[i].resource;
        const char *unit = hf_xml_get_or(resource_agent(resource_find(&intention->after, id)), "type", "");

        if (resource_find(&intention->before, id) == NULL && is_essential(unit))
            return hf_asprintf("every node needs %s", unit);
    }
    return NULL;
}

/* --- an option that stops everything --- */

static bool stops_everything(const struct intention *intention, const struct effects *effects)
{
    static const char *const options[] = {"stop-all-resources", "target-role", "no-quorum-policy"};
    size_t lost = 0;

    if (!names(intention, "property") && !names(intention, "rsc_defaults"))
        return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++)
        if (names(intention, options[i]))
            return false;
    for (size_t i = 0; i < effects->count; i++)
        lost += effects->at[i].is_lost;
    return lost > 0 && lost >= effects->serving_count;
}

char *mistake_find(const struct intention *intention, const struct effects *effects)
{
    if (effects->cycle != NULL)
        return hf_strdup(effects->cycle);
    if (intention->replaces && !keeps_anything(intention, effects))
        return hf_strdup("the new configuration keeps none of the running resources");
    if (stops_everything(intention, effects))
        return hf_strdup("nothing would keep running");
    return find_essential_unit(intention, effects);
}
