/* tools.h - Pacemaker's commands that change, compare and verify whole CIBs, built on a session.
 *
 * One program provides cibadmin (except queries), crm_diff, crm_shadow, crm_verify and the agent queries of
 * crm_resource. The commands that agents call are in cli/pacemaker/. Each tool uses Pacemaker's output
 * format and exit codes, and rejects unsupported options by name. */
#ifndef HF_CLI_PACEMAKER_TOOLS_TOOLS_H
#define HF_CLI_PACEMAKER_TOOLS_TOOLS_H

#include "cli/pacemaker/api.h"
#include "cli/session/session.h"

#define TOOL_VERSION "2.1.5 (Holdfast " HF_VERSION ")"

struct tool {
    const char *name, *shadow; /* shadow: what CIB_shadow named, or NULL */
    struct session session;
};

/* Prints "name: message" to standard error and returns code. */
int tool_fail(const struct tool *tool, int code, const char *format, ...) HF_PRINTF(3, 4);
/* Prints and frees the error, and returns the exit code for its kind. Returns COMPAT_OK for NULL. */
int tool_end(const struct tool *tool, struct hf_error *error);
/* Like tool_end(), but every error gives this code. */
int tool_end_with(const struct tool *tool, int code, struct hf_error *error);
/* These print a standard message and return its exit code. */
int tool_bad_option(const struct tool *tool);
int tool_refuse_old(const struct tool *tool);

/* Reads the CIB of the cluster or of CIB_file. Returns COMPAT_OK, or the code to exit with. */
int tool_read_cib(struct tool *tool, xmlDoc **cib);
void tool_print_xml(const xmlDoc *document);

/* Parses the XML from --xml-text, --xml-file or standard input ("-"). */
struct hf_error *tool_read_xml(const char *text, const char *file, xmlDoc **document) HF_MUST_CHECK;

int tool_cibadmin(struct tool *tool, int argc, char **argv);
int tool_diff(struct tool *tool, int argc, char **argv);
int tool_shadow(struct tool *tool, int argc, char **argv);
int tool_verify(struct tool *tool, int argc, char **argv);
int tool_agents(struct tool *tool, int argc, char **argv);
int tool_daemon(struct tool *tool, int argc, char **argv);

/* Both return a <resource-agent>, which the caller frees. The first has no parameters. The second describes
 * the options of the kind "cluster", "primitive" or "fencing", and is NULL for any other kind. */
xmlNode *tool_new_metadata(const char *name, const char *description);
xmlNode *tool_describe_options(const char *kind);

#endif
