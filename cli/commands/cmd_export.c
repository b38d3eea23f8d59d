/* cmd_export.c - `holdfast export': the configuration as a CIB for Pacemaker. */
#include <stdio.h>
#include <string.h>

#include "cli/shell/command.h"
#include "cli/config/export.h"
#include "cli/session/result.h"
#include "lib/print.h"
#include "lib/xml.h"

/* Notes go to standard error, because the CIB may be redirected to a file. */
static void tell(void *context, const char *id, const char *text)
{
    struct session *session = context;
    HF_CLEANUP(hf_freep) char *line = hf_asprintf("%s: %s", id, text);

    hf_write_string(session->writer, NULL, NULL, line);
    if (!session->json)
        hf_print_message("%s\n", line);
}

struct hf_error *run_export(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *tree = NULL, *text = NULL;
    const struct export_listener listener = {.tell = tell, .context = session};
    const char *file = NULL;
    struct hf_error *error;
    bool plain = false;

    hf_writer_show_secrets(session->writer);
    for (int i = 1; i < argc; i++)
        if (strcmp(argv[i], "--plain") == 0)
            plain = true;
        else
            file = argv[i];
    error = session_cib(session, &cib);
    if (error != NULL)
        return error;
    hf_write_list(session->writer, "notes");
    export_cib(xmlDocGetRootElement(cib), plain, &listener);
    hf_write_end(session->writer);
    tree = hf_xml_text(xmlDocGetRootElement(cib), true);
    text = hf_asprintf("%s\n", tree);
    if (file != NULL)
        return result_save(session, "a CIB for Pacemaker", file, text);
    hf_write_string(session->writer, "cib", NULL, text);
    if (!session->json)
        hf_write_raw(session->writer, text);
    return NULL;
}
