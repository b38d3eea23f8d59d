/* cmd_import.c - `holdfast import': configurations of other programs. */
#include <errno.h>
#include <glob.h>
#include <netdb.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "cli/config/agents.h"
#include "cli/config/balancers.h"
#include "cli/shell/command.h"
#include "cli/import/kind.h"
#include "cli/import/nodes.h"
#include "cli/import/report.h"
#include "cli/config/resources.h"
#include "cli/config/statements.h"
#include "daemon/cib/document.h"
#include "lib/print.h"
#include "lib/process/program.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"

struct options {
    const char *file, *peer, *node, *id, *peer_id;
    struct hf_buf node_map; /* all --map-node, with commas between them */
    bool explain, apply;
};

/* --- access to this machine --- */

static char **match_files(void *context, const char *pattern)
{
    glob_t found = {0};
    char **files;

    if (glob(pattern, GLOB_BRACE | GLOB_MARK, NULL, &found) != 0)
        found.gl_pathc = 0;
    files = hf_calloc(found.gl_pathc + 1, sizeof(*files));
    for (size_t i = 0, count = 0; i < found.gl_pathc; i++)
        if (*basename(found.gl_pathv[i]) != '\0') /* skip directories */
            files[count++] = hf_strdup(found.gl_pathv[i]);
    globfree(&found);
    return files;
}

/* Replaces NUL bytes with spaces. They would end the string here, but keepalived reads past them. */
static struct hf_error *read_file(void *context, const char *path, size_t limit, struct hf_buf *text)
{
    char *bytes = NULL;
    size_t length = 0;
    struct hf_error *error = session_read_text(path, limit, &bytes, &length);

    for (size_t i = 0; i < length; i++)
        hf_buf_putc(text, bytes[i] == '\0' ? ' ' : bytes[i]);
    free(bytes);
    return error;
}

static const char *variable(void *context, const char *name)
{
    return getenv(name);
}

static xmlDoc *metadata(void *context, const char *agent)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(agent);
    struct agent_name name = agent_split(text);
    xmlDoc *found = NULL;

    hf_error_free(agent_metadata(&name, &found));
    return found;
}

static long port(void *context, const char *name, const char *protocol)
{
    const struct servent *entry = getservbyname(name, protocol);

    return entry == NULL ? 0 : ntohs((uint16_t)entry->s_port);
}

static struct hf_error *try_service(void *context, const char *statement)
{
    return balancer_try(statement);
}

static bool has_program(void *context, const char *program)
{
    HF_CLEANUP(hf_freep) char *found = strchr(program, '/') == NULL ? program_find(program) : NULL;

    return found != NULL || access(program, F_OK) == 0 || errno == EACCES;
}

static const struct import_host host = {.match = match_files,
                                        .read = read_file,
                                        .variable = variable,
                                        .metadata = metadata,
                                        .has_program = has_program,
                                        .port = port,
                                        .try_service = try_service};

/* --- options --- */

static struct hf_error *read_options(int argc, char **argv, struct options *options)
{
    const char *pair = NULL;
    const struct {
        const char *name;
        const char **value;
    } values[] = {{"--peer", &options->peer},
                  {"--node", &options->node},
                  {"--map-node", &pair},
                  {"--id", &options->id},
                  {"--peer-id", &options->peer_id}};

    for (int i = 1; i < argc; i++) {
        bool taken = false;

        for (size_t n = 0; n < HF_ARRAY_LENGTH(values) && !taken; n++) {
            size_t length = strlen(values[n].name);

            taken = strncmp(argv[i], values[n].name, length) == 0 &&
                    (argv[i][length] == '\0' || argv[i][length] == '=');
            if (!taken)
                continue;
            *values[n].value = argv[i][length] == '=' ? argv[i] + length + 1 : argv[++i];
        }
        if (pair != NULL)
            hf_buf_printf(&options->node_map, "%s%s", options->node_map.length > 0 ? "," : "",
                          HF_STEAL(pair));
        if (taken)
            continue;
        if (strcmp(argv[i], "--explain") == 0)
            options->explain = true;
        else if (strcmp(argv[i], "--apply") == 0)
            options->apply = true;
        else
            options->file = argv[i];
    }
    return options->file != NULL
               ? NULL
               : hf_error_new(HF_USAGE,
                              "no file was specified\n"
                              "hint: name the file to import, such as /etc/keepalived/keepalived.conf");
}

/* Returns the node name for a host name: the short name if the cluster has such a node, otherwise the full
 * name. */
static char *node_name(const xmlNode *configuration, const char *machine)
{
    HF_CLEANUP(hf_freep) char *first = hf_strndup(machine, strcspn(machine, "."));

    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node")
        if (strcmp(hf_xml_get_or(node, "uname", ""), first) == 0)
            return hf_strdup(first);
    return hf_strdup(machine);
}

/* --- kinds of files --- */

/* Reads ha.cf from the directory of the haresources file, if it exists. */
static struct hf_error *read_ha_cf(const char *file, struct hf_buf *text, char **path)
{
    const char *slash = strrchr(file, '/');

    *path = hf_asprintf("%.*sha.cf", slash == NULL ? 0 : (int)(slash + 1 - file), file);
    return access(*path, R_OK) == 0 ? read_file(NULL, *path, IMPORT_TEXT_LIMIT, text) : NULL;
}

/* --- the command --- */

static struct hf_error *apply(struct session *session, const struct import *import, const char *file)
{
    const char *text = import_statements(import);
    struct crm_statements statements = {0};
    struct statements_edit edit = {.session = session,
                                   .statements = &statements,
                                   .scope = session->force ? STATEMENTS_UPDATE : STATEMENTS_CREATE};
    struct hf_error *error = statements_read(text, strlen(text), file, &statements);
    bool changed = false;

    if (error == NULL && statements.count == 0)
        error = hf_error_new(HF_REFUSED, "%s contains nothing to import", file);
    if (error == NULL)
        error = statements_change(&edit, &changed);
    crm_statements_free(&statements);
    return error;
}

static struct hf_error *read_source(const char *file, const char *id, struct hf_buf *text,
                                    struct import_source *source)
{
    struct hf_error *error = read_file(NULL, file, IMPORT_TEXT_LIMIT, text);

    *source = (struct import_source){
        .file = strcmp(file, "-") == 0 ? "standard input" : file, .text = hf_buf_text(text), .id = id};
    return error;
}

/* A CIB as statements of the crm language. */
static struct hf_error *print_cib(struct session *session, const struct import *import, const char *file)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf upgraded = {0};
    HF_CLEANUP(hf_freep) char *statements = NULL;
    const char *text = import_statements(import);
    struct cib_document *document = NULL;
    struct hf_error *error =
        cib_document_read(session_schema(session), text, strlen(text), file, true, &upgraded, &document);
    xmlDoc *cib;

    if (error != NULL)
        return error;
    cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(cib, hf_xml_copy(cib_document_root(document), cib));
    cib_document_free(document);
    write_upgraded(session->writer, hf_buf_text(&upgraded));
    error = configure_text(session, cib, NULL, 0, &statements);
    if (error == NULL) {
        import_write_doubts(session->writer, import);
        hf_writer_show_secrets(session->writer);
        hf_write_string(session->writer, "statements", NULL, statements);
        if (!session->json)
            hf_write_raw(session->writer, statements);
    }
    xmlFreeDoc(cib);
    return error;
}

/* Prints the warnings before anything changes. On a terminal, asks whether to continue. */
static struct hf_error *confirm(struct session *session, const struct import *import,
                                void (*write)(struct hf_writer *writer, const struct import *import))
{
    size_t count;
    bool asks;
    struct hf_error *error;

    session->result.prints_data = true;
    import_doubts(import, &count);
    asks = count > 0 && session->interactive && !session->force && !session->dry_run &&
           *import_statements(import) != '\0';
    if (session->json && !asks)
        return NULL;
    if (session->json) {
        hf_writer_free(session->writer);
        session->writer = hf_writer_new(HF_WRITER_TEXT);
    }
    write(session->writer, import);
    error = command_flush(session);
    session->writer = hf_writer_new(session->json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    if (error == NULL && asks && !ask_yes(session, "Some lines need review. Apply the configuration?"))
        error = hf_error_new(HF_REFUSED, "nothing was imported");
    return error;
}

/* systemd has this link for as long as the unit is active. */
static struct hf_error *confirm_keepalived(struct session *session)
{
    struct stat status;

    if (session->file != NULL || lstat("/run/systemd/units/invocation:keepalived.service", &status) != 0)
        return NULL;
    hf_print_message(
        "holdfast: warning: keepalived is still running, so two machines may get the same address\n"
        "hint: run 'systemctl disable --now keepalived' on all nodes\n");
    return command_confirm(session, "Continue?");
}

static struct hf_error *apply_cib(struct session *session, const struct import *import, const char *file)
{
    const char *text = import_statements(import);
    struct crm_statements statements = {0};
    struct statements_edit edit = {
        .session = session, .statements = &statements, .scope = STATEMENTS_UPDATE, .foreign = true};
    struct hf_error *error = statements_read(text, strlen(text), file, &statements);

    if (error == NULL)
        error = confirm(session, import, import_write_doubts);
    if (error == NULL)
        error = statements_change(&edit, NULL);
    if (error == NULL && session->json)
        import_write_doubts(session->writer, import);
    crm_statements_free(&statements);
    return error;
}

static struct hf_error *import_xml(struct session *session, const struct options *options,
                                   const struct import_input *input)
{
    bool strict = options->apply && !session->force;
    /* A CIB file may be meant for the simulator, which does know remote nodes. */
    const struct import_policy policy = {.refuses_unmapped = strict,
                                         .refuses_remote = strict && session->file == NULL};
    struct import *import;
    struct hf_error *error = import_cib(input, &policy, &import);

    if (error == NULL)
        error = (options->apply ? apply_cib : print_cib)(session, import, options->file);
    import_free(import);
    return error;
}

static void report(struct session *session, const struct options *options, const struct import *import)
{
    if (options->explain)
        import_explain(session->writer, import);
    else if (!options->apply || session->json)
        import_write(session->writer, import);
}

struct hf_error *run_import_foreign(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf own = {0}, peer = {0};
    HF_CLEANUP(hf_freep) char *node = NULL, *id = NULL, *ha_cf = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    const xmlNode *configuration;
    struct options options = {0};
    struct import_input input = {.host = &host};
    struct import *import = NULL;
    struct utsname machine;
    enum import_kind kind;
    struct hf_error *error = read_options(argc, argv, &options);

    HF_CLEANUP(hf_freep) char *node_map = options.node_map.data;

    input.node_map = node_map;
    if (error == NULL)
        error = node_map_check(node_map);
    if (error != NULL || options.file == NULL)
        return error;
    if (strcmp(basename(options.file), "ha.cf") == 0)
        return hf_error_new(
            HF_USAGE, "ha.cf cannot be imported by itself\n"
                      "hint: import the haresources file in the same directory, which also reads ha.cf");
    uname(&machine);
    id = hf_strndup(machine.nodename, strcspn(machine.nodename, "."));
    error = read_source(options.file, options.id != NULL ? options.id : id, &own, &input.own);
    if (error == NULL)
        error = import_kind_of(&input.own, &kind);
    if (error != NULL)
        return error;
    hf_error_free(session_cib(session, &cib)); /* there need not be a cluster yet */
    configuration = hf_xml_child(xmlDocGetRootElement(cib), "configuration");
    input.members = hf_xml_child(configuration, "nodes");
    if (kind == IMPORT_CIB)
        return import_xml(session, &options, &input);
    node = options.node != NULL ? hf_strdup(options.node) : node_name(configuration, machine.nodename);
    input.node = node;
    input.fenced = kind == IMPORT_COMMANDS ||
                   resource_fencing_is_settled(configuration); /* such a script configures fencing itself */
    if (options.peer != NULL) {
        error = read_source(options.peer, options.peer_id != NULL ? options.peer_id : "", &peer, &input.peer);
    } else if (kind == IMPORT_HARESOURCES) {
        error = read_ha_cf(options.file, &peer, &ha_cf);
        input.peer = (struct import_source){
            .file = ha_cf, .text = peer.length > 0 ? hf_buf_text(&peer) : NULL, .id = ""};
    }
    if (error == NULL)
        error = import_read(kind, &input, &import);
    if (error == NULL && options.apply)
        error = confirm(session, import, import_write_comments);
    if (error == NULL && options.apply && kind == IMPORT_KEEPALIVED)
        error = confirm_keepalived(session);
    if (error == NULL && options.apply)
        error = apply(session, import, options.file);
    if (error == NULL)
        report(session, &options, import);
    import_free(import);
    return error;
}
