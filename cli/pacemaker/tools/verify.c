/* verify.c - crm_verify: validates a CIB and reports the scheduler's warnings. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/api.h"
#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/tools/tools.h"
#include "daemon/cib/document.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"

enum { OUTPUT_AS = 256 };

struct verification {
    const char *file, *text, *save, *format;
    bool live, quiet;
    xmlNode *result; /* NULL unless the output is XML */
    int problems;
};

static void tell(const struct verification *verification, const char *text)
{
    if (verification->result != NULL)
        api_result_error(verification->result, text);
    else if (!verification->quiet)
        hf_print_message("%s\n", text);
}

static void add_problem(struct verification *verification, const char *text)
{
    HF_CLEANUP(hf_freep) char *line = hf_asprintf("error: %s", text);

    verification->problems++;
    tell(verification, line);
}

static struct hf_error *ask_scheduler(struct verification *verification, const struct cib_document *document)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = hf_xml_copy_as_document(cib_document_root(document));
    xmlNode *root = xmlDocGetRootElement(cib);
    const struct sched_input input = {.now = (int64_t)time(NULL)};
    struct sched_output *output;
    struct hf_error *error;
    const char *const *warning;
    int count;

    /* The status can mention removed nodes, which does not make the configuration invalid. */
    hf_xml_remove(hf_xml_child(root, "status"));
    hf_xml_add(root, "status");
    error = sched_run(cib, &input, &output);
    if (error != NULL)
        return error;
    warning = sched_warnings(output, &count);
    for (int i = 0; i < count; i++)
        add_problem(verification, warning[i]);
    sched_output_free(output);
    return NULL;
}

static int verify(struct tool *tool, struct verification *verification, const xmlNode *cib)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(cib, true);
    HF_CLEANUP(cib_document_freep) struct cib_document *document = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    error = cib_document_read(session_schema(&tool->session), text, strlen(text),
                              verification->file != NULL ? verification->file : "CIB", true, NULL, &document);
    if (error == NULL)
        error = ask_scheduler(verification, document);
    if (error != NULL)
        add_problem(verification, hf_error_text(error));
    if (verification->problems == 0)
        return COMPAT_OK;
    tell(verification, "Errors found during check: config not valid");
    return COMPAT_CONFIG;
}

static int read_and_verify(struct tool *tool, struct verification *verification)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    int code;

    if (!verification->live && verification->file == NULL && verification->text == NULL)
        return tool_fail(
            tool, COMPAT_ERROR,
            "no configuration specified\nhint: use --live-check, --xml-file, --xml-pipe or --xml-text");
    code = verification->live ? tool_read_cib(tool, &cib)
                              : tool_end_with(tool, COMPAT_ERROR,
                                              tool_read_xml(verification->text, verification->file, &cib));
    if (code == COMPAT_OK && verification->save != NULL)
        code = tool_end(tool, cib_file_write(verification->save, xmlDocGetRootElement(cib)));
    return code != COMPAT_OK ? code : verify(tool, verification, xmlDocGetRootElement(cib));
}

static void take_option(struct verification *verification, int option)
{
    verification->live = verification->live || option == 'L';
    verification->quiet = verification->quiet || option == 'q';
    if (option == 'x')
        verification->file = optarg;
    else if (option == 'p')
        verification->file = "-";
    else if (option == 'X')
        verification->text = optarg;
    else if (option == 'S')
        verification->save = optarg;
    else if (option == OUTPUT_AS)
        verification->format = optarg;
}

int tool_verify(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"live-check", no_argument, NULL, 'L'},
        {"xml-file", required_argument, NULL, 'x'},
        {"xml-text", required_argument, NULL, 'X'},
        {"xml-pipe", no_argument, NULL, 'p'},
        {"save-xml", required_argument, NULL, 'S'},
        {"output-as", required_argument, NULL, OUTPUT_AS},
        {"verbose", no_argument, NULL, 'V'},
        {"quiet", no_argument, NULL, 'q'},
        {NULL, 0, NULL, 0},
    };
    HF_CLEANUP(hf_xml_node_freep) xmlNode *result = NULL;
    struct verification verification = {.format = "text"};
    int option, code;

    if (api_help(tool->name, argc, argv, known))
        return COMPAT_OK;
    while ((option = getopt_long(argc, argv, "Lx:X:pS:Vq", known, NULL)) != -1) {
        if (option == '?')
            return tool_bad_option(tool);
        take_option(&verification, option);
    }
    if (strcmp(verification.format, "xml") == 0)
        verification.result = result = api_result_new(tool->name, argc, argv);
    else if (strcmp(verification.format, "text") != 0)
        return tool_fail(tool, COMPAT_ERROR, "unsupported output format '%s'\nhint: use text or xml",
                         verification.format);
    code = read_and_verify(tool, &verification);
    if (result != NULL)
        api_result_print(result, code);
    return code;
}
