/* answers.c - see answers.h. */
#include "cli/check/answers.h"

#include <stdlib.h>

#include "lib/xml.h"

enum { ASK_MS = 30000 };

struct check_answers check_answers_ask(struct session *session, bool proxies_only)
{
    return check_answers_request(session,
                                 proxies_only ? "<ask what=\"check proxies\"/>" : "<ask what=\"check\"/>");
}

struct check_answers check_answers_request(struct session *session, const char *request)
{
    struct check_answers answers = {0};

    hf_error_free(session_call(session, request, ASK_MS, &answers.reply));
    HF_XML_EACH (node, xmlDocGetRootElement(answers.reply), "node") {
        const xmlNode *answer = hf_xml_child(node, "answer");
        bool member = false;

        hf_parse_bool(hf_xml_get(node, "member"), &member);
        if (!member && answer == NULL)
            continue;
        answers.list = hf_realloc(answers.list, answers.count + 1, sizeof(*answers.list));
        answers.list[answers.count++] = (struct status_fresh_facts){
            .node = hf_xml_get_or(node, "name", "?"),
            .text =
                answer != NULL && answer->children != NULL ? (const char *)answer->children->content : NULL};
    }
    return answers;
}

void check_answers_clear(struct check_answers *answers)
{
    free(answers->list);
    xmlFreeDoc(answers->reply);
    *answers = (struct check_answers){0};
}
