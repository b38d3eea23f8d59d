/* common.c - input, output and errors that the tools for whole CIBs share; see tools.h. */
#include "cli/pacemaker/api.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"

int tool_end_with(const struct tool *tool, int code, struct hf_error *error)
{
    return tool_end(tool, error) == COMPAT_OK ? COMPAT_OK : code;
}

int tool_bad_option(const struct tool *tool)
{
    return tool_fail(tool, COMPAT_USAGE, "invalid or unsupported option\nhint: see '%s --help'", tool->name);
}

int tool_refuse_old(const struct tool *tool)
{
    return tool_fail(tool, COMPAT_OLD, "%s\nhint: query the CIB again and repeat your change",
                     api_exit_text(COMPAT_OLD));
}

int tool_read_cib(struct tool *tool, xmlDoc **cib)
{
    struct hf_error *error = session_fresh(&tool->session, cib);

    if (hf_error_kind(error) == HF_FAILED)
        return tool_end_with(tool, tool->session.file != NULL ? COMPAT_NO_SUCH : COMPAT_DISCONNECTED, error);
    return tool_end(tool, error);
}

void tool_print_xml(const xmlDoc *document)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(xmlDocGetRootElement(document), true);

    hf_print_data("%s\n", text);
}
