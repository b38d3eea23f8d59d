/* id_set.c - see id_set.h. */
#include "daemon/node/base/id_set.h"

#include <string.h>

#include "daemon/sched/history.h"
#include "lib/buf.h"

const char *id_set_text(const struct id_set *set)
{
    return set->text == NULL ? "" : set->text;
}

bool id_set_assign(struct id_set *set, const char *text)
{
    HF_CLEANUP(hf_freep) char *words = NULL;
    char *rest;

    if (strcmp(id_set_text(set), text == NULL ? "" : text) == 0)
        return false;
    id_set_clear(set);
    if (text == NULL)
        return true;
    *set = (struct id_set){
        .text = hf_strdup(text), .ids = xmlHashCreate(0), .has_all = strcmp(text, HISTORY_PARKED_ALL) == 0};
    words = hf_strdup(text);
    rest = words;
    for (const char *id; (id = strsep(&rest, " ")) != NULL;)
        if (*id != '\0')
            xmlHashAddEntry(set->ids, BAD_CAST id, set->text);
    return true;
}

bool id_set_has(const struct id_set *set, const char *resource)
{
    const char *instance = strchr(resource, ':');
    HF_CLEANUP(hf_freep) char *id = NULL;

    if (set->has_all || set->ids == NULL)
        return set->has_all;
    if (instance != NULL)
        id = hf_strndup(resource, (size_t)(instance - resource));
    return xmlHashLookup(set->ids, BAD_CAST(id != NULL ? id : resource)) != NULL;
}

bool id_set_includes(const struct id_set *set, const struct id_set *other)
{
    HF_CLEANUP(hf_freep) char *words = hf_strdup(id_set_text(other));
    char *rest = words;

    for (const char *id; (id = strsep(&rest, " ")) != NULL;)
        if (*id != '\0' && !id_set_has(set, id))
            return false;
    return true;
}

void id_set_add_all(struct id_set *set, const struct id_set *other)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *words = hf_strdup(id_set_text(other));
    char *rest = words;

    hf_buf_puts(&text, id_set_text(set));
    for (const char *id; (id = strsep(&rest, " ")) != NULL;)
        if (*id != '\0' && !id_set_has(set, id))
            hf_buf_printf(&text, "%s%s", text.length > 0 ? " " : "", id);
    id_set_assign(set, other->has_all ? HISTORY_PARKED_ALL : hf_buf_text(&text));
}

void id_set_intersect(struct id_set *set, const struct id_set *other)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *words = hf_strdup(id_set_text(set->has_all ? other : set));
    char *rest = words;

    for (const char *id; (id = strsep(&rest, " ")) != NULL;)
        if (*id != '\0' && id_set_has(other, id))
            hf_buf_printf(&text, "%s%s", text.length > 0 ? " " : "", id);
    id_set_assign(set, hf_buf_text(&text));
}

void id_set_clear(struct id_set *set)
{
    xmlHashFree(set->ids, NULL);
    free(set->text);
    *set = (struct id_set){0};
}
