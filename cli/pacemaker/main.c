/* main.c - which of the commands it is called as, and what they share; see compat.h. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/pacemaker/acting_user.h"
#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/shadow_path.h"
#include "daemon/sched/inspect.h"
#include "lib/print.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "lib/utf8.h"

enum { CALL_MS = 30000 };

int compat_fail(const struct compat *compat, int code, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);

    HF_CLEANUP(hf_freep) char *message = hf_asprintf("%s: %s", compat->name, text);

    if (compat->result != NULL)
        api_result_error(compat->result, message);
    else
        hf_print_message("%s\n", message);
    return code;
}

int compat_output_as(struct compat *compat, const char *format, int argc, char **argv)
{
    if (strcmp(format, "xml") != 0 && strcmp(format, "text") != 0)
        return compat_fail(compat, COMPAT_ERROR, "unsupported output format '%s'\nhint: use text or xml", format);
    xmlFreeNode(compat->result);
    compat->result = strcmp(format, "xml") == 0 ? api_result_new(compat->name, argc, argv) : NULL;
    return COMPAT_OK;
}

int compat_output_to(const struct compat *compat, const char *path)
{
    int fd = strcmp(path, "-") == 0 ? dup(STDOUT_FILENO) : creat(path, 0666);

    if (fd < 0)
        return compat_fail(compat, COMPAT_ERROR, "cannot write %s: %s", path, strerror(errno));
    dup2(fd, STDOUT_FILENO);
    close(fd);
    return COMPAT_OK;
}

int compat_bad_option(const struct compat *compat)
{
    return compat_fail(compat, COMPAT_USAGE, "invalid or unsupported option\nhint: see '%s --help'", compat->name);
}

int compat_fail_error(const struct compat *compat, struct hf_error *error)
{
    static const int codes[] = {
        [HF_OK] = COMPAT_OK,           [HF_FAILED] = COMPAT_ERROR,        [HF_USAGE] = COMPAT_USAGE,
        [HF_REFUSED] = COMPAT_NO_SUCH, [HF_NO_QUORUM] = COMPAT_NO_QUORUM, [HF_TIMED_OUT] = COMPAT_TIMEOUT,
        [HF_CONFLICT] = COMPAT_ERROR,
    };
    const char *file = getenv("CIB_file");
    int code = codes[hf_error_kind(error)];

    if (file != NULL && *file != '\0')
        code = access(file, F_OK) == 0 ? code : COMPAT_NO_SUCH;
    else if (compat->control == NULL)
        code = COMPAT_DISCONNECTED;
    compat_fail(compat, code, "%s", hf_error_text(error));
    hf_error_free(error);
    return code;
}

struct hf_error *compat_call(struct compat *compat, const char *request, xmlDoc **reply)
{
    return compat_call_for(compat, request, 0, reply);
}

struct hf_error *compat_call_for(struct compat *compat, const char *request, int64_t ms, xmlDoc **reply)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *unwanted = NULL;
    const char *name = getenv("HOLDFAST_CONTROL"), *file = getenv("CIB_file");
    struct hf_error *error = NULL;

    if (file != NULL && *file != '\0' && strncmp(request, "<query", 6) != 0)
        return compat_change_file(compat, file, request);
    if (compat->control == NULL)
        error = hf_control_connect_to(name == NULL ? HF_CONTROL_NAME : name, &compat->control);
    if (error == NULL)
        error = hf_control_call(compat->control, request, (int)(ms + CALL_MS), reply == NULL ? &unwanted : reply);
    return error;
}

/* What CIB_file names is read in place of the cluster's, as agents do that look at a copy.  It may be a pipe. */
static struct hf_error *read_file(struct compat *compat, const char *path)
{
    enum { LIMIT = 256 << 20 };
    xmlDoc *document;
    struct hf_error *error = hf_xml_parse_file(path, LIMIT, &document);

    if (error != NULL)
        return error;
    compat->cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(compat->cib, xmlNewDocNode(compat->cib, NULL, (const xmlChar *)"reply", NULL));
    xmlAddChild(xmlDocGetRootElement(compat->cib), xmlDocCopyNode(xmlDocGetRootElement(document), compat->cib, 1));
    xmlFreeDoc(document);
    return NULL;
}

struct hf_error *compat_cib(struct compat *compat, xmlNode **root)
{
    const char *file = getenv("CIB_file");
    struct hf_error *error = NULL;

    if (compat->cib == NULL && file != NULL && *file != '\0')
        error = read_file(compat, file);
    else if (compat->cib == NULL)
        error = compat_call(compat, "<query what=\"cib\"/>", &compat->cib);
    if (error != NULL)
        return error;
    *root = hf_xml_child(xmlDocGetRootElement(compat->cib), "cib");
    return *root == NULL ? hf_error_new(HF_FAILED, "no <cib> element found") : NULL;
}

struct hf_error *compat_node(struct compat *compat, xmlDoc **reply, xmlNode **node)
{
    struct hf_error *error = compat_call(compat, "<query what=\"node\"/>", reply);

    if (error != NULL)
        return error;
    *node = hf_xml_child(xmlDocGetRootElement(*reply), "node");
    return *node == NULL ? hf_error_new(HF_FAILED, "holdfastd's reply has no <node> element") : NULL;
}

struct hf_error *compat_local_name(struct compat *compat, char **name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    const char *here = getenv("OCF_RESKEY_CRM_meta_on_node");
    xmlNode *node;

    if (here != NULL && here[0] != '\0') {
        *name = hf_strdup(here);
        return NULL;
    }

    struct hf_error *error = compat_node(compat, &reply, &node);

    if (error == NULL)
        *name = hf_strdup(hf_xml_get_or(node, "name", ""));
    return error;
}

static xmlNode *find_by_uname(xmlNode *parent, const char *element, const char *name)
{
    if (parent == NULL)
        return NULL;
    HF_XML_EACH (one, parent, element)
        if (strcmp(hf_xml_get_or(one, "uname", ""), name) == 0)
            return one;
    return NULL;
}

xmlNode *compat_find_node(xmlNode *root, const char *name)
{
    xmlNode *configuration = hf_xml_child(root, "configuration");

    return find_by_uname(configuration == NULL ? NULL : hf_xml_child(configuration, "nodes"), "node", name);
}

xmlNode *compat_find_state(xmlNode *root, const char *name)
{
    return find_by_uname(hf_xml_child(root, "status"), "node_state", name);
}

/* crm_simulate is `holdfast simulate`, which has its options and its text, but other exit codes. */
static int run_simulate(struct compat *compat, int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **arguments = hf_calloc((size_t)argc + 2, sizeof(*arguments));
    int number, status;
    pid_t child;

    arguments[0] = (char *)"holdfast";
    arguments[1] = (char *)"simulate";
    for (int i = 1; i < argc; i++)
        arguments[i + 1] = strcmp(argv[i], "--help-all") == 0 ? (char *)"--help" : argv[i];
    number = posix_spawn(&child, HF_BINDIR "/holdfast", NULL, NULL, arguments, environ);
    if (number != 0)
        return compat_fail(compat, COMPAT_ERROR, "cannot run %s: %s", HF_BINDIR "/holdfast", strerror(number));
    if (waitpid(child, &status, 0) < 0 || !WIFEXITED(status))
        return COMPAT_ERROR;
    return WEXITSTATUS(status) == HF_USAGE ? COMPAT_USAGE : WEXITSTATUS(status);
}

int compat_run_tools(const struct compat *compat, char **argv)
{
    char self[PATH_MAX] = "", *slash;
    ssize_t length = readlink("/proc/self/exe", self, sizeof(self) - 1);

    slash = length > 0 ? strrchr(self, '/') : NULL;
    if (slash == NULL)
        return compat_fail(compat, COMPAT_ERROR, "cannot find the directory of this program");

    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%.*s/holdfast-tools", (int)(slash - self), self);

    execv(path, argv);
    return compat_fail(compat, COMPAT_ERROR, "cannot run %s: %s", path, strerror(errno));
}

int compat_print_version(void)
{
    printf("Pacemaker " API_RELEASE " (Holdfast %s)\n", HF_VERSION);
    return COMPAT_OK;
}

/* Agents ask it for the version alone, and call a node by its name in corosync only if there is an answer: without one it
 * is what `uname -n` says. */
static int run_pacemakerd(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"version", no_argument, NULL, '$'}, {"features", no_argument, NULL, 'F'}, {NULL, 0, NULL, 0}};

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    if (argc == 2 && getopt_long(argc, argv, "F", known, NULL) == 'F') {
        compat_print_version();
        puts(" Supporting v" SCHED_FEATURE_SET ": corosync-ge-2 lsb monotonic service systemd");
        return COMPAT_OK;
    }
    return compat_fail(compat, COMPAT_USAGE,
                       "only --version and --features are supported\n"
                       "hint: the cluster manager is holdfastd");
}

/* A value that XML cannot represent would be stored with question marks. */
static int run_with_text(struct compat *compat, int (*run)(struct compat *, int, char **), int argc, char **argv)
{
    bool stores = run == compat_run_attribute || run == compat_run_attrd || run == compat_run_resource ||
                  run == compat_run_ticket;

    for (int i = 1; stores && i < argc; i++)
        if (!hf_utf8_is_valid(argv[i], HF_CHARS_ANY))
            return compat_fail(compat, COMPAT_USAGE, "argument %d is not valid UTF-8", i);
    return run(compat, argc, argv);
}

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*run)(struct compat *compat, int argc, char **argv);
    } commands[] = {
        {"crm_ticket", compat_run_ticket},    {"crm_rule", compat_run_rule},
        {"crm_node", compat_run_node},        {"crm_attribute", compat_run_attribute},
        {"crm_master", compat_run_attribute}, {"crm_standby", compat_run_attribute},
        {"attrd_updater", compat_run_attrd},  {"crm_resource", compat_run_resource},
        {"cibadmin", compat_run_cibadmin},    {"crm_mon", compat_run_mon},
        {"crm_simulate", run_simulate},       {"stonith_admin", compat_run_stonith},
        {"pacemakerd", run_pacemakerd},       {"crm_failcount", compat_run_failcount},
        {"crmadmin", compat_run_admin},       {"iso8601", compat_run_dates},
    };
    HF_CLEANUP(hf_freep) char **words = hf_secret_take_words(argc, argv);
    const char *slash = strrchr(argv[0], '/');
    struct compat compat = {.name = slash == NULL ? argv[0] : slash + 1};

    if (argc == 2 && (strcmp(words[1], "-$") == 0 || strcmp(words[1], "--version") == 0))
        return compat_print_version();
    hf_xml_init();
    if (!acting_user_permitted(compat.name))
        return COMPAT_DENIED;
    shadow_use_named();
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++) {
        if (strcmp(commands[i].name, compat.name) != 0)
            continue;

        int code = run_with_text(&compat, commands[i].run, argc, words);

        if (compat.result != NULL)
            api_result_print(compat.result, code);
        xmlFreeNode(compat.result);
        compat_forget(&compat);
        return code;
    }
    fprintf(stderr, "%s: must be invoked as one of Pacemaker's commands, such as crm_node or crm_mon\n",
            compat.name);
    return COMPAT_USAGE;
}
