/* ipvs_save.c - `holdfast ipvs save': the configured services as rules for `ipvsadm -R'.
 *
 * holdfast-checkd has the parser of statements, so it does the conversion.  No daemon has to be running. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "cli/balancers.h"
#include "cli/command.h"
#include "cli/program.h"
#include "lib/xml.h"

enum { LIMIT_MS = 60000, LIMIT_BYTES = 256 * 1024 * 1024 };

/* Appends each item of a parameter after the word, as the agent does.  Quotes protect separators. */
static void put_items(struct hf_buf *statement, const xmlNode *service, const char *parameter,
                      const char *word, const char *separators)
{
    bool begins = true, quoted = false;

    for (const char *at = balancer_parameter(service, parameter); *at != '\0'; at++) {
        bool blank = strchr(" \t\r\n", *at) != NULL;

        if (!quoted && strchr(separators, *at) != NULL)
            begins = true;
        else if (begins && !blank)
            hf_buf_printf(statement, " %s ", word);
        if (begins && (blank || strchr(separators, *at) != NULL))
            continue;
        begins = false;
        if (*at == '\\' && (at[1] == '"' || at[1] == '\\'))
            hf_buf_putc(statement, *at++);
        else if (*at == '"')
            quoted = !quoted;
        hf_buf_putc(statement, (char)(blank ? ' ' : *at));
    }
}

static void put_statement(struct hf_buf *statements, const xmlNode *service)
{
    static const struct {
        const char *parameter, *word, *separators;
    } parts[] = {{"service", "", ""},          {"scheduler", "", ""},
                 {"method", "", ""},           {"options", "", ""},
                 {"real_servers", "to", ","},  {"check", "check", ""},
                 {"drained", "drained", ", "}, {"maintenance", "maintenance", ", "}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        put_items(statements, service, parts[i].parameter, parts[i].word, parts[i].separators);
    hf_buf_putc(statements, '\n');
}

/* A stopped service is not in the kernel's table. */
static void put_statements(struct hf_buf *statements, const xmlNode *parent)
{
    HF_XML_EACH_ANY (element, parent) {
        const char *role = crm_attribute(element, "meta_attributes", "target-role");

        if (role != NULL && strcasecmp(role, "Stopped") == 0)
            continue;
        if (balancer_is(element))
            put_statement(statements, element);
        else
            put_statements(statements, element);
    }
}

static struct hf_error *convert(struct session *session, const char *statements)
{
    const char *path = getenv("HOLDFAST_CHECKD");
    char *argv[] = {(char *)"holdfast-checkd", (char *)"save", NULL};
    const struct hf_child_spec spec = {
        .path = path != NULL ? path : HF_SBINDIR "/holdfast-checkd", .argv = argv, .input = statements};
    struct program_result result;
    struct hf_error *error = program_run(&spec, LIMIT_MS, LIMIT_BYTES, &result);
    const char *said = hf_buf_text(&result.errors);

    if (error == NULL && result.code != 0)
        error = hf_error_new(HF_REFUSED, "%.*s", (int)strcspn(said, "\n"), said);
    for (size_t length; error == NULL && *(said += strspn(said, "\n")) != '\0'; said += length) {
        length = strcspn(said, "\n");
        fprintf(stderr, "holdfast: warning: %.*s\n", (int)length, said);
    }
    if (error == NULL && session->json)
        hf_write_string(session->writer, "rules", NULL, hf_buf_text(&result.output));
    else if (error == NULL)
        hf_write_raw(session->writer, hf_buf_text(&result.output));
    program_result_free(&result);
    return error;
}

struct hf_error *run_ipvs_save(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf statements = {0};
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    put_statements(&statements,
                   hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "resources"));
    return convert(session, hf_buf_text(&statements));
}
