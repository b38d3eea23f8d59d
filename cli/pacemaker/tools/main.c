/* main.c - selects the tool by the name that the program was called with; see tools.h. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/acting_user.h"
#include "cli/pacemaker/shadow_path.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/secret.h"
#include "lib/xml.h"

int tool_fail(const struct tool *tool, int code, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_print_message("%s: %s\n", tool->name, text);
    return code;
}

int tool_end(const struct tool *tool, struct hf_error *error)
{
    static const int codes[] = {
        [HF_OK] = COMPAT_OK,          [HF_FAILED] = COMPAT_ERROR,        [HF_USAGE] = COMPAT_USAGE,
        [HF_REFUSED] = COMPAT_CONFIG, [HF_NO_QUORUM] = COMPAT_NO_QUORUM, [HF_TIMED_OUT] = COMPAT_TIMEOUT,
        [HF_CONFLICT] = COMPAT_ERROR,
    };
    int code = codes[hf_error_kind(error)];

    if (error != NULL)
        hf_print_message("%s: %s\n", tool->name, hf_error_text(error));
    hf_error_free(error);
    return code;
}

struct hf_error *tool_read_xml(const char *text, const char *file, xmlDoc **document)
{
    HF_CLEANUP(hf_freep) char *read = NULL;
    size_t length = 0;
    struct hf_error *error;

    *document = NULL;
    if (text != NULL)
        return hf_xml_parse(text, strlen(text), "--xml-text", document);
    if (file == NULL)
        return hf_error_new(HF_USAGE, "no XML was specified\nhint: use --xml-text, --xml-file or --xml-pipe");
    error = session_read_text(file, SESSION_FILE_LIMIT, &read, &length);
    return error != NULL
               ? error
               : hf_xml_parse(read, length, strcmp(file, "-") == 0 ? "standard input" : file, document);
}

static int run(struct tool *tool, int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*run)(struct tool *tool, int argc, char **argv);
    } commands[] = {{"cibadmin", tool_cibadmin},           {"crm_diff", tool_diff},
                    {"crm_shadow", tool_shadow},           {"crm_verify", tool_verify},
                    {"crm_resource", tool_agents},         {"pacemaker-based", tool_daemon},
                    {"pacemaker-controld", tool_daemon},   {"pacemaker-fenced", tool_daemon},
                    {"pacemaker-schedulerd", tool_daemon}, {"crm_attribute", tool_agents}};

    if (argc == 2 && (strcmp(argv[1], "--version") == 0 || strcmp(argv[1], "-$") == 0)) {
        puts("Pacemaker " TOOL_VERSION);
        return COMPAT_OK;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++)
        if (strcmp(commands[i].name, tool->name) == 0)
            return commands[i].run(tool, argc, argv);
    return tool_fail(tool, COMPAT_USAGE, "must be invoked as one of Pacemaker's commands, such as cibadmin");
}

int main(int argc, char **argv)
{
    char **words = hf_secret_take_words(argc, argv);
    const char *slash = strrchr(words[0], '/'), *shadow = getenv("CIB_shadow"), *file;
    struct tool tool = {.name = slash == NULL ? words[0] : slash + 1};
    HF_CLEANUP(hf_freep) char *named = shadow != NULL && *shadow != '\0' ? hf_strdup(shadow) : NULL;
    int code;

    hf_xml_init();
    if (!acting_user_permitted(tool.name)) {
        free(words);
        return COMPAT_DENIED;
    }
    session_init(&tool.session);
    shadow_use_named();
    tool.shadow = named;
    file = getenv("CIB_file");
    tool.session.file = file != NULL && *file != '\0' ? file : NULL;
    tool.session.home = tool.session.live = tool.session.file;
    tool.session.force = true; /* accept XML as given, as Pacemaker does */
    tool.session.origin = tool.name;
    tool.session.socket = getenv("HOLDFAST_CONTROL"); /* changes go to the daemon that answers the queries */
    tool.session.writer = hf_writer_new(HF_WRITER_TEXT);
    code = run(&tool, argc, words);
    session_free(&tool.session);
    free(words);
    return code;
}
