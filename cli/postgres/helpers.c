/* helpers.c - see helpers.h. */
#include "cli/postgres/helpers.h"

#include <string.h>

#include "lib/error_hint.h"
#include "lib/hex.h"
#include "lib/process/program.h"
#include "lib/xml.h"

enum { LOCAL_MS = 30 * 60 * 1000, ANSWER_LIMIT = 1 << 20 };

bool helpers_say(const char *answer, const char *key, const char *value)
{
    HF_CLEANUP(hf_freep) char *found = database_answer_get(answer, key);

    return found != NULL && value != NULL && strcmp(found, value) == 0;
}

static char *helpers_question(const char *question, const char *text)
{
    HF_CLEANUP(hf_freep) char *encoded = text != NULL ? hex_write(text, strlen(text)) : NULL;

    return encoded != NULL ? hf_asprintf("%s %s", question, encoded) : hf_strdup(question);
}

static struct hf_error *helpers_take(const char *text, char **answer)
{
    HF_CLEANUP(hf_freep) char *failure = database_answer_get(text, "error");
    HF_CLEANUP(hf_freep) char *lines = failure != NULL ? hf_hint_on_own_line(failure) : NULL;

    if (lines != NULL)
        return hf_error_new(HF_REFUSED, "%s", lines);
    if (!helpers_say(text, "done", "true"))
        return hf_error_new(
            HF_TIMED_OUT,
            "no answer\nhint: check that the node is online, and runs this version of Holdfast");
    if (answer != NULL)
        *answer = hf_strdup(text);
    return NULL;
}

struct hf_error *helpers_ask(struct session *session, const char *node, const char *id, const char *question,
                             const char *text, char **answer)
{
    HF_CLEANUP(hf_freep)
    char *whole = helpers_question(question, text), *request = database_request(true, node, id, whole);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, request, SESSION_CALL_MS, &reply);
    const xmlNode *found = NULL;

    if (error != NULL)
        return error;
    HF_XML_EACH (element, xmlDocGetRootElement(reply), "node")
        if (strcmp(hf_xml_get_or(element, "name", ""), node) == 0)
            found = hf_xml_child(element, "answer");
    return hf_error_wrap(
        helpers_take(found != NULL && found->children != NULL ? (const char *)found->children->content : NULL,
                     answer),
        "%s", node);
}

struct hf_error *helpers_ask_local(const char *id, const char *question, const char *text, char **answer)
{
    HF_CLEANUP(hf_freep)
    char *whole = helpers_question(question, text), *input = hf_asprintf("* %s %s", id, whole);
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    char *argv[] = {(char *)DATABASE_HELPER, (char *)"change", NULL};
    struct hf_error *error =
        program_run(&(struct hf_child_spec){.path = argv[0], .argv = argv, .input = input}, LOCAL_MS,
                    ANSWER_LIMIT, &result);

    return error != NULL ? error : helpers_take(hf_buf_text(&result.output), answer);
}
