/* verify.c - crm_verify: validates a CIB and reports the scheduler's warnings. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/tools/tools.h"
#include "daemon/cib/document.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"
#include "lib/xml.h"

static struct hf_error *tell_warnings(const struct cib_document *document)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = xmlNewDoc((const xmlChar *)"1.0");
    const struct sched_input input = {.now = (int64_t)time(NULL)};
    struct sched_output *output;
    struct hf_error *error;
    const char *const *warning;
    int count;

    xmlDocSetRootElement(cib, xmlDocCopyNode((xmlNode *)cib_document_root(document), cib, 1));
    error = sched_run(cib, &input, &output);
    if (error != NULL)
        return error;
    warning = sched_warnings(output, &count);
    for (int i = 0; i < count; i++)
        hf_print_message("warning: %s\n", warning[i]);
    sched_output_free(output);
    return NULL;
}

static int verify(struct tool *tool, xmlDoc *cib, const char *source, bool verbose)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(xmlDocGetRootElement(cib), true);
    HF_CLEANUP(cib_document_freep) struct cib_document *document = NULL;
    struct hf_error *error =
        cib_document_read(session_schema(&tool->session), text, strlen(text), source, true, NULL, &document);

    if (error == NULL && verbose)
        error = tell_warnings(document);
    if (error == NULL)
        return TOOL_OK;
    if (verbose)
        hf_print_message("error: %s\n", hf_error_text(error));
    hf_error_free(error);
    fprintf(stderr, "Errors found during check: config not valid\n");
    if (!verbose)
        fprintf(stderr, "-V may provide more detail\n");
    return TOOL_CONFIG;
}

int tool_verify(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"live-check", no_argument, NULL, 'L'},
        {"xml-file", required_argument, NULL, 'x'},
        {"xml-text", required_argument, NULL, 'X'},
        {"xml-pipe", no_argument, NULL, 'p'},
        {"verbose", no_argument, NULL, 'V'},
        {"quiet", no_argument, NULL, 'q'},
        {NULL, 0, NULL, 0},
    };
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    const char *file = NULL, *text = NULL;
    bool live = false, verbose = false;
    struct hf_error *error;
    int option;

    while ((option = getopt_long(argc, argv, "Lx:X:pVq", known, NULL)) != -1) {
        if (option == '?')
            return TOOL_USAGE;
        live = live || option == 'L';
        verbose = verbose || option == 'V';
        if (option == 'x')
            file = optarg;
        else if (option == 'p')
            file = "-";
        else if (option == 'X')
            text = optarg;
    }
    if (!live && file == NULL && text == NULL)
        return tool_fail(tool, TOOL_USAGE,
                         "No configuration source specified. Use --help for usage information.");
    error = live ? session_fresh(&tool->session, &cib) : tool_read_xml(text, file, &cib);
    return error != NULL ? tool_end(tool, error)
                         : verify(tool, cib,
                                  live           ? "the cluster's CIB"
                                  : file != NULL ? file
                                                 : "--xml-text",
                                  verbose);
}
