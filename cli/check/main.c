/* main.c - holdfast-facts, which prints this machine's answer to a query of all nodes. Its argument is the
 * query: `check' (the default), `chronicle', `report' or `settings'. With `observe-machine' and
 * `observe-proxies', it prints the facts that holdfastd publishes. proxy_orders.h has two more queries. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/check/proxy_orders.h"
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

/* holdfastd passes the rest of the question on standard input. */
static bool input_is(const char *expected)
{
    char word[64];

    return fgets(word, (int)strlen(expected) + 1, stdin) != NULL && strcmp(word, expected) == 0;
}

/* Returns the exit status. Facts for the CIB are useless without the configuration. */
static int print_facts(struct session *session, bool published, bool machine, bool proxies)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;

    hf_error_free(session_configuration(session, &cib));
    if (published && cib == NULL)
        return HF_FAILED;

    HF_CLEANUP(survey_clear) struct survey survey = survey_begin(cib, published);

    if (machine) {
        survey_machine(&survey, print);
        survey_own_certificates(&survey);
    }
    if (proxies)
        survey_proxies(&survey);
    print(&survey.facts);
    return 0;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *what = argc > 1 ? argv[1] : "check";
    struct session session;
    int status = 0;

    hf_xml_init();
    session_init(&session);
    if (strcmp(what, "chronicle") == 0)
        machine_event_log(&text);
    else if (strcmp(what, "settings") == 0)
        machine_settings(&text, input_is(NODE_FILES_ENCODED));
    else if (strcmp(what, "report") == 0)
        machine_report(&session, &text);
    else if (strcmp(what, "reload-proxy") == 0)
        proxy_order_reload(&session, &text);
    else if (strcmp(what, "write-proxy-file") == 0)
        proxy_order_file(&session, &text);
    else if (strcmp(what, "observe-machine") == 0)
        status = print_facts(&session, true, true, false);
    else if (strcmp(what, "observe-proxies") == 0)
        status = print_facts(&session, true, false, true);
    else
        status =
            print_facts(&session, false, argc == 1 || isatty(STDIN_FILENO) || !input_is("proxies"), true);
    fputs(hf_buf_text(&text), stdout);
    session_free(&session);
    return status;
}
