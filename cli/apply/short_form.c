/* short_form.c - see short_form.h. */
#include "cli/apply/short_form.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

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
        if (strcasecmp(word->text, names[i]) == 0)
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

char *short_series_name(enum short_series series, unsigned number)
{
    static const char *const bases[] = {
        [SERIES_VIP] = "vip", [SERIES_HAPROXY] = "haproxy", [SERIES_IPVS] = "ipvs"};

    return number == 0 ? hf_strdup(bases[series]) : hf_asprintf("%s%u", bases[series], number + 1);
}

char **short_form_id(struct short_form *form, enum short_series series)
{
    if (series == SERIES_HAPROXY)
        return form->kind == SHORT_HAPROXY ? &form->proxy : NULL;
    if (series == SERIES_IPVS)
        return form->kind == SHORT_IPVS ? &form->id : NULL;
    return form->kind == SHORT_VIP || form->kind == SHORT_HAPROXY ? &form->id : NULL;
}

static void choose_id(struct short_form *form, enum short_series series, const struct crm_edit *edit,
                      struct short_expansion *expansion)
{
    for (char **id = short_form_id(form, series); *id == NULL;) {
        HF_CLEANUP(hf_freep) char *name = short_series_name(series, expansion->numbers[series]);
        HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", name);

        if (!crm_id_set_has(expansion->reserved, name) && crm_edit_find(edit, name) == NULL &&
            crm_edit_find(edit, clone) == NULL)
            *id = HF_STEAL(name);
        else
            expansion->numbers[series]++;
    }
}

/* --- expansion --- */

void short_expansion_clear(struct short_expansion *expansion)
{
    addresses_freep(&expansion->addresses);
    balancers_index_freep(&expansion->balancers);
}

static struct addresses *addresses_of(struct short_expansion *expansion, const struct crm_edit *edit)
{
    if (expansion->addresses == NULL)
        expansion->addresses = addresses_new(hf_xml_child(edit->configuration, "resources"));
    return expansion->addresses;
}

static struct hf_error *expand_service(const struct short_form *form, struct crm_edit *edit,
                                       struct short_expansion *expansion)
{
    struct unit_service service = form->service;
    const char *vip = addresses_owner(addresses_of(expansion, edit), service.vip, NULL);

    if (vip != NULL)
        service.vip = vip;
    return unit_service_edit(edit, &service);
}

static struct hf_error *expand_vip(struct short_form *form, struct crm_edit *edit,
                                   struct short_expansion *expansion)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    HF_CLEANUP(hf_freep) char *clone = NULL;
    struct addresses *taken = addresses_of(expansion, edit);
    struct hf_error *error;

    choose_id(form, SERIES_VIP, edit, expansion);
    form->words[form->count++] = hf_asprintf("id=%s", form->id);
    if (form->kind == SHORT_VIP) {
        error = vips_statements_among(edit->configuration, taken, form->count, form->words, &statements);
    } else {
        choose_id(form, SERIES_HAPROXY, edit, expansion);
        error = haproxies_statements(edit->configuration, &(struct haproxy_batch){taken, form->proxy},
                                     form->count, form->words, &statements, &clone);
    }
    for (size_t i = 0; i < statements.count && error == NULL; i++) {
        if (hf_xml_is(statements.statement[i].element, "primitive"))
            error = hosts_resource(statements.statement[i].element, edit->force);
        if (error == NULL)
            error = crm_edit_apply(edit, &statements.statement[i], CRM_CREATE);
    }
    if (error == NULL)
        addresses_add(taken, crm_edit_find(edit, form->id));
    return error;
}

struct hf_error *short_form_expand(struct short_form *form, struct crm_edit *edit,
                                   struct short_expansion *expansion)
{
    if (form->kind == SHORT_SERVICE)
        return expand_service(form, edit, expansion);
    if (form->kind == SHORT_GATEWAY || form->kind == SHORT_POSTGRES)
        short_expansion_clear(expansion); /* they add addresses */
    if (form->kind == SHORT_GATEWAY)
        return gateway_edit(edit, &form->gateway);
    if (form->kind == SHORT_POSTGRES)
        return postgres_form_edit(edit, &form->postgres);
    if (form->kind != SHORT_IPVS)
        return expand_vip(form, edit, expansion);
    choose_id(form, SERIES_IPVS, edit, expansion);
    replace_text(&form->balancer.id, form->id);
    form->balancer.named = true;
    if (expansion->balancers == NULL)
        expansion->balancers = balancers_index(hf_xml_child(edit->configuration, "resources"));
    return balancer_edit_among(edit, &form->balancer, expansion->balancers, addresses_of(expansion, edit));
}
