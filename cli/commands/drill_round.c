/* drill_round.c - see drill_round.h. */
#include "cli/commands/drill_round.h"

#include "lib/error_hint.h"
#include "lib/fields.h"
#include "lib/xml.h"
#include "proto/drill.h"

static void drill_round_read_figures(char *line, struct drill_round *round)
{
    round->measured = hf_parse_int64(hf_field_next(&line), &round->outage_us) &&
                      hf_parse_int64(hf_field_next(&line), &round->overlap_us) &&
                      hf_parse_int64(hf_field_next(&line), &round->resolution_us);
    round->observer_took_over = strcmp(hf_field_next(&line), round->observer) == 0;
}

static struct hf_error *drill_round_read_answer(const xmlDoc *reply, const char *name,
                                                struct drill_round *round)
{
    HF_CLEANUP(hf_freep) char *text = NULL, *reason = NULL;
    char *rest;

    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const xmlNode *answer = hf_xml_child(node, "answer");

        if (text == NULL && strcmp(hf_xml_get_or(node, "name", ""), name) == 0 && answer != NULL &&
            answer->children != NULL)
            text = hf_strdup((const char *)answer->children->content);
    }
    rest = text;
    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *keyword = hf_field_next(&line);

        if (strcmp(keyword, DRILL_DONE) == 0)
            return NULL;
        if (strcmp(keyword, DRILL_MEASURED) == 0)
            drill_round_read_figures(line, round);
        if (strcmp(keyword, DRILL_FAILED) == 0) {
            reason = hf_hint_on_own_line(hf_field_next(&line));
            return hf_error_new(HF_REFUSED, "%s: %s", name, reason);
        }
    }
    return hf_error_new(HF_REFUSED,
                        "%s does not answer\nhint: a drill needs Holdfast 0.3.0 or later on all nodes", name);
}

struct hf_error *drill_round_run(struct session *session, const char *step, struct drill_round *round)
{
    HF_CLEANUP(hf_freep)
    char *question = hf_asprintf(DRILL_QUESTION " %s %s %s %s%s", step, round->vip, round->owner,
                                 round->observer, round->pings ? " " DRILL_BY_PING : "");
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error;

    hf_buf_puts(&request, "<ask what=\"");
    hf_buf_xml(&request, question);
    hf_buf_puts(&request, "\"/>");
    error = session_call(session, request.data, SESSION_CALL_MS, &reply);
    if (error == NULL)
        error = drill_round_read_answer(reply, round->owner, round);
    if (error == NULL)
        error = drill_round_read_answer(reply, round->observer, round);
    if (error == NULL && !round->measured && strcmp(step, DRILL_CHECK) != 0)
        error = hf_error_new(HF_FAILED, "%s sent no measurement", round->observer);
    return error;
}
