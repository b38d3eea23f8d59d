/* pairs.c - finds, creates, changes and removes nvpairs in the configuration; see compat.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"

static void put(struct hf_buf *buf, const char *name, const char *value)
{
    hf_buf_printf(buf, " %s=\"", name);
    hf_buf_xml(buf, value);
    hf_buf_putc(buf, '"');
}

const xmlNode *compat_find_pair(const struct compat_pair *pair)
{
    if (pair->parent == NULL)
        return NULL;
    HF_XML_EACH (set, pair->parent, pair->element) {
        if (pair->set != NULL && strcmp(hf_xml_get_or(set, "id", ""), pair->set) != 0)
            continue;
        HF_XML_EACH (candidate, set, "nvpair")
            if (strcmp(hf_xml_get_or(candidate, "name", ""), pair->name) == 0)
                return candidate;
    }
    return NULL;
}

/* Creates a pair, and its set if necessary. */
static void put_create(struct hf_buf *buf, const struct compat_pair *pair, const char *value)
{
    const xmlNode *set = pair->set != NULL ? hf_xml_child_by_id(pair->parent, pair->element, pair->set)
                                           : hf_xml_child(pair->parent, pair->element);
    const char *set_id = set != NULL         ? hf_xml_get_or(set, "id", "")
                         : pair->set != NULL ? pair->set
                                             : pair->new_set;
    HF_CLEANUP(hf_freep) char *pair_id = hf_asprintf("%s-%s", set_id, pair->name);

    hf_buf_puts(buf, "<create");
    put(buf, "into", set != NULL ? set_id : pair->owner);
    hf_buf_puts(buf, ">");
    if (set == NULL) {
        hf_buf_printf(buf, "<%s", pair->element);
        put(buf, "id", set_id);
        hf_buf_puts(buf, ">");
    }
    hf_buf_puts(buf, "<nvpair");
    put(buf, "id", pair_id);
    put(buf, "name", pair->name);
    put(buf, "value", value);
    hf_buf_puts(buf, "/>");
    if (set == NULL)
        hf_buf_printf(buf, "</%s>", pair->element);
    hf_buf_puts(buf, "</create>");
}

char *compat_pair_change(const struct compat *compat, const struct compat_pair *pair, const char *value)
{
    struct hf_buf buf = {0};
    const xmlNode *found = compat_find_pair(pair);

    if (found == NULL && value == NULL)
        return NULL;
    hf_buf_puts(&buf, "<change");
    put(&buf, "origin", compat->name);
    hf_buf_puts(&buf, ">");
    if (found == NULL) {
        put_create(&buf, pair, value);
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

struct hf_error *compat_change_pair(struct compat *compat, const struct compat_pair *pair, const char *value)
{
    HF_CLEANUP(hf_freep) char *change = compat_pair_change(compat, pair, value);

    return change == NULL ? NULL : compat_call(compat, change, NULL);
}

/* Parses "100", "-5" or "INFINITY".  Invalid text counts as 0. */
static int64_t score_of(const char *text)
{
    enum { MOST = 1000000 };
    int64_t number = 0;
    const char *unsigned_text = text == NULL ? "" : text + (text[0] == '-' || text[0] == '+');

    if (strcmp(unsigned_text, "INFINITY") == 0)
        return text[0] == '-' ? -MOST : MOST;
    if (text == NULL || !hf_parse_int64(text, &number))
        return 0;
    return number > MOST ? MOST : number < -MOST ? -MOST : number;
}

char *compat_expand(const char *value, const char *now)
{
    enum { MOST = 1000000 };
    static const char self[] = "value";
    const char *rest = value + strlen(self);
    int64_t sum;

    if (strncmp(value, self, strlen(self)) != 0 || (strcmp(rest, "++") != 0 && strncmp(rest, "+=", 2) != 0))
        return hf_strdup(value);
    sum = score_of(now) + (rest[1] == '+' ? 1 : score_of(rest + 2));
    if (sum >= MOST || sum <= -MOST)
        return hf_strdup(sum > 0 ? "INFINITY" : "-INFINITY");
    return hf_asprintf("%lld", (long long)sum);
}
