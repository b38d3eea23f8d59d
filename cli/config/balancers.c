/* balancers.c - see balancers.h. */
#include "cli/config/balancers.h"

#include <stdlib.h>
#include <string.h>

#include "cli/shell/command.h"
#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "cli/config/sentence.h"
#include "cli/config/vips.h"
#include "lib/buf.h"
#include "lib/quote.h"
#include "lib/xml.h"

#define PARAMS "instance_attributes"

enum { LIMIT_MS = 10000, LIMIT_BYTES = 4 * 1024 * 1024 };

bool balancer_is(const xmlNode *element)
{
    return resource_is_own(element, "IPVS");
}

const char *balancer_parameter(const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name);

    return value == NULL ? "" : value;
}

/* Returns the value of the `attribute' option, or NULL. Quoted commands are not searched. */
static char *attribute_in(const char *options)
{
    static const char word[] = "attribute";
    bool quoted = false;

    for (const char *at = options; at != NULL && *at != '\0'; at++) {
        if (*at == '\\' && at[1] != '\0') {
            at++;
        } else if (*at == '"') {
            quoted = !quoted;
        } else if (!quoted && (at == options || at[-1] == ' ') && strncasecmp(at, word, strlen(word)) == 0 &&
                   strspn(at + strlen(word), " =") > 0) {
            at += strlen(word);
            at += strspn(at, " =\"");
            return hf_strndup(at, strcspn(at, " \""));
        }
    }
    return NULL;
}

/* --- parsing the statement --- */

/* Restores the quotes that the shell removed. In WORD=VALUE, only the value is quoted. */
static void put_word(struct hf_buf *statement, const char *word)
{
    bool plain = *word != '\0' && strpbrk(word, " \t\r\n\"\\") == NULL;
    size_t named = strspn(word, "abcdefghijklmnopqrstuvwxyz-");

    if (statement->length > 0)
        hf_buf_putc(statement, ' ');
    if (word[named] == '=') {
        hf_buf_printf(statement, "%.*s=", (int)named, word);
        word += named + 1;
    }
    if (plain)
        hf_buf_puts(statement, word);
    else
        hf_buf_quoted(statement, word);
}

/* Returns the value of a parameter, or NULL. */
static const char *value_of(const struct balancer *balancer, const char *name)
{
    size_t length = strlen(name);

    for (char **at = balancer->parameters; at != NULL && *at != NULL; at++)
        if (strncmp(*at, name, length) == 0 && (*at)[length] == ' ')
            return *at + length + 1;
    return NULL;
}

static void take_lines(struct balancer *balancer, const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy, *line;
    size_t count = 0, capacity = 0;

    while ((line = strsep(&rest, "\n")) != NULL) {
        hf_grow(&balancer->parameters, &capacity, count + 1, sizeof(char *));
        balancer->parameters[count++] = *line == '\0' ? NULL : hf_strdup(line);
    }
}

/* The length of a program's first message, with its hint. */
static int message_length(const char *said)
{
    size_t length = strcspn(said, "\n");

    if (strncmp(said + length, "\nhint: ", strlen("\nhint: ")) == 0)
        length += 1 + strcspn(said + length + 1, "\n");
    return (int)length;
}

/* Lets holdfast-checkd parse the statement, so that this program need not link the libraries of the health
 * checks. */
static struct hf_error *ask_program(struct balancer *balancer, const char *statement)
{
    const char *path = getenv("HOLDFAST_CHECKD");
    char *argv[] = {(char *)"holdfast-checkd", (char *)"parameters", (char *)"-", NULL};
    const struct hf_child_spec spec = {
        .path = path != NULL ? path : HF_SBINDIR "/holdfast-checkd", .argv = argv, .input = statement};
    struct program_result result;
    struct hf_error *error = command_check_features(COMMAND_IPVS);
    const char *said;

    if (error != NULL)
        return error;
    error = program_run(&spec, LIMIT_MS, LIMIT_BYTES, &result);
    said = hf_buf_text(&result.errors);
    if (strncmp(said, "holdfast-checkd: ", strlen("holdfast-checkd: ")) == 0)
        said += strlen("holdfast-checkd: ");
    if (error == NULL && result.code != 0)
        error =
            hf_error_new(result.code == HF_USAGE ? HF_USAGE : HF_REFUSED, "%.*s", message_length(said), said);
    if (error == NULL)
        take_lines(balancer, hf_buf_text(&result.output));
    program_result_free(&result);
    return error;
}

struct hf_error *balancer_try(const char *statement)
{
    HF_CLEANUP(balancer_clear) struct balancer balancer = {0};

    return ask_program(&balancer, statement);
}

static bool is_endpoint(const char *word)
{
    struct endpoint at;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = endpoint_parse(word, &at);

    return error == NULL;
}

struct hf_error *balancer_read(struct balancer *balancer, int count, char *const *words)
{
    struct hf_buf statement = {0};
    HF_CLEANUP(hf_freep) char *with_addresses = NULL;
    struct hf_error *error;

    *balancer = (struct balancer){0};
    for (int i = 0, last_server = -2; i < count; i++) {
        bool is_further_server = last_server == i - 1 && is_endpoint(words[i]);

        if (is_further_server) /* as in `configure haproxy' */
            put_word(&statement, "to");
        if (is_further_server || (i > 0 && strcmp(words[i - 1], "to") == 0))
            last_server = i;
        if (strncmp(words[i], "id=", 3) == 0) {
            free(balancer->id);
            balancer->id = hf_strdup(words[i] + 3);
            balancer->named = true;
        } else if (count == 1) {
            hf_buf_puts(&statement, words[i]); /* the whole statement in one argument */
        } else {
            put_word(&statement, words[i]);
        }
    }
    error = hosts_statement(hf_buf_text(&statement), &with_addresses);
    if (error == NULL)
        error = ask_program(balancer, with_addresses);
    hf_buf_free(&statement);
    if (error == NULL)
        error = service_key_parse(value_of(balancer, "service"), &balancer->key);
    if (error != NULL)
        balancer_clear(balancer);
    return error;
}

void balancer_clear(struct balancer *balancer)
{
    for (char **at = balancer->parameters; at != NULL && *at != NULL; at++)
        free(*at);
    free(balancer->parameters);
    free(balancer->id);
    free(balancer->clone);
    free(balancer->vip);
    free(balancer->attribute);
    *balancer = (struct balancer){0};
}

/* --- the configuration --- */

static void index_add(xmlHashTable *index, const struct service_key *key, const char *id)
{
    HF_CLEANUP(hf_freep) char *text = service_name(key);

    if (xmlHashLookup(index, (const xmlChar *)text) == NULL)
        xmlHashAddEntry(index, (const xmlChar *)text, hf_strdup(id));
}

static void index_add_below(xmlHashTable *index, const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
        struct service_key key;

        if (!balancer_is(child)) {
            index_add_below(index, child);
            continue;
        }
        error = service_key_parse(balancer_parameter(child, "service"), &key);
        if (error == NULL)
            index_add(index, &key, hf_xml_get_or(child, "id", ""));
    }
}

xmlHashTable *balancers_index(const xmlNode *resources)
{
    xmlHashTable *index = xmlHashCreate(0);

    index_add_below(index, resources);
    return index;
}

static void free_entry(void *id, const xmlChar *key)
{
    free(id);
}

void balancers_index_freep(xmlHashTable **index)
{
    xmlHashFree(HF_STEAL(*index), free_entry);
}

const char *balancers_owner(xmlHashTable *index, const struct service_key *key)
{
    HF_CLEANUP(hf_freep) char *text = service_name(key);

    return xmlHashLookup(index, (const xmlChar *)text);
}

static char *free_id(const struct crm_edit *edit)
{
    char *id = hf_strdup("ipvs");

    for (unsigned i = 2;; i++) {
        HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", id);

        if (crm_edit_find(edit, id) == NULL && crm_edit_find(edit, clone) == NULL)
            return id;
        free(id);
        id = hf_asprintf("ipvs%u", i);
    }
}

static struct hf_error *create(struct crm_edit *edit, struct balancer *balancer)
{
    const char *const primitive[] = {
        "primitive", balancer->id,  "ocf:holdfast:IPVS", "op", "start",   "interval=0s",  "timeout=20s", "op",
        "stop",      "interval=0s", "timeout=20s",       "op", "monitor", "interval=10s", "timeout=20s"};
    HF_CLEANUP(hf_freep) char *clone_id = hf_asprintf("%s-clone", balancer->id);
    const char *const clone[] = {"clone", clone_id, balancer->id, "meta", "interleave=true"};
    struct sentence sentence = {0};
    struct crm_statements statements = {0};
    struct hf_error *error;

    sentence_say_all(&sentence, primitive, HF_ARRAY_LENGTH(primitive));
    error = sentence_end(&sentence, &statements);
    if (error == NULL) {
        sentence_say_all(&sentence, clone, HF_ARRAY_LENGTH(clone));
        error = sentence_end(&sentence, &statements);
    }
    if (error == NULL)
        error = crm_edit_apply_all(edit, &statements, CRM_CREATE);
    crm_statements_free(&statements);
    return error;
}

/* The drained and maintenance lists are kept unless the statement sets them. */
static void set_parameters(struct crm_edit *edit, xmlNode *primitive, const struct balancer *balancer)
{
    static const char *const names[] = {"service",      "scheduler", "method",
                                        "real_servers", "check",     "sorry_server"},
                             *const orders[] = {"drained", "maintenance"};
    const char *options = value_of(balancer, "options");
    HF_CLEANUP(hf_freep) char *own = attribute_in(options);
    HF_CLEANUP(hf_freep)
    char *all = own != NULL ? hf_strdup(options)
                            : hf_asprintf("%s%sattribute %s-quorum", options == NULL ? "" : options,
                                          options == NULL ? "" : " ", balancer->id);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        crm_edit_set_attribute(edit, primitive, PARAMS, names[i], value_of(balancer, names[i]));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(orders); i++)
        if (value_of(balancer, orders[i]) != NULL)
            crm_edit_set_attribute(edit, primitive, PARAMS, orders[i], value_of(balancer, orders[i]));
    crm_edit_set_attribute(edit, primitive, PARAMS, "options", all);
}

static bool has_word(const char *list, const char *word)
{
    size_t length = strlen(word);

    for (list += strspn(list, " "); *list != '\0'; list += strspn(list, " ")) {
        size_t own = strcspn(list, " ");

        if (strncmp(list, word, length) == 0 && (own == length || list[length] == ':'))
            return true;
        list += own;
    }
    return false;
}

/* Appends the node attributes that the services below element set, separated by spaces. */
static void list_attributes(const xmlNode *element, struct hf_buf *list)
{
    HF_XML_EACH_ANY (child, element) {
        HF_CLEANUP(hf_freep)
        char *attribute = balancer_is(child) ? attribute_in(balancer_parameter(child, "options")) : NULL;

        if (attribute != NULL)
            hf_buf_printf(list, "%s ", attribute);
        list_attributes(child, list);
    }
}

char *balancers_attributes(const struct crm_edit *edit)
{
    struct hf_buf list = {0};

    list_attributes(hf_xml_child(edit->configuration, "resources"), &list);
    return hf_buf_take(&list);
}

static void untrack_vip(struct crm_edit *edit, xmlNode *vip, const char *before, const char *now)
{
    HF_CLEANUP(hf_freep) char *tracked = hf_strdup(balancer_parameter(vip, "track_attribute"));
    HF_CLEANUP(hf_buf_free) struct hf_buf kept = {0};
    char *rest = tracked, *item;
    bool changed = false;

    while ((item = strsep(&rest, " ")) != NULL) {
        HF_CLEANUP(hf_freep) char *name = hf_strndup(item, strcspn(item, ":"));

        if (has_word(before, name) && !has_word(now, name))
            changed = true;
        else if (*item != '\0')
            hf_buf_printf(&kept, "%s%s", kept.length > 0 ? " " : "", item);
    }
    if (changed)
        crm_edit_set_attribute(edit, vip, PARAMS, "track_attribute",
                               kept.length > 0 ? hf_buf_text(&kept) : NULL);
}

static void untrack_below(struct crm_edit *edit, const xmlNode *element, const char *before, const char *now)
{
    HF_XML_EACH_ANY (child, element) {
        if (resource_is_own(child, "VIP"))
            untrack_vip(edit, (xmlNode *)child, before, now);
        else
            untrack_below(edit, child, before, now);
    }
}

void balancers_untrack(struct crm_edit *edit, const char *before)
{
    HF_CLEANUP(hf_freep) char *now = balancers_attributes(edit);

    if (strcmp(before, now) != 0)
        untrack_below(edit, hf_xml_child(edit->configuration, "resources"), before, now);
}

/* The colocation makes a node withdraw an anycast VIP before its service stops. */
static struct hf_error *tie_anycast(struct crm_edit *edit, const struct balancer *balancer)
{
    const xmlNode *vip = balancer->vip == NULL ? NULL : crm_edit_find(edit, balancer->vip);

    if (balancer->clone == NULL || vip == NULL || !resource_is_anycast(vip) ||
        !cib_is_promotable(vip->parent))
        return NULL;

    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s-with-%s", balancer->vip, balancer->clone);
    HF_CLEANUP(hf_freep) char *promoted = hf_asprintf("%s:Promoted", hf_xml_get_or(vip->parent, "id", ""));
    const char *const words[] = {"colocation", id, "1000:", promoted, balancer->clone};
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    struct sentence sentence = {0};
    struct hf_error *error;

    if (crm_edit_find(edit, id) != NULL)
        return NULL;
    sentence_say_all(&sentence, words, HF_ARRAY_LENGTH(words));
    error = sentence_end(&sentence, &statements);
    return error != NULL ? error : crm_edit_apply_all(edit, &statements, CRM_CREATE);
}

/* Makes the VIP track the service, so that it leaves a node with too few healthy servers if another node has
 * enough. */
static void have_vip_follow(struct crm_edit *edit, struct balancer *balancer,
                            const struct addresses *addresses)
{
    const char *attribute = balancer->attribute;
    char address[ENDPOINT_TEXT];
    struct endpoint at = balancer->key.at;
    const char *owner;
    const xmlNode *vip;

    at.port = 0;
    endpoint_text(&at, address);
    owner = balancer->key.mark != 0 ? NULL : addresses_owner(addresses, address, NULL);
    vip = owner != NULL ? crm_edit_find(edit, owner) : NULL;
    if (vip == NULL)
        return;
    balancer->vip = hf_strdup(hf_xml_get_or(vip, "id", ""));
    balancer->follows = resource_is_own(vip, "VIP");
    if (balancer->follows) {
        const char *tracked = balancer_parameter(vip, "track_attribute");
        HF_CLEANUP(hf_freep)
        char *all = hf_asprintf("%s%s%s", tracked, *tracked == '\0' ? "" : " ", attribute);

        if (!has_word(tracked, attribute))
            crm_edit_set_attribute(edit, (xmlNode *)vip, PARAMS, "track_attribute", all);
    }
}

struct hf_error *balancer_edit(struct crm_edit *edit, void *context)
{
    const xmlNode *resources = hf_xml_child(edit->configuration, "resources");
    HF_CLEANUP(balancers_index_freep) xmlHashTable *services = balancers_index(resources);
    HF_CLEANUP(addresses_freep) struct addresses *addresses = addresses_new(resources);

    return balancer_edit_among(edit, context, services, addresses);
}

struct hf_error *balancer_edit_among(struct crm_edit *edit, struct balancer *balancer, xmlHashTable *services,
                                     const struct addresses *addresses)
{
    const char *owner = balancers_owner(services, &balancer->key),
               *id = balancer->named ? balancer->id : owner;
    const xmlNode *found = id != NULL ? crm_edit_find(edit, id) : NULL;
    HF_CLEANUP(hf_freep) char *attributes = found != NULL ? balancers_attributes(edit) : NULL;
    struct hf_error *error = NULL;

    if (found != NULL && !balancer_is(found))
        return hf_error_new(HF_REFUSED, "'%s' already exists and is not an ocf:holdfast:IPVS service",
                            balancer->id);
    balancer->is_new = found == NULL;
    if (!balancer->named) {
        free(balancer->id);
        balancer->id = found != NULL ? hf_strdup(hf_xml_get_or(found, "id", "")) : free_id(edit);
    }
    if (found == NULL && owner != NULL)
        return hf_error_new(HF_REFUSED, "service %s already belongs to resource %s",
                            value_of(balancer, "service"), owner);
    if (found == NULL)
        error = create(edit, balancer);
    if (error != NULL)
        return error;
    found = crm_edit_find(edit, balancer->id);
    set_parameters(edit, (xmlNode *)found, balancer);
    index_add(services, &balancer->key, balancer->id);
    if (attributes != NULL)
        balancers_untrack(edit, attributes);
    free(balancer->attribute);
    balancer->attribute = attribute_in(balancer_parameter(found, "options"));
    free(balancer->clone);
    free(HF_STEAL(balancer->vip));
    balancer->clone = hf_strdup(hf_xml_is(found->parent, "clone") ? hf_xml_get(found->parent, "id") : NULL);
    have_vip_follow(edit, balancer, addresses);
    return tie_anycast(edit, balancer);
}
