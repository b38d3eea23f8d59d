/* pairs.c - sets and removes name/value pairs; see pairs.h. */
#include "daemon/cib/pairs.h"

#include "daemon/cib/query.h"

/* --- in a tree --- */

xmlNode *cib_pair_add(xmlNode *set, const char *name, const char *value)
{
    xmlNode *pair = hf_xml_add(set, "nvpair");
    const char *set_id = hf_xml_get(set, "id");

    if (set_id != NULL)
        hf_xml_setf(pair, "id", "%s-%s", set_id, name);
    hf_xml_set(pair, "name", name);
    hf_xml_set(pair, "value", value);
    return pair;
}

void cib_pair_set(xmlNode *set, const char *name, const char *value)
{
    xmlNode *pair = cib_pair_in(set, name);

    if (value == NULL)
        hf_xml_remove(pair);
    else if (pair == NULL)
        cib_pair_add(set, name, value);
    else
        hf_xml_set(pair, "value", value);
}

/* --- through a request --- */

static void put(struct hf_buf *buf, const char *name, const char *value)
{
    hf_buf_printf(buf, " %s=\"", name);
    hf_buf_xml(buf, value);
    hf_buf_putc(buf, '"');
}

static void put_pair(struct hf_buf *text, const char *id, const char *name, const char *value)
{
    hf_buf_puts(text, "<nvpair");
    put(text, "id", id);
    put(text, "name", name);
    put(text, "value", value);
    hf_buf_puts(text, "/>");
}

void cib_pair_print(struct hf_buf *text, const char *set_id, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s-%s", set_id, name);

    /* Names such as #health-disk and master-db:0 contain characters that an id cannot have. */
    for (char *at = id; *at != '\0'; at++)
        if (*at == '#' || *at == ':')
            *at = '.';
    put_pair(text, id, name, value);
}

xmlNode *cib_pair_find(const struct cib_pair_place *place)
{
    xmlNode *pair;

    if (place->id != NULL) {
        HF_XML_EACH (set, place->owner, place->kind) {
            pair = hf_xml_child_by_id(set, "nvpair", place->id);
            if (pair != NULL && pair == cib_pair_in(set, place->name))
                return pair;
        }
        return NULL;
    }
    if (place->set != NULL)
        return cib_pair_in(hf_xml_child_by_id(place->owner, place->kind, place->set), place->name);
    pair = cib_own_pair(place->owner, place->kind, place->name);
    HF_XML_EACH (set, place->owner, place->kind)
        if (pair == NULL)
            pair = cib_pair_in(set, place->name);
    return pair;
}

/* A new pair should not depend on a rule or change a set of another owner. */
const char *cib_pair_target_set(const struct cib_pair_place *place)
{
    if (place->set != NULL)
        return place->set;
    HF_XML_EACH (set, place->owner, place->kind)
        if (hf_xml_child(set, "rule") == NULL && hf_xml_get(set, "id") != NULL)
            return hf_xml_get(set, "id");
    return place->new_set;
}

/* Creates a pair, and its set if necessary. */
static void put_create(struct hf_buf *buf, const struct cib_pair_place *place, const char *value)
{
    const char *set_id = cib_pair_target_set(place);
    const xmlNode *set = hf_xml_child_by_id(place->owner, place->kind, set_id);

    hf_buf_puts(buf, "<create");
    put(buf, "into", set != NULL ? set_id : place->owner_id);
    hf_buf_puts(buf, ">");
    if (set == NULL) {
        hf_buf_printf(buf, "<%s", place->kind);
        put(buf, "id", set_id);
        hf_buf_puts(buf, ">");
    }
    if (place->id != NULL)
        put_pair(buf, place->id, place->name, value);
    else
        cib_pair_print(buf, set_id, place->name, value);
    if (set == NULL)
        hf_buf_printf(buf, "</%s>", place->kind);
    hf_buf_puts(buf, "</create>");
}

char *cib_pair_change(const struct cib_pair_place *place, const char *value, const char *origin)
{
    struct hf_buf buf = {0};
    const xmlNode *found = cib_pair_find(place);

    if (found == NULL && value == NULL)
        return NULL;
    hf_buf_puts(&buf, "<change");
    put(&buf, "origin", origin);
    hf_buf_puts(&buf, ">");
    if (found == NULL) {
        put_create(&buf, place, value);
    } else if (value == NULL) {
        hf_buf_puts(&buf, "<delete");
        put(&buf, "id", hf_xml_get_or(found, "id", ""));
        hf_buf_puts(&buf, "/>");
    } else {
        hf_buf_puts(&buf, "<set");
        put(&buf, "id", hf_xml_get_or(found, "id", ""));
        hf_buf_puts(&buf, "><attr name=\"value\"");
        put(&buf, "value", value);
        hf_buf_puts(&buf, "/></set>");
    }
    hf_buf_puts(&buf, "</change>");
    return hf_buf_take(&buf);
}
