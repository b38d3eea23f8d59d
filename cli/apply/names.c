/* names.c - see names.h. */
#include "cli/apply/names.h"

#include <string.h>

#include "cli/config/resources.h"
#include "lib/print.h"
#include "lib/xml.h"

/* The resources that the cluster has now. */
struct past {
    struct crm_edit edit;
    struct addresses *addresses;
    xmlHashTable *balancers;
    xmlHashTable *proxies; /* by the id of a VIP's clone */
};

/* A form that needs an id of one series. */
struct candidate {
    char **id;
    const char *address;
    char *numbered; /* its id on a new cluster */
    char *kept;     /* its id if existing resources keep theirs */
    bool exists;
};

struct candidates {
    struct candidate *at;
    size_t count;
};

void names_note_references(crm_id_set *references, const struct crm_words *words)
{
    for (size_t i = 1; i < words->count; i++) {
        const char *word = words->word[i].text;
        size_t length = strspn(word, "abcdefghijklmnopqrstuvwxyz0123456789");
        const char *rest =
            word + length + (strncmp(word + length, "-clone", strlen("-clone")) == 0 ? strlen("-clone") : 0);
        HF_CLEANUP(hf_freep) char *name = hf_strndup(word, length);

        if (*rest == '\0' || *rest == ':')
            xmlHashAddEntry(references, (const xmlChar *)name, references);
    }
}

/* --- the past --- */

static void past_read(struct past *past, const xmlNode *current)
{
    crm_edit_begin(&past->edit, (xmlNode *)current);
    past->addresses = addresses_new(hf_xml_child(current, "resources"));
    past->balancers = balancers_index(hf_xml_child(current, "resources"));
    past->proxies = xmlHashCreate(0);
    HF_XML_EACH (colocation, hf_xml_child(current, "constraints"), "rsc_colocation") {
        const xmlNode *clone = crm_edit_find(&past->edit, hf_xml_get_or(colocation, "with-rsc", ""));

        if (hf_xml_is(clone, "clone") && resource_is_own(resource_member(clone), "haproxy"))
            xmlHashAddEntry(past->proxies, (const xmlChar *)hf_xml_get_or(colocation, "rsc", ""),
                            (void *)resource_member(clone));
    }
}

static void past_clear(struct past *past)
{
    crm_edit_end(&past->edit);
    addresses_freep(&past->addresses);
    balancers_index_freep(&past->balancers);
    xmlHashFree(past->proxies, NULL);
}

static const xmlNode *past_find(const struct past *past, const struct short_form *form,
                                enum short_series series)
{
    const char *id;
    const xmlNode *vip;

    if (series == SERIES_IPVS) {
        id = balancers_owner(past->balancers, &form->balancer.key);
        return id != NULL ? crm_edit_find(&past->edit, id) : NULL;
    }
    id = addresses_owner(past->addresses, form->words[0], addresses_interface_in(form->count, form->words));
    vip = id != NULL ? crm_edit_find(&past->edit, id) : NULL;
    if (vip == NULL || !resource_is_own(vip, "VIP"))
        return NULL;
    return series == SERIES_VIP
               ? vip
               : xmlHashLookup(past->proxies, (const xmlChar *)hf_xml_get_or(vip->parent, "id", ""));
}

/* --- one series --- */

static bool is_free(const char *name, const crm_id_set *reserved, const crm_id_set *taken)
{
    HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", name);

    return !crm_id_set_has(reserved, name) && !crm_id_set_has(reserved, clone) &&
           !crm_id_set_has(taken, name);
}

static char *next_free(enum short_series series, unsigned *number, const crm_id_set *reserved,
                       const crm_id_set *taken)
{
    for (;;) {
        HF_CLEANUP(hf_freep) char *name = short_series_name(series, (*number)++);

        if (is_free(name, reserved, taken))
            return HF_STEAL(name);
    }
}

static void candidates_clear(struct candidates *candidates)
{
    for (size_t i = 0; i < candidates->count; i++) {
        free(candidates->at[i].numbered);
        free(candidates->at[i].kept);
    }
    free(candidates->at);
}

/* Fills `kept' with the ids of that name. */
static struct candidates candidates_find(struct short_form *const *forms, size_t count,
                                         const struct past *past, enum short_series series,
                                         const crm_id_set *reserved, crm_id_set *kept)
{
    struct candidates candidates = {.at = hf_calloc(count + 1, sizeof(*candidates.at))};
    unsigned number = 0;

    for (size_t i = 0; i < count; i++) {
        char **id = short_form_id(forms[i], series);
        const char *old =
            id != NULL && *id == NULL ? hf_xml_get(past_find(past, forms[i], series), "id") : NULL;
        bool exists = old != NULL && is_free(old, reserved, kept);

        if (id == NULL || *id != NULL)
            continue;
        if (exists)
            xmlHashAddEntry(kept, (const xmlChar *)old, kept);
        candidates.at[candidates.count++] =
            (struct candidate){id, forms[i]->words[0], next_free(series, &number, reserved, NULL),
                               exists ? hf_strdup(old) : NULL, exists};
    }
    number = 0;
    for (struct candidate *each = candidates.at; each < candidates.at + candidates.count; each++) {
        if (each->exists)
            continue;
        each->kept = next_free(series, &number, reserved, kept);
        xmlHashAddEntry(kept, (const xmlChar *)each->kept, kept);
    }
    return candidates;
}

static bool candidates_miss_a_reference(const struct candidates *candidates, const crm_id_set *references,
                                        const crm_id_set *kept)
{
    for (size_t i = 0; i < candidates->count; i++)
        if (crm_id_set_has(references, candidates->at[i].numbered) &&
            !crm_id_set_has(kept, candidates->at[i].numbered))
            return true;
    return false;
}

static void candidates_keep(const struct candidates *candidates, const crm_id_set *references,
                            crm_id_set *reserved)
{
    for (const struct candidate *each = candidates->at; each < candidates->at + candidates->count; each++) {
        if (crm_id_set_has(references, each->kept) && strcmp(each->kept, each->numbered) != 0)
            hf_print_message("holdfast: warning: %s means %s here, but not on a new cluster\n"
                             "hint: give each VIP a name with id=NAME\n",
                             each->kept, each->address);
        if (!each->exists)
            continue;
        *each->id = hf_strdup(each->kept);
        xmlHashAddEntry(reserved, (const xmlChar *)each->kept, reserved);
    }
}

void names_adopt(struct short_form *const *forms, size_t count, const xmlNode *current,
                 const crm_id_set *references, crm_id_set *reserved)
{
    HF_CLEANUP(past_clear) struct past past = {0};

    past_read(&past, current);
    for (enum short_series series = 0; series < SERIES_COUNT; series++) {
        crm_id_set *kept = crm_id_set_new();
        HF_CLEANUP(candidates_clear)
        struct candidates candidates = candidates_find(forms, count, &past, series, reserved, kept);

        if (!candidates_miss_a_reference(&candidates, references, kept))
            candidates_keep(&candidates, references, reserved);
        crm_id_set_free(kept);
    }
}
