/* shorten.c - see shorten.h.
 *
 * A proposer guesses a resource's short form, and removes the objects that it should stand for from a copy of
 * the configuration.  The guess is used only if expanding it restores the configuration.  A change to a
 * generator can therefore make the output longer, but not wrong.  Forms are tried in the reverse order of
 * their expansion. */
#include "cli/apply/shorten.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "cli/apply/equivalence.h"
#include "cli/apply/operational.h"
#include "cli/apply/short_form.h"
#include "cli/config/resources.h"
#include "cli/crm/print.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

/* Returns false if it has no guess. */
typedef bool proposer(struct crm_edit *edit, xmlNode *primitive, struct hf_buf *line);

struct shortening {
    xmlNode *rest; /* the <configuration> without the objects that the lines stand for */
    char *lines;
    bool has_haproxy;
};

static void put_option(struct hf_buf *line, const char *name, const char *value)
{
    if (value == NULL)
        return;
    hf_buf_putc(line, ' ');
    crm_print_pair(line, name, value);
}

static void put_id(struct hf_buf *line, const xmlNode *primitive, const char *usual)
{
    if (strcmp(hf_xml_get_or(primitive, "id", ""), usual) != 0)
        put_option(line, "id", hf_xml_get(primitive, "id"));
}

static void put_text(struct hf_buf *line, const char *before, const char *text)
{
    if (text != NULL && *text != '\0')
        hf_buf_printf(line, "%s%s", before, text);
}

/* --- proposers --- */

static bool propose_service(struct crm_edit *edit, xmlNode *primitive, struct hf_buf *line)
{
    const char *vip = unit_service_detach(edit, hf_xml_get_or(primitive, "id", ""), NULL);
    const char *unit = hf_xml_get_or(primitive, "type", "");

    hf_buf_puts(line, "service ");
    crm_print_word(line, unit);
    put_text(line, " with ", vip);
    put_id(line, primitive, unit);
    put_option(line, "start-timeout", unit_service_timeout(primitive, "start"));
    put_option(line, "stop-timeout", unit_service_timeout(primitive, "stop"));
    put_option(line, "check", cib_own_value(primitive, CIB_META, "check"));
    put_option(line, "gated", cib_own_value(primitive, CIB_META, "gated"));
    if (!unit_service_is_gated(primitive))
        put_option(line, "requires", cib_own_value(primitive, CIB_META, "requires"));
    crm_edit_remove(edit, primitive);
    return vip != NULL;
}

static bool propose_ipvs(struct crm_edit *edit, xmlNode *primitive, struct hf_buf *line)
{
    HF_CLEANUP(hf_freep) char *attributes = balancers_attributes(edit);
    HF_CLEANUP(hf_freep)
    char *implied = hf_asprintf(" attribute %s-quorum", hf_xml_get_or(primitive, "id", ""));
    HF_CLEANUP(hf_freep) char *options = hf_asprintf(" %s", balancer_parameter(primitive, "options"));
    HF_CLEANUP(hf_freep) char *servers = hf_strdup(balancer_parameter(primitive, "real_servers"));
    char *suffix = strstr(options, implied);

    if (suffix != NULL && strcmp(suffix, implied) == 0)
        *suffix = '\0';
    hf_buf_printf(line, "ipvs %s", balancer_parameter(primitive, "service"));
    put_text(line, " ", cib_parameter(primitive, "scheduler"));
    put_text(line, " ", cib_parameter(primitive, "method"));
    hf_buf_puts(line, options);
    put_text(line, " sorry ", cib_parameter(primitive, "sorry_server"));
    for (char *rest = servers, *server; (server = strsep(&rest, ",")) != NULL;)
        put_text(line, " to ", server + strspn(server, " "));
    put_text(line, " check ", cib_parameter(primitive, "check"));
    put_id(line, primitive, "ipvs");
    crm_edit_remove(edit, primitive->parent);
    balancers_untrack(edit, attributes);
    return true;
}

static void put_addresses(struct hf_buf *line, const char *keyword, const xmlNode *vip)
{
    hf_buf_puts(line, keyword);
    put_text(line, " ", cib_parameter(vip, "ip"));
    put_text(line, "/", cib_parameter(vip, "cidr_netmask"));
}

static void put_vip_options(struct hf_buf *line, const xmlNode *vip)
{
    CIB_EACH_PAIR (pair, vip, CIB_PARAMETERS)
        if (strcmp(pair.name, "ip") != 0 && strcmp(pair.name, "cidr_netmask") != 0)
            put_option(line, pair.name, pair.value);
    put_id(line, vip, "vip");
}

static bool propose_vip(struct crm_edit *edit, xmlNode *vip, struct hf_buf *line)
{
    put_addresses(line, "vip", vip);
    put_vip_options(line, vip);
    crm_edit_remove(edit, vip->parent);
    return true;
}

static bool has_vip(const xmlNode *proxy)
{
    const xmlNode *constraint;

    HF_XML_EACH (clone, cib_section(proxy, "resources"), "clone")
        if (resource_is_vip(clone) && short_form_proxy(resource_member(clone), &constraint) == proxy)
            return true;
    return false;
}

static bool propose_haproxy(struct crm_edit *edit, xmlNode *vip, struct hf_buf *line)
{
    const xmlNode *constraint = NULL, *proxy = short_form_proxy(vip, &constraint);
    const char *bind = cib_parameter(proxy, "bind"), *port = bind != NULL ? strrchr(bind, ':') : NULL;

    if (proxy == NULL)
        return false;
    put_addresses(line, "haproxy", vip);
    put_text(line, " to ", cib_parameter(proxy, "servers"));
    if (port != NULL && strcmp(port, cib_parameter(proxy, "certificate") != NULL ? ":443" : ":80") != 0)
        put_option(line, "port", port + 1);
    CIB_EACH_PAIR (pair, proxy, CIB_PARAMETERS)
        if (strcmp(pair.name, "servers") != 0 && strcmp(pair.name, "bind") != 0)
            put_option(line, pair.name, pair.value);
    put_vip_options(line, vip);
    crm_edit_remove(edit, (xmlNode *)constraint);
    crm_edit_remove(edit, vip->parent);
    if (!has_vip(proxy))
        crm_edit_remove(edit, proxy->parent);
    return true;
}

static bool propose_vip_or_haproxy(struct crm_edit *edit, xmlNode *vip, struct hf_buf *line)
{
    return propose_haproxy(edit, vip, line) || propose_vip(edit, vip, line);
}

static bool propose_gateway(struct crm_edit *edit, xmlNode *conntrackd, struct hf_buf *line)
{
    HF_CLEANUP(hf_freep) char *id = hf_strdup(cib_parameter(conntrackd, "sync_group"));
    HF_CLEANUP(hf_freep) char **objects = NULL;
    size_t count = 0;

    hf_buf_puts(line, "gateway");
    if (id == NULL || !gateway_print(edit, id, line))
        return false;
    gateway_objects(edit, id, &objects, &count);
    for (size_t i = 0; i < count; i++) {
        xmlNode *object = crm_edit_find(edit, objects[i]); /* NULL if it went with its clone */

        if (object != NULL)
            crm_edit_remove(edit, object);
        free(objects[i]);
    }
    return true;
}

/* --- verifying --- */

static enum short_kind expand_line(struct crm_edit *edit, const char *line)
{
    HF_CLEANUP(crm_words_free) struct crm_words words = {0};
    HF_CLEANUP(short_form_clear) struct short_form form = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct crm_lexer lexer;
    bool more;

    crm_lexer_init(&lexer, line, strlen(line));
    error = crm_lex(&lexer, &words, &more);
    if (error == NULL)
        error = short_form_read(&form, &words);
    if (error != NULL || lexer.at != lexer.end)
        return SHORT_NONE;
    HF_CLEANUP(short_expansion_clear) struct short_expansion expansion = {0};

    error = short_form_expand(&form, edit, &expansion);
    return error == NULL ? form.kind : SHORT_NONE;
}

/* Adopts the lines and the reduced configuration if together they are equivalent to the present rest. */
static bool adopt(struct shortening *shortening, const struct hf_buf *lines, size_t count, xmlNode **reduced)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *expanded = xmlDocCopyNode(*reduced, NULL, 1);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    bool expands = true, has_haproxy = false;
    struct crm_edit edit;

    crm_edit_begin(&edit, expanded);
    for (size_t i = 0; i < count && expands; i++) {
        enum short_kind kind = expand_line(&edit, hf_buf_text(&lines[i]));

        expands = kind != SHORT_NONE;
        has_haproxy |= kind == SHORT_HAPROXY;
        hf_buf_printf(&text, "%s\n", hf_buf_text(&lines[i]));
    }
    crm_edit_end(&edit);
    if (!expands || !equivalence_holds(shortening->rest, expanded))
        return false;
    hf_buf_puts(&text, shortening->lines);
    free(shortening->lines);
    shortening->lines = hf_buf_take(&text);
    shortening->has_haproxy |= has_haproxy;
    xmlFreeNode(shortening->rest);
    shortening->rest = HF_STEAL(*reduced);
    return true;
}

/* Shortens all of these resources, or none. */
static bool attempt(struct shortening *shortening, const char *const *ids, size_t count, proposer *propose)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *reduced = xmlDocCopyNode(shortening->rest, NULL, 1);
    HF_CLEANUP(hf_freep) struct hf_buf *lines = hf_calloc(count, sizeof(*lines));
    struct crm_edit edit;
    bool fits = true;

    crm_edit_begin(&edit, reduced);
    for (size_t i = count; fits && i-- > 0;) {
        xmlNode *own = resource_find(&edit, ids[i]);

        fits = own != NULL && propose(&edit, own, &lines[i]);
    }
    crm_edit_end(&edit);
    fits = fits && adopt(shortening, lines, count, &reduced);
    for (size_t i = 0; i < count; i++)
        hf_buf_free(&lines[i]);
    return fits;
}

/* An attempt copies and compares the whole configuration, so a success doubles the size of the next one. */
static void shorten_all(struct shortening *shortening, const char *const *ids, size_t count,
                        proposer *propose)
{
    for (size_t batch = 1; count > 0;) {
        batch = batch < count ? batch : count;
        if (attempt(shortening, ids + count - batch, batch, propose)) {
            count -= batch;
            batch *= 2;
        } else if (batch > 1) {
            batch /= 2;
        } else {
            count--;
            if (propose == propose_vip_or_haproxy)
                attempt(shortening, ids + count, 1, propose_vip);
        }
    }
}

/* type is that of Holdfast's agent in a clone, or NULL for a systemd unit. */
static void shorten_type(struct shortening *shortening, xmlNode *resources, const char *type,
                         proposer *propose)
{
    HF_CLEANUP(hf_freep) const char **ids = hf_calloc(xmlChildElementCount(resources) + 1, sizeof(*ids));
    size_t count = 0;

    HF_XML_EACH_ANY (at, resources) {
        if (type == NULL && strcmp(hf_xml_get_or(at, "class", ""), "systemd") == 0)
            ids[count++] = hf_xml_get_or(at, "id", "");
        else if (type != NULL && resource_is_own(resource_member(at), type))
            ids[count++] = hf_xml_get_or(resource_member(at), "id", "");
    }
    shorten_all(shortening, ids, count, propose);
}

static void shorten_resources(struct shortening *shortening, xmlNode *resources)
{
    shorten_type(shortening, resources, NULL, propose_service);
    shorten_type(shortening, resources, "IPVS", propose_ipvs);
    shorten_type(shortening, resources, "postgres", postgres_form_propose);
    shorten_type(shortening, resources, "conntrackd", propose_gateway);
    shorten_type(shortening, resources, "VIP", propose_vip_or_haproxy);
}

/* --- the remaining statements --- */

/* The form haproxy disables fencing if there is no fence device. */
static void omit_implied_property(xmlNode *configuration)
{
    const xmlNode *section = hf_xml_child(configuration, "crm_config"), *set = hf_xml_child(section, NULL);
    struct crm_edit edit;

    if (strcmp(hf_xml_get_or(set, "id", ""), "cib-bootstrap-options") != 0 ||
        hf_xml_next(set, NULL) != NULL ||
        strcmp(hf_xml_get_or(cib_own_pair(section, CIB_PROPERTIES, "stonith-enabled"), "value", ""),
               "false") != 0)
        return;
    crm_edit_begin(&edit, configuration);
    operational_set_property(&edit, "stonith-enabled", NULL);
    if (resource_fencing_is_settled(configuration))
        operational_set_property(&edit, "stonith-enabled", "false");
    crm_edit_end(&edit);
}

static void omit_plain_nodes(const xmlNode *nodes)
{
    for (xmlNode *node = hf_xml_child(nodes, "node"), *next; node != NULL; node = next) {
        next = hf_xml_next(node, "node");
        if (hf_xml_child(node, NULL) == NULL && hf_xml_get(node, "description") == NULL)
            hf_xml_remove(node);
    }
}

char *shorten_configuration(const xmlNode *configuration)
{
    struct shortening shortening = {.rest = xmlDocCopyNode((xmlNode *)configuration, NULL, 1),
                                    .lines = hf_strdup("")};
    struct hf_buf text = {0};

    operational_remove(shortening.rest);
    shorten_resources(&shortening, hf_xml_child(configuration, "resources"));
    if (shortening.has_haproxy)
        omit_implied_property(shortening.rest);
    omit_plain_nodes(hf_xml_child(shortening.rest, "nodes"));
    hf_buf_puts(&text, shortening.lines);
    crm_print_configuration(&text, shortening.rest);
    xmlFreeNode(shortening.rest);
    free(shortening.lines);
    return hf_buf_take(&text);
}
