/* vips.c - see vips.h. */
#include "cli/config/vips.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

#include "cli/crm/edit.h"
#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "cli/config/sentence.h"
#include "daemon/cib/query.h"
#include "lib/buf.h"
#include "lib/xml.h"

#define VIP_AGENT "ocf:holdfast:VIP"

static struct hf_error *check_address(const char *word)
{
    HF_CLEANUP(hf_freep) char *address = hf_strndup(word, strcspn(word, "/"));
    const char *slash = strchr(word, '/');
    unsigned char bytes[16];
    bool six = inet_pton(AF_INET6, address, bytes) == 1;
    int64_t prefix = 0;

    if (!six && inet_pton(AF_INET, address, bytes) != 1)
        return hf_error_new(
            HF_USAGE,
            "'%s' is neither an address nor a host name that resolves\n"
            "hint: use an address such as 192.0.2.10/24 or 2001:db8::10/64, id=NAME or PARAMETER=VALUE",
            word);
    if (slash != NULL && (!hf_parse_int64(slash + 1, &prefix) || prefix < 1 || prefix > (six ? 128 : 32)))
        return hf_error_new(HF_USAGE, "found '%s', expected a prefix length from 1 to %d after the address",
                            word, six ? 128 : 32);
    return NULL;
}

/* The bytes of the address that a word of length bytes begins with ("192.0.2.10/24"); false if there is none.
 */
static bool read_address(const char *word, size_t length, unsigned char bytes[16], int *family)
{
    HF_CLEANUP(hf_freep) char *address = hf_strndup(word, length);

    address[strcspn(address, "/")] = '\0';
    memset(bytes, 0, 16);
    *family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    return inet_pton(*family, address, bytes) == 1;
}

static bool has_address(const char *list, const char *word)
{
    unsigned char wanted[16], found[16];
    int wanted_family, family;

    if (!read_address(word, strlen(word), wanted, &wanted_family))
        return false;
    for (list += strspn(list, " \t\n,"); *list != '\0'; list += strspn(list, " \t\n,")) {
        size_t length = strcspn(list, " \t\n,");

        if (read_address(list, length, found, &family) && family == wanted_family &&
            memcmp(found, wanted, sizeof(found)) == 0)
            return true;
        list += length;
    }
    return false;
}

static bool is_at(const xmlNode *primitive, const char *word)
{
    CIB_EACH_PAIR (pair, primitive, CIB_PARAMETERS)
        if (strcmp(pair.name, "ip") == 0 && has_address(pair.value, word))
            return true;
    return false;
}

const xmlNode *vips_find(const xmlNode *element, const char *word)
{
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *found =
            hf_xml_is(child, "primitive") ? (is_at(child, word) ? child : NULL) : vips_find(child, word);

        if (found != NULL)
            return found;
    }
    return NULL;
}

static struct hf_error *check_free(const struct addresses *taken, const char *word, const char *interface)
{
    const char *owner = addresses_owner(taken, word, interface);

    if (owner == NULL)
        return NULL;
    return hf_error_new(HF_REFUSED, "address %.*s already belongs to resource %s", (int)strcspn(word, "/"),
                        word, owner);
}

static char *free_id(const xmlNode *configuration)
{
    HF_CLEANUP(crm_edit_end) struct crm_edit edit = {0};

    crm_edit_begin(&edit, (xmlNode *)configuration);
    for (unsigned i = 1;; i++) {
        HF_CLEANUP(hf_freep) char *id = i == 1 ? hf_strdup("vip") : hf_asprintf("vip%u", i);
        HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", id);

        if (crm_edit_find(&edit, id) == NULL && crm_edit_find(&edit, clone) == NULL)
            return HF_STEAL(id);
    }
}

/* One address with its prefix length in the parameters that IPaddr2 has, several in one list. */
static void say_addresses(struct sentence *sentence, int count, char *const *words)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    const char *slash = strchr(words[0], '/');

    if (count == 1 && slash != NULL) {
        HF_CLEANUP(hf_freep) char *netmask = hf_asprintf("cidr_netmask=%s", slash + 1);

        hf_buf_printf(&list, "ip=%.*s", (int)(slash - words[0]), words[0]);
        sentence_say(sentence, hf_buf_text(&list));
        sentence_say(sentence, netmask);
        return;
    }
    hf_buf_puts(&list, "ip=");
    for (int i = 0; i < count; i++)
        hf_buf_printf(&list, "%s%s", i > 0 ? " " : "", words[i]);
    sentence_say(sentence, hf_buf_text(&list));
}

/* Two monitors of one resource must differ in their intervals. A promotion takes as long as the lock of a
 * dead owner holds, and the time of its drain. */
static const char *const operations[] = {
    "op",
    "start",
    "interval=0s",
    "timeout=20s",
    "op",
    "stop",
    "interval=0s",
    "timeout=20s",
    "op",
    "promote",
    "interval=0s",
    "timeout=30s",
    "op",
    "demote",
    "interval=0s",
    "timeout=20s",
    "op",
    "monitor",
    "interval=10s",
    "timeout=20s",
    "role=Promoted",
    "op",
    "monitor",
    "interval=11s",
    "timeout=20s",
    "role=Unpromoted",
};

static const char *const clone_meta[] = {
    "meta",           "promotable=true", "promoted-max=1", "promoted-node-max=1", "clone-node-max=1",
    "interleave=true"};

static struct hf_error *make_statements(const char *id, int addresses, int count, char *const *words,
                                        struct crm_statements *statements)
{
    struct sentence sentence = {0};
    HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", id);
    const char *const primitive[] = {"primitive", id, VIP_AGENT, "params"};
    const char *const around[] = {"clone", clone, id};
    struct hf_error *error;
    bool anycast = false;

    for (int i = addresses; i < count; i++)
        anycast = anycast || strcmp(words[i], "announce=anycast") == 0;
    sentence_say_all(&sentence, primitive, HF_ARRAY_LENGTH(primitive));
    say_addresses(&sentence, addresses, words);
    for (int i = addresses; i < count; i++)
        if (strncmp(words[i], "id=", 3) != 0)
            sentence_say(&sentence, words[i]);
    sentence_say_all(&sentence, operations, HF_ARRAY_LENGTH(operations));
    error = sentence_end(&sentence, statements);
    sentence_say_all(&sentence, around, HF_ARRAY_LENGTH(around));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(clone_meta); i++)
        if (!anycast || strcmp(clone_meta[i], "promoted-max=1") != 0) /* all its instances are promoted */
            sentence_say(&sentence, clone_meta[i]);
    return error != NULL ? error : sentence_end(&sentence, statements);
}

static void free_words(char ***words)
{
    for (char **at = *words; at != NULL && *at != NULL; at++)
        free(*at);
    free(*words);
}

/* The words with addresses in place of names that are found, the caller's. */
static char **with_addresses(int count, char *const *given)
{
    char **words = hf_calloc((size_t)count + 1, sizeof(*words));
    bool are_addresses = true;

    for (int i = 0; i < count; i++) {
        are_addresses = are_addresses && strchr(given[i], '=') == NULL;
        if (are_addresses)
            hf_error_free(hosts_address(given[i], &words[i]));
        if (words[i] == NULL)
            words[i] = hf_strdup(given[i]);
    }
    return words;
}

struct hf_error *vips_statements(const xmlNode *configuration, int count, char *const *given,
                                 struct crm_statements *statements)
{
    HF_CLEANUP(addresses_freep)
    struct addresses *taken = addresses_new(hf_xml_child(configuration, "resources"));

    return vips_statements_among(configuration, taken, count, given, statements);
}

struct hf_error *vips_statements_among(const xmlNode *configuration, const struct addresses *taken, int count,
                                       char *const *given, struct crm_statements *statements)
{
    HF_CLEANUP(hf_freep) char *id = NULL;
    HF_CLEANUP(free_words) char **words = with_addresses(count, given);
    struct hf_error *error = NULL;
    int addresses = 0;

    *statements = (struct crm_statements){0};
    while (error == NULL && addresses < count && strchr(words[addresses], '=') == NULL) {
        error = check_address(words[addresses]);
        if (error == NULL)
            error = check_free(taken, words[addresses], addresses_interface_in(count, given));
        addresses++;
    }
    if (error == NULL && addresses == 0)
        error = hf_error_new(HF_USAGE, "found '%s', expected an address such as 192.0.2.10/24",
                             count > 0 ? words[0] : "");
    for (int i = addresses; error == NULL && i < count; i++) {
        const char *equals = strchr(words[i], '=');

        if (equals == NULL || equals == words[i])
            error = hf_error_new(
                HF_USAGE, "found '%s', expected id=NAME or PARAMETER=VALUE after the addresses", words[i]);
        else if (strncmp(words[i], "ip=", 3) == 0)
            error = hf_error_new(HF_USAGE,
                                 "unexpected parameter '%s'\n"
                                 "hint: give the address by itself, as in 'configure vip 192.0.2.10/24'",
                                 words[i]);
        else if (strncmp(words[i], "id=", 3) == 0) {
            free(id);
            id = hf_strdup(equals + 1);
        }
    }
    if (error != NULL)
        return error;
    if (id == NULL)
        id = free_id(configuration);
    error = make_statements(id, addresses, count, words, statements);
    if (error != NULL)
        crm_statements_free(statements);
    return error;
}

static bool has_parameters_of(const xmlNode *one, const xmlNode *other)
{
    CIB_EACH_PAIR (pair, other, CIB_PARAMETERS) {
        const char *value = cib_own_value(one, CIB_PARAMETERS, pair.name);

        if (value == NULL || strcmp(value, pair.value) != 0)
            return false;
    }
    return true;
}

const xmlNode *vips_find_same(const xmlNode *configuration, int count, char *const *words)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *empty = xmlNewDoc(BAD_CAST "1.0");
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep) char *first = NULL;
    HF_CLEANUP(addresses_freep) struct addresses *index = NULL;
    const xmlNode *wanted, *vip;
    const char *owner;

    xmlDocSetRootElement(empty, xmlNewNode(NULL, BAD_CAST "configuration"));
    error = vips_statements(xmlDocGetRootElement(empty), count, words, &statements);
    if (error != NULL)
        return NULL;
    wanted = statements.statement[0].element;
    hf_error_free(hosts_resource(statements.statement[0].element, true));
    first = hf_strdup(cib_own_value(wanted, CIB_PARAMETERS, "ip"));
    first[strcspn(first, " ")] = '\0';
    index = addresses_new(hf_xml_child(configuration, "resources"));
    owner = addresses_owner(index, first, cib_parameter(wanted, "nic"));
    vip = owner != NULL ? resource_in(configuration->doc, owner) : NULL;
    if (vip == NULL || !resource_is_own(vip, "VIP") || !cib_is_promotable(vip->parent))
        return NULL;
    for (int i = 0; i < count; i++)
        if (strncmp(words[i], "id=", 3) == 0 && strcmp(words[i] + 3, hf_xml_get_or(vip, "id", "")) != 0)
            return NULL;
    return has_parameters_of(vip, wanted) && has_parameters_of(wanted, vip) ? vip : NULL;
}
