/* status.c - status updates: their encoding and their effect on <status>.  See document.h.
 *
 * An update is a version octet and operations, each an octet and strings (lib/wire.h).  Status has no schema:
 * it is written by the nodes themselves; what cannot be a name or an attribute is refused all the same. */
#include <inttypes.h>
#include <libxml/parser.h>
#include <stdio.h>
#include <inttypes.h>
#include <string.h>

#include "daemon/cib/document-private.h"
#include "lib/wire.h"
#include "lib/xml.h"
#include "lib/xml_attributes.h"
#include "lib/xml_build.h"

enum { STATUS_FORMAT = 1, ATTRIBUTES_LIMIT = 256, FENCING_LIMIT = 100 /* fencing operations remembered */ };

enum operation {
    OP_REPLACE_NODE = 1,
    OP_REMOVE_NODE = 2,
    OP_SET_NODE = 3,
    OP_PUT_HISTORY = 4,
    OP_REMOVE_HISTORY = 5,
    OP_SET_ATTRIBUTE = 6,
    OP_SET_TICKET = 7,
    OP_PUT_FENCING = 8,
    OP_REMOVE_FENCING = 9,
};

/* --- writing --- */

static void begin(struct hf_buf *buf, enum operation operation)
{
    if (buf->length == 0)
        hf_put_u8(buf, STATUS_FORMAT);
    hf_put_u8(buf, (uint8_t)operation);
}

/* A string that may be missing. */
static void put_optional(struct hf_buf *buf, const char *text)
{
    hf_put_u8(buf, text != NULL);
    if (text != NULL)
        hf_put_string(buf, text);
}

static void put_attributes(struct hf_buf *buf, const xmlNode *element)
{
    hf_put_u16(buf, (uint16_t)hf_xml_count_attributes(element));
    HF_XML_EACH_ATTRIBUTE (attribute, element) {
        hf_put_string(buf, attribute.name);
        hf_put_string(buf, attribute.value);
    }
}

void cib_status_replace_node(struct hf_buf *buf, const xmlNode *node_state)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(node_state, false);

    begin(buf, OP_REPLACE_NODE);
    hf_put_string(buf, hf_xml_get_or(node_state, "id", ""));
    hf_put_string(buf, text);
}

void cib_status_remove_node(struct hf_buf *buf, const char *node_id)
{
    begin(buf, OP_REMOVE_NODE);
    hf_put_string(buf, node_id);
}

void cib_status_set_node(struct hf_buf *buf, const char *node_id, const char *name, const char *value)
{
    begin(buf, OP_SET_NODE);
    hf_put_string(buf, node_id);
    hf_put_string(buf, name);
    put_optional(buf, value);
}

void cib_status_put_history(struct hf_buf *buf, const char *node_id,
                            const struct cib_history_resource *resource, const xmlNode *lrm_rsc_op)
{
    begin(buf, OP_PUT_HISTORY);
    hf_put_string(buf, node_id);
    hf_put_string(buf, resource->id);
    put_optional(buf, resource->class);
    put_optional(buf, resource->provider);
    put_optional(buf, resource->type);
    put_optional(buf, resource->container);
    put_attributes(buf, lrm_rsc_op);
}

void cib_status_remove_history(struct hf_buf *buf, const char *node_id, const char *resource,
                               const char *operation)
{
    begin(buf, OP_REMOVE_HISTORY);
    hf_put_string(buf, node_id);
    put_optional(buf, resource);
    put_optional(buf, operation);
}

void cib_status_set_attribute(struct hf_buf *buf, const char *node_id, const char *name, const char *value)
{
    begin(buf, OP_SET_ATTRIBUTE);
    hf_put_string(buf, node_id);
    hf_put_string(buf, name);
    put_optional(buf, value);
}

void cib_status_set_ticket(struct hf_buf *buf, const char *ticket, const char *name, const char *value)
{
    begin(buf, OP_SET_TICKET);
    hf_put_string(buf, ticket);
    hf_put_string(buf, name);
    put_optional(buf, value);
}

void cib_status_put_fencing(struct hf_buf *buf, const xmlNode *fence_event)
{
    begin(buf, OP_PUT_FENCING);
    hf_put_string(buf, hf_xml_get_or(fence_event, "id", ""));
    put_attributes(buf, fence_event);
}

void cib_status_remove_fencing(struct hf_buf *buf, const char *target)
{
    begin(buf, OP_REMOVE_FENCING);
    hf_put_string(buf, target == NULL ? "" : target);
}

/* --- reading and doing --- */

static char *get_optional(struct hf_reader *reader)
{
    return hf_get_u8(reader) == 0 ? NULL : hf_get_string(reader);
}

/* Anything that hf_get_string() and get_optional() gave may be NULL; reader.failed says whether it must not
 * be. */
static struct hf_error *malformed(const char *what)
{
    return hf_error_new(HF_USAGE, "malformed status update: %s", what);
}

static struct hf_error *check_name_value(const char *name, const char *value)
{
    if (xmlValidateNCName((const xmlChar *)name, 0) != 0)
        return malformed("invalid attribute name");
    if (value != NULL && !cib_is_value(value))
        return malformed("a value cannot be represented in XML");
    return NULL;
}

static xmlNode *find_state(const struct cib_document *document, const char *node_id)
{
    return hf_xml_child_by_id(document->status, "node_state", node_id);
}

static struct hf_error *ensure_state(struct cib_document *document, const char *node_id, xmlNode **state)
{
    if (*node_id == '\0' || !cib_is_value(node_id))
        return malformed("invalid node id");
    *state = cib_tree_ensure(document, document->status, "node_state", node_id);
    return NULL;
}

static struct hf_error *set_optional(struct cib_document *document, xmlNode *element, const char *name,
                                     const char *value)
{
    const char *now = hf_xml_get(element, name);

    if ((value == NULL && now == NULL) || (value != NULL && now != NULL && strcmp(value, now) == 0))
        return NULL;
    return cib_tree_set(document, element, name, value);
}

static struct hf_error *replace_node(struct cib_document *document, struct hf_reader *reader,
                                     const char *node_id)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *xml = NULL;
    xmlNode *old = find_state(document, node_id), *before = NULL, *element;
    size_t length;
    const char *text = hf_get_bytes(reader, &length);
    struct hf_error *error;

    if (reader->failed)
        return malformed("truncated");
    error = hf_xml_parse_packed(text, length, "status update", &xml);
    if (error != NULL)
        return error;
    element = xmlDocGetRootElement(xml);
    if (!hf_xml_is(element, "node_state") || strcmp(hf_xml_get_or(element, "id", ""), node_id) != 0)
        return malformed("the node_state does not match its id");
    error = cib_tree_copy(document, element, &element);
    if (error != NULL)
        return error;
    if (old != NULL) {
        before = old->next;
        cib_tree_detach(document, old);
    }
    return cib_tree_attach(document, element, document->status, before);
}

static struct hf_error *remove_node(struct cib_document *document, struct hf_reader *reader,
                                    const char *node_id)
{
    xmlNode *old = find_state(document, node_id);

    if (old != NULL)
        cib_tree_detach(document, old);
    return NULL;
}

static struct hf_error *set_node(struct cib_document *document, struct hf_reader *reader, const char *node_id)
{
    HF_CLEANUP(hf_freep) char *name = hf_get_string(reader);
    HF_CLEANUP(hf_freep) char *value = get_optional(reader);
    struct hf_error *error;
    xmlNode *state;

    if (reader->failed)
        return malformed("truncated");
    if (strcmp(name, "id") == 0)
        return malformed("the id of a node_state cannot be set");
    error = check_name_value(name, value);
    if (error == NULL)
        error = ensure_state(document, node_id, &state);
    return error != NULL ? error : set_optional(document, state, name, value);
}

/* The document's own copy of an attribute name, or NULL if it is not valid. */
static const xmlChar *intern_name(struct cib_document *document, const char *name, size_t length)
{
    char usual[64];
    HF_CLEANUP(hf_freep) char *long_one = length < sizeof(usual) ? NULL : hf_calloc(length + 1, 1);
    char *text = long_one != NULL ? long_one : usual;

    memcpy(text, name, length);
    text[length] = '\0';
    if (strlen(text) != length || xmlValidateNCName(BAD_CAST text, 0) != 0)
        return NULL;
    return xmlDictLookup(document->xml->dict, BAD_CAST text, (int)length);
}

static bool is_named(const xmlChar *known, const char *name, size_t length)
{
    return strlen((const char *)known) == length && memcmp(known, name, length) == 0;
}

/* The fields borrow from the message.  A repeated name replaces the earlier value. */
static struct hf_error *read_fields(struct cib_document *document, struct hf_reader *reader,
                                    struct hf_xml_field fields[ATTRIBUTES_LIMIT], size_t *count)
{
    unsigned sent = hf_get_u16(reader);

    if (sent > ATTRIBUTES_LIMIT)
        return malformed("too many attributes");
    for (unsigned i = 0; i < sent; i++) {
        const xmlChar **recent = &document->recent_names[i % HF_ARRAY_LENGTH(document->recent_names)];
        struct hf_xml_field field;
        size_t length, place = 0;
        const char *name = hf_get_bytes(reader, &length);

        field.value = hf_get_bytes(reader, &field.length);
        if (reader->failed || memchr(field.value, '\0', field.length) != NULL)
            return malformed("truncated");
        if (*recent == NULL || !is_named(*recent, name, length))
            *recent = intern_name(document, name, length);
        field.name = *recent;
        if (field.name == NULL)
            return malformed("invalid attribute name");
        while (place < *count && fields[place].name != field.name)
            place++;
        fields[place] = field;
        *count += place == *count;
    }
    return NULL;
}

/* An unattached element from the message. */
static struct hf_error *read_element(struct cib_document *document, struct hf_reader *reader,
                                     const char *kind, xmlNode **element)
{
    HF_CLEANUP(hf_xml_node_freep)
    xmlNode *made = xmlNewDocNode(document->xml, NULL, BAD_CAST kind, NULL);
    struct hf_xml_field fields[ATTRIBUTES_LIMIT];
    size_t count = 0;
    struct hf_error *error = read_fields(document, reader, fields, &count);

    if (error != NULL)
        return error;
    hf_xml_pack_fields(made, fields, count);
    HF_XML_EACH_ATTRIBUTE (attribute, made)
        if (!cib_is_value(attribute.value))
            return malformed("a value cannot be represented in XML");
    if (hf_xml_get(made, "id") == NULL)
        return malformed("an element has no id");
    *element = cib_tree_mark(HF_STEAL(made));
    return NULL;
}

enum { RESOURCE_FIELDS = 5 };
static const char *const resource_names[RESOURCE_FIELDS] = {"id", "class", "provider", "type", "container"};

/* Attaches a new lrm_resource with its first operation, so that the digests above it change only once. */
static struct hf_error *add_resource(struct cib_document *document, xmlNode *state, const char *node_id,
                                     char *const values[RESOURCE_FIELDS], xmlNode *operation)
{
    xmlNode *lrm = cib_tree_ensure(document, state, "lrm", NULL);
    xmlNode *resource = xmlNewDocNode(document->xml, NULL, BAD_CAST "lrm_resource", NULL);
    struct hf_xml_field fields[RESOURCE_FIELDS];
    size_t count = 0;

    for (size_t i = 0; i < RESOURCE_FIELDS; i++)
        if (values[i] != NULL)
            fields[count++] = (struct hf_xml_field){
                xmlDictLookup(document->xml->dict, BAD_CAST resource_names[i], -1), values[i], strlen(values[i])};
    hf_xml_pack_fields(resource, fields, count);
    xmlAddChild(resource, operation);
    hf_error_free(set_optional(document, lrm, "id", node_id)); /* only ids of the configuration can conflict */
    return cib_tree_attach(document, cib_tree_mark(resource), cib_tree_ensure(document, lrm, "lrm_resources", NULL),
                           NULL);
}

static struct hf_error *put_history(struct cib_document *document, struct hf_reader *reader,
                                    const char *node_id)
{
    HF_CLEANUP(hf_freep) char *id = hf_get_string(reader);
    HF_CLEANUP(hf_freep) char *class = get_optional(reader);
    HF_CLEANUP(hf_freep) char *provider = get_optional(reader);
    HF_CLEANUP(hf_freep) char *type = get_optional(reader);
    HF_CLEANUP(hf_freep) char *container = get_optional(reader);
    char *const fields[] = {id, class, provider, type, container};
    xmlNode *state, *resource, *element = NULL, *old, *before = NULL;
    struct hf_error *error;

    if (reader->failed)
        return malformed("truncated");
    if (*id == '\0')
        return malformed("a resource has no id");
    for (size_t i = 0; i < RESOURCE_FIELDS; i++)
        if (fields[i] != NULL && !cib_is_value(fields[i]))
            return malformed("a value cannot be represented in XML");
    error = ensure_state(document, node_id, &state);
    if (error == NULL)
        error = read_element(document, reader, "lrm_rsc_op", &element);
    if (error != NULL)
        return error;
    resource = xmlHashLookup2(document->history, BAD_CAST node_id, BAD_CAST id);
    if (resource == NULL)
        return add_resource(document, state, node_id, fields, element);
    for (size_t i = 1; error == NULL && i < RESOURCE_FIELDS; i++)
        error = set_optional(document, resource, resource_names[i], fields[i]);
    if (error != NULL) {
        cib_tree_free(element);
        return error;
    }
    old = hf_xml_child_by_id(resource, "lrm_rsc_op", hf_xml_get(element, "id"));
    if (old != NULL) {
        before = old->next;
        cib_tree_detach(document, old);
    }
    return cib_tree_attach(document, element, resource, before);
}

static struct hf_error *remove_history(struct cib_document *document, struct hf_reader *reader,
                                       const char *node_id)
{
    HF_CLEANUP(hf_freep) char *resource = get_optional(reader);
    HF_CLEANUP(hf_freep) char *operation = get_optional(reader);
    xmlNode *found;

    if (reader->failed)
        return malformed("truncated");
    if (resource == NULL) {
        xmlNode *state = find_state(document, node_id);

        found = state == NULL ? NULL : hf_xml_child(state, "lrm");
    } else {
        found = xmlHashLookup2(document->history, BAD_CAST node_id, BAD_CAST resource);
    }
    if (found != NULL && resource != NULL && operation != NULL)
        found = hf_xml_child_by_id(found, "lrm_rsc_op", operation);
    if (found != NULL)
        cib_tree_detach(document, found);
    return NULL;
}

#define PAIR_ID "status-%s-%s" /* node id, name */

static xmlNode *find_pair(const struct cib_document *document, const char *node_id, const char *pair_id)
{
    return xmlHashLookup3(document->history, BAD_CAST node_id, BAD_CAST pair_id, BAD_CAST "nvpair");
}

const char *cib_document_attribute(const struct cib_document *document, const char *node_id, const char *name)
{
    HF_CLEANUP(hf_freep) char *pair_id = hf_asprintf(PAIR_ID, node_id, name);

    return hf_xml_get(find_pair(document, node_id, pair_id), "value");
}

static struct hf_error *set_attribute(struct cib_document *document, struct hf_reader *reader,
                                      const char *node_id)
{
    HF_CLEANUP(hf_freep) char *name = hf_get_string(reader);
    HF_CLEANUP(hf_freep) char *value = get_optional(reader);
    HF_CLEANUP(hf_freep) char *set_id = NULL;
    HF_CLEANUP(hf_freep) char *pair_id = NULL;
    xmlNode *state, *set, *pair;
    struct hf_error *error;

    if (reader->failed)
        return malformed("truncated");
    if (*name == '\0' || !cib_is_value(name) || (value != NULL && !cib_is_value(value)))
        return malformed("a value cannot be represented in XML");
    error = ensure_state(document, node_id, &state);
    if (error != NULL)
        return error;
    set_id = hf_asprintf("status-%s", node_id);
    pair_id = hf_asprintf(PAIR_ID, node_id, name);
    set = cib_tree_ensure(document, state, "transient_attributes", NULL);
    error = set_optional(document, set, "id", node_id);
    if (error != NULL)
        return error;
    set = cib_tree_ensure(document, set, "instance_attributes", set_id);
    pair = find_pair(document, node_id, pair_id);
    if (value == NULL) {
        if (pair != NULL)
            cib_tree_detach(document, pair);
        return NULL;
    }
    if (pair == NULL)
        pair = cib_tree_append(document, set, "nvpair", pair_id);
    error = set_optional(document, pair, "name", name);
    return error != NULL ? error : set_optional(document, pair, "value", value);
}

static struct hf_error *set_ticket(struct cib_document *document, struct hf_reader *reader,
                                   const char *ticket)
{
    HF_CLEANUP(hf_freep) char *name = hf_get_string(reader);
    HF_CLEANUP(hf_freep) char *value = get_optional(reader);
    xmlNode *state;
    struct hf_error *error;

    if (reader->failed)
        return malformed("truncated");
    if (*ticket == '\0' || !cib_is_value(ticket) || strcmp(name, "id") == 0)
        return malformed("invalid ticket");
    error = check_name_value(name, value);
    if (error != NULL)
        return error;
    state = cib_tree_ensure(document, cib_tree_ensure(document, document->status, "tickets", NULL),
                            "ticket_state", ticket);
    error = set_optional(document, state, name, value);
    if (error == NULL && value == NULL && hf_xml_count_attributes(state) == 1)
        cib_tree_detach(document, state); /* nothing is known of it but its id */
    return error;
}

/* --- fencing operations --- */

static bool is_pending(const xmlNode *fence_event)
{
    return strcmp(hf_xml_get_or(fence_event, "state", ""), "pending") == 0;
}

/* Makes room for one more: the oldest that ended goes. */
static void forget_fencing(struct cib_document *document, xmlNode *history)
{
    xmlNode *oldest = NULL;
    size_t count = 0;

    HF_XML_EACH (event, history, "fence-event") {
        count++;
        if (oldest == NULL && !is_pending(event))
            oldest = event;
    }
    if (count >= FENCING_LIMIT && oldest != NULL)
        cib_tree_detach(document, oldest);
}

static struct hf_error *put_fencing(struct cib_document *document, struct hf_reader *reader, const char *id)
{
    xmlNode *history, *element = NULL, *old, *before = NULL;
    struct hf_error *error = read_element(document, reader, "fence-event", &element);

    if (error != NULL)
        return error;
    if (*id == '\0' || strcmp(hf_xml_get(element, "id"), id) != 0) {
        cib_tree_free(element);
        return malformed("the fence-event does not match its id");
    }
    history = cib_tree_ensure(document, document->status, "fence-history", NULL);
    old = hf_xml_child_by_id(history, "fence-event", id);
    if (old != NULL) {
        before = old->next;
        cib_tree_detach(document, old);
    } else {
        forget_fencing(document, history);
    }
    return cib_tree_attach(document, element, history, before);
}

/* What is under way stays. */
static struct hf_error *remove_fencing(struct cib_document *document, struct hf_reader *reader,
                                       const char *target)
{
    xmlNode *history = hf_xml_child(document->status, "fence-history");

    for (xmlNode *event = history == NULL ? NULL : history->children, *next; event != NULL; event = next) {
        next = event->next;
        if (!is_pending(event) &&
            (*target == '\0' || strcmp(hf_xml_get_or(event, "target", ""), target) == 0))
            cib_tree_detach(document, event);
    }
    return NULL;
}

/* Each operation begins with an id: of the node, ticket or fencing operation; or the target's name. */
static struct hf_error *(*const doers[])(struct cib_document *, struct hf_reader *, const char *) = {
    [OP_REPLACE_NODE] = replace_node,
    [OP_REMOVE_NODE] = remove_node,
    [OP_SET_NODE] = set_node,
    [OP_PUT_HISTORY] = put_history,
    [OP_REMOVE_HISTORY] = remove_history,
    [OP_SET_ATTRIBUTE] = set_attribute,
    [OP_SET_TICKET] = set_ticket,
    [OP_PUT_FENCING] = put_fencing,
    [OP_REMOVE_FENCING] = remove_fencing,
};

static struct hf_error *run(struct cib_document *document, struct hf_reader *reader)
{
    if (hf_get_u8(reader) != STATUS_FORMAT)
        return malformed("unknown format");
    if (reader->left == 0)
        return malformed("empty");
    while (reader->left > 0) {
        unsigned operation = hf_get_u8(reader);
        HF_CLEANUP(hf_freep) char *id = hf_get_string(reader);
        struct hf_error *error;

        if (reader->failed)
            return malformed("truncated");
        if (operation >= HF_ARRAY_LENGTH(doers) || doers[operation] == NULL)
            return malformed("unknown operation");
        error = doers[operation](document, reader, id);
        if (error != NULL)
            return error;
    }
    if (cib_mark(document->status)->bytes > CIB_STATUS_LIMIT)
        return hf_error_new(HF_REFUSED, "the status would be too large (%zu bytes; at most %d are allowed)",
                            (size_t)cib_mark(document->status)->bytes, CIB_STATUS_LIMIT);
    return NULL;
}

struct hf_error *cib_document_status_update(struct cib_document *document, const void *bytes, size_t length)
{
    struct hf_reader reader = hf_reader(bytes, length);
    struct hf_error *error = run(document, &reader);

    if (error != NULL) {
        cib_tree_rollback(document);
        return error;
    }
    cib_tree_commit(document);
    hf_xml_setf(document->root, "num_updates", "%" PRIu64, ++document->version.num_updates);
    return NULL;
}

/* --- telling what an update is about --- */

/* The <lrm_rsc_op> or <fence-event> of an operation, on its own. */
static xmlNode *read_entry(struct hf_reader *reader, const char *kind)
{
    xmlNode *entry = xmlNewNode(NULL, BAD_CAST kind);
    unsigned count = hf_get_u16(reader);
    xmlAttr *last = NULL;

    for (unsigned i = 0; i < count && !reader->failed; i++) {
        size_t name_length, length;
        const xmlChar *name = hf_get_bytes(reader, &name_length);
        const char *value = hf_get_bytes(reader, &length);

        if (reader->failed)
            break;
        last = hf_xml_append_attribute(entry, last, xmlStrndup(name, (int)name_length), value, length);
        if (last == NULL)
            abort();
    }
    return entry;
}

/* Reads the rest of one operation into seen; what it allocates is in *resource, *name and *entry. */
static void read_seen(struct hf_reader *reader, unsigned operation, struct cib_status_seen *seen,
                      char **resource, char **name, xmlNode **entry)
{
    size_t length;

    switch (operation) {
    case OP_REPLACE_NODE:
        hf_get_bytes(reader, &length);
        break;
    case OP_SET_NODE:
    case OP_SET_ATTRIBUTE:
    case OP_SET_TICKET:
        *name = hf_get_string(reader);
        free(get_optional(reader));
        break;
    case OP_PUT_HISTORY:
        *resource = hf_get_string(reader);
        for (int i = 0; i < 4; i++)
            free(get_optional(reader));
        *entry = read_entry(reader, "lrm_rsc_op");
        *name = hf_strdup(hf_xml_get(*entry, "id"));
        break;
    case OP_REMOVE_HISTORY:
        *resource = get_optional(reader);
        *name = get_optional(reader);
        break;
    case OP_PUT_FENCING:
        *entry = read_entry(reader, "fence-event");
        break;
    }
    seen->resource = *resource;
    seen->name = *name;
    seen->entry = *entry;
}

/* Passes over a string; whether it is this one. */
static bool passes(struct hf_reader *reader, const char *text)
{
    size_t length;
    const char *bytes = hf_get_bytes(reader, &length);

    return !reader->failed && length == strlen(text) && memcmp(bytes, text, length) == 0;
}

static bool passes_optional(struct hf_reader *reader, const char *text)
{
    return hf_get_u8(reader) != 0 && passes(reader, text);
}

/* Passes over the rest of OP_PUT_HISTORY; whether its agent has this type. */
static bool passes_history(struct hf_reader *reader, const char *type)
{
    size_t length;
    bool matches;

    passes(reader, "");          /* resource */
    passes_optional(reader, ""); /* class */
    passes_optional(reader, ""); /* provider */
    matches = passes_optional(reader, type);
    passes_optional(reader, ""); /* container */
    for (unsigned strings = 2U * hf_get_u16(reader); strings > 0; strings--)
        hf_get_bytes(reader, &length);
    return matches;
}

bool cib_status_is_results(const void *bytes, size_t length, const char *but_of)
{
    struct hf_reader reader = hf_reader(bytes, length);

    if (hf_get_u8(&reader) != STATUS_FORMAT)
        return false;
    while (reader.left > 0 && !reader.failed) {
        if (hf_get_u8(&reader) != OP_PUT_HISTORY)
            return false;
        passes(&reader, ""); /* node */
        if (passes_history(&reader, but_of))
            return false;
    }
    return !reader.failed;
}

bool cib_status_is_routine(const void *bytes, size_t length)
{
    struct hf_reader reader = hf_reader(bytes, length);

    if (hf_get_u8(&reader) != STATUS_FORMAT)
        return false;
    while (reader.left > 0 && !reader.failed) {
        unsigned operation = hf_get_u8(&reader);

        passes(&reader, ""); /* node */
        if (operation == OP_PUT_HISTORY) {
            passes_history(&reader, "");
        } else if (operation == OP_REMOVE_HISTORY) {
            passes_optional(&reader, "");
            passes_optional(&reader, "");
        } else if (operation == OP_SET_ATTRIBUTE) {
            passes(&reader, "");
            passes_optional(&reader, "");
        } else {
            return false;
        }
    }
    return !reader.failed;
}

void cib_status_update_each(const void *bytes, size_t length, cib_status_visitor *visitor, void *context)
{
    static const enum cib_status_kind kinds[] = {
        [OP_REPLACE_NODE] = CIB_STATUS_NODE,
        [OP_REMOVE_NODE] = CIB_STATUS_NODE,
        [OP_SET_NODE] = CIB_STATUS_NODE,
        [OP_PUT_HISTORY] = CIB_STATUS_HISTORY,
        [OP_REMOVE_HISTORY] = CIB_STATUS_HISTORY_REMOVED,
        [OP_SET_ATTRIBUTE] = CIB_STATUS_ATTRIBUTE,
        [OP_SET_TICKET] = CIB_STATUS_TICKET,
        [OP_PUT_FENCING] = CIB_STATUS_FENCING,
        [OP_REMOVE_FENCING] = CIB_STATUS_FENCING,
    };
    struct hf_reader reader = hf_reader(bytes, length);

    if (hf_get_u8(&reader) != STATUS_FORMAT)
        return;
    while (reader.left > 0 && !reader.failed) {
        unsigned operation = hf_get_u8(&reader);
        HF_CLEANUP(hf_freep) char *id = hf_get_string(&reader);
        HF_CLEANUP(hf_freep) char *resource = NULL;
        HF_CLEANUP(hf_freep) char *name = NULL;
        HF_CLEANUP(hf_xml_node_freep) xmlNode *entry = NULL;
        struct cib_status_seen seen = {.node_id = id};

        if (operation == 0 || operation >= HF_ARRAY_LENGTH(kinds))
            return;
        seen.kind = kinds[operation];
        read_seen(&reader, operation, &seen, &resource, &name, &entry);
        if (!reader.failed)
            visitor(context, &seen);
    }
}
