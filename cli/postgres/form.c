/* form.c - see form.h. */
#include "cli/postgres/form.h"

#include <string.h>
#include <unistd.h>

#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "cli/config/sentence.h"
#include "cli/config/services.h"
#include "cli/config/vips.h"
#include "cli/crm/print.h"
#include "cli/postgres/helpers.h"
#include "cli/postgres/nodes.h"
#include "cli/shell/syntax.h"
#include "daemon/cib/databases.h"

/* With an infinite score, the standby's node could not take the VIP until corosync had noticed a failure. */
#define VIP_SCORE "10000:"

/* The first of these say where the database is, and are kept if a description omits them. */
static const char *const parameters[] = {
    "pgdata",        "config",           "port",     "nodes",   "bindir",
    "user",          "replication_user", "conninfo", "logfile", "replication_timeout",
    "wal_keep_size", "strict",           "pgbouncer"};
enum { KEPT_PARAMETERS = 7 };

static const char *word_value(const char *word, const char *name)
{
    return strncmp(word, name, strlen(name)) == 0 && word[strlen(name)] == '=' ? word + strlen(name) + 1
                                                                               : NULL;
}

static const char *form_value(const struct postgres_form *form, const char *name)
{
    for (int i = 1; i < form->count; i++)
        if (word_value(form->words[i], name) != NULL)
            return word_value(form->words[i], name);
    return NULL;
}

static struct hf_error *form_check_word(const char *word)
{
    const char *flag =
        word_value(word, "gated") != NULL ? word_value(word, "gated") : word_value(word, "strict");

    if (flag != NULL)
        return hf_parse_bool(flag, &(bool){false})
                   ? NULL
                   : hf_error_new(HF_USAGE, "found '%s', expected the value true or false", word);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++)
        if (word_value(word, parameters[i]) != NULL)
            return NULL;
    if (word_value(word, "id") != NULL || word_value(word, "nic") != NULL)
        return NULL;
    return hf_error_new(HF_USAGE,
                        "found '%s', expected id=, gated=, nic= or a parameter such as pgdata=\nhint: "
                        "'holdfast ra info ocf:holdfast:postgres' lists the parameters",
                        word);
}

struct hf_error *postgres_form_read(struct postgres_form *form, int count, char *const *words)
{
    struct hf_error *error;

    *form = (struct postgres_form){.words = words, .count = count, .gate_by_default = true};
    form->id = form_value(form, "id") != NULL ? form_value(form, "id") : DATABASE_USUAL_ID;
    if (count == 0 || strchr(words[0], '=') != NULL)
        return hf_error_new(HF_USAGE, "'postgres' needs an address");
    if (!crm_is_id(form->id))
        return hf_error_new(HF_USAGE, "'%.60s' is not a valid resource id", form->id);
    error = syntax_check_settings(count - 1, words + 1);
    for (int i = 1; i < count && error == NULL; i++)
        error = form_check_word(words[i]);
    return error;
}

/* --- parameters --- */

/* Lists the values in the format of a helper's answer, in which the first line for a name counts. */
static struct hf_error *form_list_values(const struct crm_edit *edit, const struct postgres_form *form,
                                         const xmlNode *old, struct hf_buf *values)
{
    const char *pgdata = form_value(form, "pgdata"), *old_pgdata = cib_parameter(old, "pgdata");
    bool stays = old_pgdata != NULL && (pgdata == NULL || strcmp(pgdata, old_pgdata) == 0);
    HF_CLEANUP(hf_freep) char *found = NULL, *nodes = postgres_nodes_list(edit, form_value(form, "nodes"));
    struct hf_error *error = NULL;

    if ((nodes == NULL || *nodes == '\0') && (old == NULL || form_value(form, "nodes") != NULL))
        return hf_error_new(
            HF_REFUSED, "the database would have no nodes\nhint: a new cluster lists its nodes once it has "
                        "quorum; see 'holdfast status'");
    if (form_value(form, "nodes") != NULL)
        database_answer_put(values, "nodes", "%s", nodes);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++) {
        const char *value = form_value(form, parameters[i]);
        bool is_kept = old != NULL && (i < KEPT_PARAMETERS || edit->previous == NULL) &&
                       (stays || strcmp(parameters[i], "config") != 0);

        if (value == NULL && is_kept)
            value = cib_parameter(old, parameters[i]) != NULL ? cib_parameter(old, parameters[i]) : "";
        if (value != NULL)
            database_answer_put(values, parameters[i], "%s", value);
    }
    if (!stays && cib_parameter(old, "config") != NULL)
        database_answer_put(values, "former-config", "%s", cib_parameter(old, "config"));
    if (!stays && geteuid() == 0 && access(DATABASE_HELPER, X_OK) == 0)
        error = helpers_ask_local(form->id, "discover", hf_buf_text(values), &found);
    else if (!stays && pgdata == NULL)
        error = hf_error_new(HF_REFUSED,
                             "only root on a node can look for the database\nhint: add pgdata=DIRECTORY");
    hf_buf_puts(values, found != NULL ? found : "");
    database_answer_put(values, "nodes", "%s", nodes);
    database_answer_put(values, "replication_user", DATABASE_USUAL_ROLE);
    return error;
}

/* --- objects --- */

#define APPLY(edit, ...)                                                                                     \
    sentence_apply((edit), (const char *const[]){__VA_ARGS__},                                               \
                   HF_ARRAY_LENGTH(((const char *const[]){__VA_ARGS__})), CRM_UPDATE)

static struct hf_error *form_create(struct crm_edit *edit, const char *id)
{
    HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", id);
    struct hf_error *error;

    if (resource_find(edit, id) != NULL || crm_edit_find(edit, clone) != NULL)
        return hf_error_new(HF_REFUSED, "'%s' or '%s' already exists\nhint: choose another name with id=NAME",
                            id, clone);
    error = APPLY(edit, "primitive", id, "ocf:holdfast:postgres", "op", "start", "timeout=60s", "op", "stop",
                  "timeout=60s", "op", "promote", "timeout=300s", "op", "demote", "timeout=60s", "op",
                  "monitor", "interval=1s", "timeout=20s", "role=Promoted", "op", "monitor", "interval=2s",
                  "timeout=20s", "role=Unpromoted");
    return error != NULL ? error : APPLY(edit, "clone", clone, id, "meta", "promotable=true");
}

static void form_set_parameters(struct crm_edit *edit, xmlNode *primitive, const char *values)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++) {
        HF_CLEANUP(hf_freep) char *value = database_answer_get(values, parameters[i]);

        crm_edit_set_attribute(edit, primitive, CIB_PARAMETERS, parameters[i],
                               value != NULL && *value != '\0' ? value : NULL);
    }
}

/* The rule also covers nodes that join later. */
static struct hf_error *form_confine(struct crm_edit *edit, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep)
    char *id = hf_asprintf("%s-nodes", hf_xml_get(primitive, "id")),
         *list = hf_strdup(cib_parameter(primitive, "nodes"));
    const char *const head[] = {"location", id, cib_database_clone(primitive), "rule", "-inf:"};
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    struct sentence sentence = {0};
    struct hf_error *error;

    sentence_say_all(&sentence, head, HF_ARRAY_LENGTH(head));
    for (char *rest = list, *entry; (entry = strsep(&rest, " ")) != NULL;) {
        const char *const test[] = {"and", "#uname", "ne", strsep(&entry, "=")};
        bool is_first = sentence.count == HF_ARRAY_LENGTH(head);

        if (*test[3] != '\0')
            sentence_say_all(&sentence, test + is_first, HF_ARRAY_LENGTH(test) - is_first);
    }
    error = sentence_end(&sentence, &statements);
    return error != NULL ? error : crm_edit_apply(edit, &statements.statement[0], CRM_UPDATE);
}

/* Returns the VIP that follows the database, or NULL. */
static const xmlNode *form_find_vip(const struct crm_edit *edit, const xmlNode *primitive,
                                    xmlNode **constraint)
{
    HF_XML_EACH (colocation, hf_xml_child(edit->configuration, "constraints"), "rsc_colocation") {
        const xmlNode *vip = resource_member(resource_find(edit, hf_xml_get_or(colocation, "rsc", "")));

        *constraint = colocation;
        if (resource_is_own(vip, "VIP") &&
            strcmp(hf_xml_get_or(colocation, "with-rsc", ""), cib_database_clone(primitive)) == 0)
            return vip;
    }
    return NULL;
}

static struct hf_error *form_create_vip(struct crm_edit *edit, const struct postgres_form *form,
                                        char *address)
{
    const char *former = hf_xml_get(vips_find(hf_xml_child(edit->previous, "resources"), address), "id"),
               *nic = form_value(form, "nic");
    HF_CLEANUP(hf_freep)
    char *id = former != NULL ? hf_asprintf("id=%s", former) : hf_asprintf("id=%s-vip", form->id);
    HF_CLEANUP(hf_freep) char *interface = nic != NULL ? hf_asprintf("nic=%s", nic) : NULL;
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    struct hf_error *error = vips_statements(edit->configuration, nic != NULL ? 3 : 2,
                                             (char *[]){address, id, interface}, &statements);

    for (size_t i = 0; i < statements.count && error == NULL; i++)
        error = crm_edit_apply(edit, &statements.statement[i], CRM_CREATE);
    return error;
}

static struct hf_error *form_attach_vip(struct crm_edit *edit, const struct postgres_form *form,
                                        const xmlNode *primitive, char *address)
{
    const xmlNode *resources = hf_xml_child(edit->configuration, "resources"),
                  *attached = form_find_vip(edit, primitive, &(xmlNode *){NULL});
    const xmlNode *vip = vips_find(resources, address);
    HF_CLEANUP(hf_freep) char *id = NULL, *follower = NULL, *leader = NULL;
    struct hf_error *error;

    if (attached != NULL)
        return attached == vip
                   ? NULL
                   : hf_error_new(HF_REFUSED,
                                  "%s has the address %s\nhint: add id=NAME for a second database, or change "
                                  "the parameter ip of %s",
                                  form->id, cib_parameter(attached, "ip"), hf_xml_get(attached, "id"));
    CIB_EACH_DATABASE (other, edit->configuration)
        if (vip != NULL && form_find_vip(edit, other, &(xmlNode *){NULL}) == vip)
            return hf_error_new(HF_REFUSED,
                                "%s follows the primary of %s\nhint: give each database its own address",
                                address, hf_xml_get(other, "id"));
    error = vip == NULL ? form_create_vip(edit, form, address) : NULL;
    if (error != NULL)
        return error;
    vip = vips_find(resources, address);
    if (!resource_is_own(vip, "VIP") || resource_promotable(vip) == NULL)
        return hf_error_new(HF_REFUSED, "%s belongs to a resource that is not a VIP", address);
    id = hf_asprintf("%s-with-%s", hf_xml_get(vip, "id"), form->id);
    follower = hf_asprintf("%s:Promoted", hf_xml_get(resource_promotable(vip), "id"));
    leader = hf_asprintf("%s:Promoted", cib_database_clone(primitive));
    return APPLY(edit, "colocation", id, VIP_SCORE, follower, leader);
}

struct hf_error *postgres_form_edit(struct crm_edit *edit, const struct postgres_form *form)
{
    const xmlNode *old =
        cib_database(edit->previous != NULL ? edit->previous : edit->configuration, form->id);
    bool is_new = cib_database(edit->configuration, form->id) == NULL,
         is_gated = old != NULL ? unit_service_is_gated(old) : form->gate_by_default;
    HF_CLEANUP(hf_buf_free) struct hf_buf values = {0};
    HF_CLEANUP(hf_freep) char *address = NULL;
    struct hf_error *error = hosts_address(form->words[0], &address);
    xmlNode *primitive;

    if (error == NULL)
        error = form_list_values(edit, form, old, &values);
    if (error == NULL && is_new)
        error = form_create(edit, form->id);
    if (error != NULL)
        return error;
    primitive = (xmlNode *)cib_database(edit->configuration, form->id);
    form_set_parameters(edit, primitive, values.data);
    if (hf_parse_bool(form_value(form, "gated"), &is_gated) || is_new) {
        crm_edit_set_attribute(edit, primitive, CIB_META, "requires", is_gated ? "lease" : NULL);
        crm_edit_set_attribute(edit, primitive, CIB_META, "gated", is_gated ? "true" : NULL);
    }
    error = form_confine(edit, primitive);
    if (error == NULL)
        error = form_attach_vip(edit, form, primitive, address);
    if (error == NULL && is_gated && !resource_fencing_is_settled(edit->configuration))
        error = APPLY(edit, "property", "stonith-enabled=false");
    return error;
}

static void form_print_pair(struct hf_buf *line, const char *name, const char *value, const char *usual)
{
    if (strcmp(value != NULL ? value : "", usual) == 0)
        return;
    hf_buf_putc(line, ' ');
    crm_print_pair(line, name, value != NULL ? value : "");
}

bool postgres_form_propose(struct crm_edit *edit, xmlNode *primitive, struct hf_buf *line)
{
    HF_CLEANUP(hf_freep) char *location = hf_asprintf("%s-nodes", hf_xml_get(primitive, "id"));
    xmlNode *colocation = NULL;
    const xmlNode *vip = form_find_vip(edit, primitive, &colocation);

    if (cib_parameter(vip, "ip") == NULL || !hf_xml_is(crm_edit_find(edit, location), "rsc_location"))
        return false;
    hf_buf_printf(line, "postgres %s", cib_parameter(vip, "ip"));
    if (cib_parameter(vip, "cidr_netmask") != NULL)
        hf_buf_printf(line, "/%s", cib_parameter(vip, "cidr_netmask"));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++)
        form_print_pair(line, parameters[i], cib_parameter(primitive, parameters[i]),
                        strcmp(parameters[i], "replication_user") == 0 ? DATABASE_USUAL_ROLE : "");
    form_print_pair(line, "nic", cib_parameter(vip, "nic"), "");
    form_print_pair(line, "gated", unit_service_is_gated(primitive) ? "true" : "false", "true");
    form_print_pair(line, "id", hf_xml_get(primitive, "id"), DATABASE_USUAL_ID);
    crm_edit_remove(edit, crm_edit_find(edit, location));
    crm_edit_remove(edit, colocation);
    crm_edit_remove(edit, vip->parent);
    crm_edit_remove(edit, primitive->parent);
    return true;
}
