/* moves.c - see moves.h. */
#include "cli/config/moves.h"

#include <string.h>
#include <time.h>

#include "cli/config/until.h"
#include "daemon/sched/history.h"
#include "lib/alloc.h"
#include "lib/xml.h"

bool move_is_one(const xmlNode *constraint, const char *resource)
{
    static const char *const prefixes[] = {"cli-prefer-", "cli-ban-", "cli-standby-"};
    const char *id = hf_xml_get_or(constraint, "id", "");

    if (!hf_xml_is(constraint, "rsc_location") ||
        (resource != NULL && strcmp(hf_xml_get_or(constraint, "rsc", ""), resource) != 0))
        return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(prefixes); i++)
        if (strncmp(id, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    return false;
}

/* A move with a lifetime stores its node and end time in a rule. */
static void read_rule(const xmlNode *rule, const char **node, const char **until)
{
    HF_XML_EACH (expression, rule, "expression")
        if (strcmp(hf_xml_get_or(expression, "attribute", ""), "#uname") == 0)
            *node = hf_xml_get(expression, "value");
    HF_XML_EACH (date, rule, "date_expression")
        *until = hf_xml_get(date, "end");
}

bool move_is_last_choice(const xmlNode *constraint)
{
    const xmlNode *rule = hf_xml_child(constraint, "rule");

    return strcmp(hf_xml_get_or(constraint, "score", hf_xml_get_or(rule, "score", "")), MOVE_LAST_CHOICE) ==
           0;
}

char *move_words(const xmlNode *constraint)
{
    const xmlNode *rule = hf_xml_child(constraint, "rule");
    const char *node = hf_xml_get(constraint, "node"), *until = NULL;
    const char *score = hf_xml_get_or(constraint, "score", hf_xml_get_or(rule, "score", ""));
    const char *role = hf_xml_get_or(constraint, "role", hf_xml_get_or(rule, "role", ""));

    read_rule(rule, &node, &until);
    return hf_asprintf("%s %sbe %son %s%s%s", move_is_last_choice(constraint) ? "should" : "must",
                       score[0] == '-' ? "not " : "",
                       strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0 ? "promoted " : "",
                       node != NULL ? node : "?", until != NULL ? " until " : " until cleared",
                       until != NULL ? until : "");
}

/* Returns the constraint's end time, or NULL. */
static const char *end_of(const xmlNode *constraint)
{
    const char *node = NULL, *until = NULL;

    read_rule(hf_xml_child(constraint, "rule"), &node, &until);
    return until;
}

/* Returns the node where a primitive runs in spite of its move, or NULL. */
static const char *other_host(const xmlDoc *cib, const xmlNode *constraint)
{
    const char *resource = hf_xml_get_or(constraint, "rsc", ""), *wanted = hf_xml_get(constraint, "node");

    if (wanted == NULL || hf_xml_get_or(constraint, "score", "")[0] == '-')
        return NULL;
    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "status"), "node_state")
        if (strcmp(hf_xml_get_or(state, "uname", ""), wanted) != 0 &&
            strcmp(hf_xml_get_or(state, "crmd", ""), "online") == 0 &&
            history_shown_state(history_last(history_resource(state, resource))) == OPERATION_RUNNING)
            return hf_xml_get(state, "uname");
    return NULL;
}

void moves_write(struct hf_writer *writer, const xmlDoc *cib)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");
    bool any = false;

    hf_write_list(writer, "moves");
    HF_XML_EACH (constraint, hf_xml_child(configuration, "constraints"), "rsc_location") {
        HF_CLEANUP(hf_freep) char *words = NULL;
        const char *id = hf_xml_get_or(constraint, "id", ""),
                   *resource = hf_xml_get_or(constraint, "rsc", ""), *by = until_noted(cib, id);
        const char *host;
        bool over = until_is_over(end_of(constraint), time(NULL));

        if (!move_is_one(constraint, NULL))
            continue;
        if (!any && !over)
            hf_write_line(writer, "\nLeft by Moves and Bans:");
        any = any || !over;
        words = move_words(constraint);
        hf_write_object(writer, NULL);
        hf_write_string(writer, "constraint", NULL, id);
        hf_write_string(writer, "resource", NULL, resource);
        hf_write_string(writer, "says", NULL, words);
        if (by != NULL)
            hf_write_string(writer, "by", NULL, by);
        if (over)
            hf_write_bool(writer, "over", NULL, true);
        hf_write_end(writer);
        host = other_host(cib, constraint);
        if (!over)
            hf_write_line(writer, "  * %s %s (%s)%s%s%s%s; to undo: holdfast resource clear %s", resource,
                          words, id, by != NULL ? ", by " : "", by != NULL ? by : "",
                          host != NULL ? ", but runs on " : "", host != NULL ? host : "", resource);
    }
    hf_write_end(writer);
}
