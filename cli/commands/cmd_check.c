/* cmd_check.c - `holdfast check': lists readiness problems and their remedies, the most serious first. */
#include <string.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/check/judge.h"
#include "cli/shell/command.h"
#include "lib/xml.h"

enum { ASK_MS = 30000 };

/* --- collecting facts --- */

struct machines {
    struct check_machine *list;
    size_t count;
    xmlDoc *answers; /* owns the strings in list */
    char host[256], *here;
    bool all_heard;
};

static void machines_clear(struct machines *machines)
{
    free(machines->list);
    free(machines->here);
    hf_xml_doc_freep(&machines->answers);
}

/* Queries all nodes through the daemon. Returns false if that is not possible. */
static bool ask_nodes(struct session *session, struct machines *machines)
{
    struct hf_error *error = session_call(session, "<ask what=\"check\"/>", ASK_MS, &machines->answers);
    const xmlNode *reply = error == NULL ? xmlDocGetRootElement(machines->answers) : NULL;

    hf_error_free(error);
    machines->all_heard = true;
    HF_XML_EACH (node, reply, "node") {
        const xmlNode *answer = hf_xml_child(node, "answer");
        bool member = false;

        hf_parse_bool(hf_xml_get(node, "member"), &member);
        machines->all_heard = machines->all_heard && member;
        machines->list = hf_realloc(machines->list, machines->count + 1, sizeof(*machines->list));
        machines->list[machines->count++] = (struct check_machine){
            .name = hf_xml_get_or(node, "name", "?"),
            .away = !member,
            .facts =
                answer != NULL && answer->children != NULL ? (const char *)answer->children->content : NULL};
    }
    return machines->count > 0;
}

static void ask_here(const xmlDoc *cib, struct machines *machines)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf facts = {0};

    gethostname(machines->host, sizeof(machines->host) - 1);
    check_facts(cib, &facts, NULL);
    machines->here = hf_buf_take(&facts);
    machines->list = hf_calloc(1, sizeof(*machines->list));
    machines->list[0] = (struct check_machine){.name = machines->host, .facts = machines->here};
    machines->count = 1;
    machines->all_heard = false;
}

/* --- output --- */

static void write_finding(struct hf_writer *writer, const struct check_finding *finding, bool several)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "check", NULL, finding->id);
    hf_write_bool(writer, "serious", NULL, finding->serious);
    hf_write_string(writer, "nodes", NULL, finding->nodes);
    hf_write_string(writer, "text", NULL, finding->text);
    hf_write_string(writer, "remedy", NULL, finding->remedy != NULL ? finding->remedy : "");
    hf_write_end(writer);
    hf_write_line(writer, "  * %s%s%s", finding->nodes, *finding->nodes != '\0' ? ": " : "", finding->text);
    if (finding->remedy != NULL)
        hf_write_line(writer, "      change it%s%s: %s", several && *finding->nodes != '\0' ? ", on " : "",
                      several ? finding->nodes : "", finding->remedy);
}

static void write_findings(struct hf_writer *writer, const struct check_findings *findings, bool several)
{
    hf_write_list(writer, "findings");
    for (int serious = 1; serious >= 0; serious--) {
        bool headed = false;

        for (size_t i = 0; i < findings->count; i++) {
            if (findings->list[i].serious != (serious == 1))
                continue;
            if (!headed)
                hf_write_line(writer, serious == 1 ? "Not ready, the most harmful first:" : "Worth knowing:");
            headed = true;
            write_finding(writer, &findings->list[i], several);
        }
    }
    hf_write_end(writer);
}

static void write_unread(struct hf_writer *writer, const char *what, const char *node, bool *headed)
{
    if (!*headed)
        hf_write_line(writer, "Not known:");
    *headed = true;
    hf_write_string(writer, NULL, NULL, what);
    hf_write_line(writer, "  * %s%s%s", node, *node != '\0' ? ": " : "", what);
}

static void write_unknown(struct hf_writer *writer, const struct machines *machines, const xmlDoc *cib)
{
    bool headed = false;

    hf_write_list(writer, "unknown");
    if (cib == NULL)
        write_unread(writer,
                     "the other nodes, and what the cluster is to run: holdfastd does not answer here", "",
                     &headed);
    for (size_t i = 0; i < machines->count; i++) {
        const char *at = machines->list[i].facts;

        if (at == NULL && !machines->list[i].away)
            write_unread(
                writer,
                "it does not answer, or its holdfastd is older than this command: run 'holdfast check' there",
                machines->list[i].name, &headed);
        for (; at != NULL && *at != '\0'; at += strcspn(at, "\n"), at += *at == '\n')
            if (strncmp(at, "unread\t", 7) == 0) {
                HF_CLEANUP(hf_freep) char *what = hf_strndup(at + 7, strcspn(at + 7, "\n"));

                write_unread(writer, what, machines->list[i].name, &headed);
            }
    }
    hf_write_end(writer);
}

struct hf_error *run_check(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(machines_clear) struct machines machines = {0};
    HF_CLEANUP(check_findings_clear) struct check_findings findings = {0};
    struct check_input input;
    bool ready;

    hf_error_free(session_cib(session, &cib));
    if (cib == NULL || !ask_nodes(session, &machines))
        ask_here(cib, &machines);
    input = (struct check_input){
        .machines = machines.list, .count = machines.count, .cib = cib, .all_heard = machines.all_heard};
    findings = check_judge(&input);
    ready = check_is_ready(&findings);
    hf_write_bool(session->writer, "ready", NULL, ready);
    write_findings(session->writer, &findings, machines.count > 1);
    write_unknown(session->writer, &machines, cib);
    if (ready)
        hf_write_line(session->writer, "Ready%s.",
                      machines.count > 1 ? "" : ", as far as this machine knows");
    session->verdict = !ready;
    return NULL;
}
