/* short_form.c - see short_form.h. */
#include "cli/apply/short_form.h"

#include <stdlib.h>
#include <string.h>

#include "cli/config/haproxies.h"
#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "cli/config/vips.h"
#include "cli/shell/syntax.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

static enum short_kind kind_of(const struct crm_word *word)
{
    static const char *const names[] = {
        [SHORT_VIP] = "vip",         [SHORT_HAPROXY] = "haproxy", [SHORT_IPVS] = "ipvs",
        [SHORT_SERVICE] = "service", [SHORT_GATEWAY] = "gateway", [SHORT_POSTGRES] = "postgres"};

    for (size_t i = SHORT_VIP; i < HF_ARRAY_LENGTH(names) && !word->quoted; i++)
        if (strcmp(word->text, names[i]) == 0)
            return (enum short_kind)i;
    return SHORT_NONE;
}

static void replace_text(char **text, const char *value)
{
    free(*text);
    *text = hf_strdup(value);
}

static struct hf_error *read_gateway(struct short_form *form, const struct crm_words *words)
{
    struct hf_error *error;

    for (size_t i = 1; i < words->count; i++)
        form->words[form->count++] = hf_strdup(words->word[i].text);
    error = gateway_read(&form->gateway, form->count, form->words);
    form->id = gateway_part_id(form->gateway.id, GATEWAY_INSIDE);
    return error;
}

static struct hf_error *read_postgres(struct short_form *form, const struct crm_words *words)
{
    struct hf_error *error;

    for (size_t i = 1; i < words->count; i++)
        form->words[form->count++] = hf_strdup(words->word[i].text);
    error = postgres_form_read(&form->postgres, form->count, form->words);
    form->id = hf_strdup(form->postgres.id);
    return error;
}

struct hf_error *short_form_read(struct short_form *form, const struct crm_words *words)
{
    HF_CLEANUP(hf_freep) char *address = NULL;
    struct hf_error *error;

    *form = (struct short_form){.kind = kind_of(&words->word[0])};
    if (form->kind == SHORT_NONE)
        return NULL;
    form->words = hf_calloc(words->count + 1, sizeof(*form->words)); /* with room for id= */
    if (form->kind == SHORT_GATEWAY)
        return read_gateway(form, words);
    if (form->kind == SHORT_POSTGRES)
        return read_postgres(form, words);
    for (size_t i = 1; i < words->count; i++) {
        const char *word = words->word[i].text;

        if (form->kind != SHORT_SERVICE && form->id != NULL && strncmp(word, "id=", 3) == 0)
            return hf_error_new(HF_USAGE, "'id' is given twice; only one value is allowed");
        if (form->kind != SHORT_SERVICE && strncmp(word, "id=", 3) == 0)
            replace_text(&form->id, word + 3);
        else
            form->words[form->count++] = hf_strdup(word);
    }
    if (form->kind == SHORT_SERVICE) {
        error = unit_service_read(&form->service, form->count, form->words);
        replace_text(&form->id, form->service.id);
        return error;
    }
    if (form->count == 0)
        return hf_error_new(HF_USAGE, "'%s' needs an address", words->word[0].text);
    if (form->kind == SHORT_IPVS)
        return balancer_read(&form->balancer, form->count, form->words);
    error = syntax_check_settings(form->count, form->words);
    if (error == NULL)
        error = hosts_address(form->words[0], &address);
    if (error == NULL)
        replace_text(&form->words[0], address);
    return error;
}

void short_form_clear(struct short_form *form)
{
    for (int i = 0; i < form->count; i++)
        free(form->words[i]);
    free(form->words);
    free(form->id);
    free(form->proxy);
    balancer_clear(&form->balancer);
    unit_service_clear(&form->service);
    *form = (struct short_form){0};
}

/* --- ids --- */

const xmlNode *short_form_proxy(const xmlNode *vip, const xmlNode **constraint)
{
    HF_XML_EACH (colocation, cib_section(vip, "constraints"), "rsc_colocation") {
        if (strcmp(hf_xml_get_or(colocation, "rsc", "?"), hf_xml_get_or(vip->parent, "id", "")) != 0)
            continue;

        const xmlNode *proxy = resource_member(hf_xml_child_by_id(cib_section(vip, "resources"), "clone",
                                                                  hf_xml_get_or(colocation, "with-rsc", "")));

        if (resource_is_own(proxy, "haproxy")) {
            *constraint = colocation;
            return proxy;
        }
    }
    return NULL;
}

static void adopt_id(char **id, const xmlNode *resource, crm_id_set *reserved)
{
    const char *old = hf_xml_get(resource, "id");

    if (*id == NULL && old != NULL && xmlHashAddEntry(reserved, (const xmlChar *)old, reserved) == 0)
        *id = hf_strdup(old);
}

void short_form_adopt_ids(struct short_form *form, const xmlNode *current, crm_id_set *reserved)
{
    const xmlNode *resources = hf_xml_child(current, "resources"), *vip = NULL, *constraint;

    if (form->kind == SHORT_IPVS)
        adopt_id(&form->id, balancers_find(resources, &form->balancer.key), reserved);
    if (form->kind == SHORT_VIP || form->kind == SHORT_HAPROXY)
        vip = vips_find(resources, form->words[0]);
    if (!resource_is_own(vip, "VIP"))
        return;
    adopt_id(&form->id, vip, reserved);
    if (form->kind == SHORT_HAPROXY)
        adopt_id(&form->proxy, short_form_proxy(vip, &constraint), reserved);
}

static void choose_id(char **id, const char *base, const struct crm_edit *edit, const crm_id_set *reserved)
{
    for (unsigned i = 1; *id == NULL; i++) {
        HF_CLEANUP(hf_freep) char *name = i == 1 ? hf_strdup(base) : hf_asprintf("%s%u", base, i);
        HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", name);

        if (!crm_id_set_has(reserved, name) && crm_edit_find(edit, name) == NULL &&
            crm_edit_find(edit, clone) == NULL)
            *id = HF_STEAL(name);
    }
}

/* If the statements create an HAProxy, gives it the form's id in place of the generator's. */
static void name_proxy(const struct short_form *form, const struct crm_statements *statements)
{
    bool created = false;

    for (size_t i = 0; i < statements->count; i++) {
        xmlNode *element = statements->statement[i].element;

        if (resource_is_own(element, "haproxy")) {
            hf_xml_set(element, "id", form->proxy);
            created = true;
        } else if (created && hf_xml_is(element, "clone")) {
            hf_xml_setf(element, "id", "%s-clone", form->proxy);
            hf_xml_set(hf_xml_child(element, "member"), "id", form->proxy);
        } else if (created && hf_xml_is(element, "rsc_colocation")) {
            hf_xml_setf(element, "id", "%s-with-%s-clone", form->id, form->proxy);
            hf_xml_setf(element, "with-rsc", "%s-clone", form->proxy);
        }
    }
}

/* --- expansion --- */

static struct hf_error *expand_vip(struct short_form *form, struct crm_edit *edit, const crm_id_set *reserved)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    HF_CLEANUP(hf_freep) char *clone = NULL;
    struct hf_error *error;

    choose_id(&form->id, "vip", edit, reserved);
    form->words[form->count++] = hf_asprintf("id=%s", form->id);
    if (form->kind == SHORT_VIP) {
        error = vips_statements(edit->configuration, form->count, form->words, &statements);
    } else {
        choose_id(&form->proxy, "haproxy", edit, reserved);
        error = haproxies_statements(edit->configuration, form->count, form->words, &statements, &clone);
        name_proxy(form, &statements);
    }
    for (size_t i = 0; i < statements.count && error == NULL; i++) {
        if (hf_xml_is(statements.statement[i].element, "primitive"))
            error = hosts_resource(statements.statement[i].element, edit->force);
        if (error == NULL)
            error = crm_edit_apply(edit, &statements.statement[i], CRM_CREATE);
    }
    return error;
}

struct hf_error *short_form_expand(struct short_form *form, struct crm_edit *edit, const crm_id_set *reserved)
{
    if (form->kind == SHORT_SERVICE)
        return unit_service_edit(edit, &form->service);
    if (form->kind == SHORT_GATEWAY)
        return gateway_edit(edit, &form->gateway);
    if (form->kind == SHORT_POSTGRES)
        return postgres_form_edit(edit, &form->postgres);
    if (form->kind != SHORT_IPVS)
        return expand_vip(form, edit, reserved);
    choose_id(&form->id, "ipvs", edit, reserved);
    replace_text(&form->balancer.id, form->id);
    form->balancer.named = true;
    return balancer_edit(edit, &form->balancer);
}
