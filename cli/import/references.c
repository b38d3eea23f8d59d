/* references.c - which constraints of a replay name a resource; see replay.h.
 *
 * The index only grows.  It holds ids, so a constraint that was deleted or replaced is noticed at the
 * look-up. */
#include <string.h>

#include "cli/import/replay.h"
#include "lib/xml.h"

static const char *const attributes[] = {"rsc", "with-rsc", "first", "then"};

static void note(struct replay *replay, const char *resource, const char *constraint)
{
    if (resource == NULL)
        return;

    struct replay_reference *reference = HF_ARENA_NEW(replay->import->arena, struct replay_reference);

    reference->constraint = hf_arena_strdup(replay->import->arena, constraint);
    reference->next = replay_references(replay, resource);
    xmlHashUpdateEntry(replay->references, (const xmlChar *)resource, reference, NULL);
}

void replay_note_references(struct replay *replay, const xmlNode *constraint)
{
    const char *id = hf_xml_get_or(constraint, "id", "");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(attributes); i++)
        note(replay, hf_xml_get(constraint, attributes[i]), id);
    HF_XML_EACH (set, constraint, "resource_set")
        HF_XML_EACH (member, set, "resource_ref")
            note(replay, hf_xml_get(member, "id"), id);
}

const struct replay_reference *replay_references(const struct replay *replay, const char *resource)
{
    return xmlHashLookup(replay->references, (const xmlChar *)resource);
}

static void replace(xmlNode *element, const char *attribute, const char *from, const char *to)
{
    if (strcmp(hf_xml_get_or(element, attribute, ""), from) == 0)
        hf_xml_set(element, attribute, to);
}

void replay_move_constraints(struct replay *replay, const char *from, const char *to)
{
    for (const struct replay_reference *each = replay_references(replay, from); each != NULL;
         each = each->next) {
        xmlNode *constraint = crm_edit_find(&replay->edit, each->constraint);

        for (size_t i = 0; constraint != NULL && i < HF_ARRAY_LENGTH(attributes); i++)
            replace(constraint, attributes[i], from, to);
        HF_XML_EACH (set, constraint, "resource_set")
            HF_XML_EACH (member, set, "resource_ref")
                replace(member, "id", from, to);
        note(replay, to, each->constraint);
    }
    xmlHashRemoveEntry(replay->references, (const xmlChar *)from, NULL);
}
