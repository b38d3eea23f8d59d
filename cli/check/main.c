/* main.c - holdfast-facts, which prints this machine's answer to a query of all nodes. Its argument is the
 * query: `check' (the default), `chronicle', `report' or `settings'. */
#include <stdio.h>
#include <string.h>

#include "cli/check/facts.h"
#include "cli/history/machine.h"
#include "cli/backup/node_files.h"
#include "cli/session/session.h"
#include "lib/xml.h"

/* Flushes each batch, because the requester may time out before the rest is ready. */
static void print(struct hf_buf *facts)
{
    fputs(hf_buf_text(facts), stdout);
    fflush(stdout);
    hf_buf_reset(facts);
}

static void facts_of(struct session *session, struct hf_buf *facts)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;

    hf_error_free(session_cib(session, &cib));
    check_facts(cib, facts, print);
}

/* holdfastd passes the rest of the question on standard input. */
static bool wants_encoded(void)
{
    char word[sizeof(NODE_FILES_ENCODED)];

    return fgets(word, sizeof(word), stdin) != NULL && strcmp(word, NODE_FILES_ENCODED) == 0;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *what = argc > 1 ? argv[1] : "check";
    struct session session;

    hf_xml_init();
    session_init(&session);
    if (strcmp(what, "chronicle") == 0)
        machine_event_log(&text);
    else if (strcmp(what, "settings") == 0)
        machine_settings(&text, wants_encoded());
    else if (strcmp(what, "report") == 0)
        machine_report(&session, &text);
    else
        facts_of(&session, &text);
    fputs(hf_buf_text(&text), stdout);
    session_free(&session);
    return 0;
}
