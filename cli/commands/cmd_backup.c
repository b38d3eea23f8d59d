/* cmd_backup.c - `holdfast backup` and `restore`: a cluster's configuration, keys and settings in one file,
 * encrypted with a passphrase.
 *
 * The file contains a tar archive:
 *
 *   configuration.xml
 *   files/        /etc/corosync and /etc/holdfast of the node that made the backup, with the shared keys
 *   managed/      the managed files (cli/files/backup.h)
 *   nodes/NAME/   each node's own settings, without keys, because they are sent through the daemons */
#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

#include "cli/session/overwrite.h"
#include "cli/session/result.h"
#include "cli/session/safeguards.h"
#include "cli/shell/command.h"
#include "cli/history/machine.h"
#include "cli/backup/node_files.h"
#include "cli/config/failing_restarts.h"
#include "cli/files/backup.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "lib/durable.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"
#include "setup/corosync_key.h"
#include "setup/machine.h"
#include "setup/units.h"

#define SEAL HF_LIBEXECDIR "/holdfast-seal"
#define KEPT ".before-restore"

enum { WORK_MS = 120000, PASSPHRASE_MAX = 1024, DEPTH = 16 };

/* --- the passphrase --- */

static bool ask(const char *prompt, char *text)
{
    struct termios before, silent;
    bool got;

    tcgetattr(STDIN_FILENO, &before);
    silent = before;
    silent.c_lflag &= ~(tcflag_t)ECHO;
    fputs(prompt, stderr);
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    got = fgets(text, PASSPHRASE_MAX, stdin) != NULL;
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
    fputc('\n', stderr);
    text[strcspn(text, "\r\n")] = '\0';
    return got;
}

/* Reads the passphrase from a file or the terminal. A new one is typed twice to catch mistakes. */
static struct hf_error *read_passphrase(const char *file, bool twice, char **passphrase)
{
    char first[PASSPHRASE_MAX] = "", second[PASSPHRASE_MAX] = "";
    size_t length;

    *passphrase = NULL;
    if (file != NULL)
        return session_read_text(file, PASSPHRASE_MAX, passphrase, &length);
    if (!isatty(STDIN_FILENO))
        return hf_error_new(HF_USAGE, "cannot ask for the passphrase without a terminal\n"
                                      "hint: use --passphrase FILE");
    if (!ask("Passphrase: ", first) || first[0] == '\0')
        return hf_error_new(HF_USAGE, "the passphrase is empty");
    if (twice && (!ask("Once more: ", second) || strcmp(first, second) != 0))
        return hf_error_new(HF_USAGE, "the two passphrases differ");
    *passphrase = hf_strdup(first);
    return NULL;
}

/* --- programs --- */

static struct hf_error *seal(const char *action, const char *from, const char *to, const char *passphrase)
{
    char *argv[] = {(char *)SEAL, (char *)action, (char *)from, (char *)to, NULL};
    const struct hf_child_spec spec = {.path = SEAL, .argv = argv, .input = passphrase};
    struct program_result result;
    struct hf_error *error = program_run(&spec, WORK_MS, PASSPHRASE_MAX, &result);

    if (error == NULL && result.code != 0)
        error = hf_error_new(result.code <= HF_REFUSED ? (enum hf_error_kind)result.code : HF_FAILED, "%.*s",
                             (int)strcspn(hf_buf_text(&result.errors), "\n"), hf_buf_text(&result.errors));
    program_result_free(&result);
    return error;
}

#define CALL(...) program_call((char *const[]){__VA_ARGS__, NULL}, NULL, WORK_MS, NULL)

/* Creates a private temporary directory, in memory if possible. */
static struct hf_error *make_folder(char **folder)
{
    static const char *const places[] = {"/run/holdfast-backup-XXXXXX", "/tmp/holdfast-backup-XXXXXX"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(places); i++) {
        *folder = hf_strdup(places[i]);
        if (mkdtemp(*folder) != NULL)
            return NULL;
        free(*folder);
        *folder = NULL;
    }
    return hf_error_errno(errno, "cannot create a directory in /tmp");
}

static void remove_folder(char **folder)
{
    if (*folder != NULL)
        hf_error_free(CALL((char *)"rm", (char *)"-rf", *folder));
    free(*folder);
}

static char *absolute(const char *path)
{
    HF_CLEANUP(hf_freep) char *here = getcwd(NULL, 0);

    return path[0] == '/' ? hf_strdup(path) : hf_asprintf("%s/%s", here, path);
}

/* --- backup --- */

/* The backup of a node that has lost its state must not replace a good one. */
static struct hf_error *check_is_current(struct session *session, const char *target)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_fresh(session, &cib);
    const xmlNode *root = xmlDocGetRootElement(cib);
    bool has_quorum;

    if (error != NULL || (hf_parse_bool(hf_xml_get(root, "have-quorum"), &has_quorum) && has_quorum))
        return error;
    if (access(target, F_OK) == 0 && xmlFirstElementChild((xmlNode *)cib_section(root, "resources")) == NULL)
        return hf_error_new(HF_REFUSED,
                            "this node has neither quorum nor any resources, so %s was not replaced\n"
                            "hint: make the backup on a node with quorum",
                            target);
    hf_print_message("holdfast: warning: this node has no quorum, so its configuration may be out of date\n");
    return NULL;
}

static struct hf_error *save_configuration(struct session *session, const char *folder)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/configuration.xml", folder), *text = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    text = hf_xml_text(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), true);
    return session_write_text(path, text);
}

static struct hf_error *save_file(const char *folder, const char *node, const struct node_file *file)
{
    HF_CLEANUP(hf_freep)
    char *path = hf_asprintf("%s/nodes/%s%s", folder, node, file->path),
         *parent = hf_strndup(path, (size_t)(strrchr(path, '/') - path));
    struct hf_error *error = CALL((char *)"mkdir", (char *)"-p", parent);
    int number = error != NULL
                     ? 0
                     : hf_replace_file(path, file->bytes.data, file->bytes.length, file->mode, (gid_t)-1);

    return number != 0 ? hf_error_errno(number, "cannot write %s", path) : error;
}

static struct hf_error *save_answer(struct session *session, const char *folder, const char *node,
                                    const char *answer)
{
    struct hf_error *error = NULL;
    bool exact = true;

    while (error == NULL) {
        HF_CLEANUP(node_file_free) struct node_file file = {0};

        error = node_files_next(&answer, &file);
        if (error != NULL || file.path == NULL)
            break;
        exact &= file.exact;
        error = save_file(folder, node, &file);
    }
    if (!exact)
        hf_write_line(session->writer,
                      "%s runs an older version, so its files are saved as UTF-8 text and not byte for byte.",
                      node);
    return hf_error_wrap(error, "cannot back up the files of node %s", node);
}

static struct hf_error *save_nodes(struct session *session, const char *folder)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = machine_ask(session, "settings " NODE_FILES_ENCODED, &reply);

    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const char *name = hf_xml_get_or(node, "name", "?"), *answer = machine_answer(node);

        if (error != NULL || strchr(name, '/') != NULL)
            break;
        if (answer == NULL)
            hf_write_line(session->writer, "%s does not answer, so its settings are missing from the backup.",
                          name);
        else
            error = save_answer(session, folder, name, answer);
    }
    return error;
}

static struct hf_error *save_all(struct session *session, const char *folder)
{
    /* The lock server's files are in /etc whatever --sysconfdir was. */
    static const char *const saved[] = {"/etc/corosync", "/etc/holdfast", (HF_SYSCONFDIR "/holdfast")};
    HF_CLEANUP(hf_freep) char *files = hf_asprintf("%s/files", folder);
    struct hf_error *error = save_configuration(session, folder);

    if (error == NULL)
        error = CALL((char *)"mkdir", (char *)"-p", files);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(saved) && error == NULL; i++)
        if (access(saved[i], F_OK) == 0)
            error = CALL((char *)"cp", (char *)"-a", (char *)"--parents", (char *)saved[i], files);
    if (error == NULL)
        error = files_backup_save(session, folder);
    return error != NULL ? error : save_nodes(session, folder);
}

static struct hf_error *write_backup(struct session *session, const char *target, const char *passphrase)
{
    HF_CLEANUP(remove_folder) char *top = NULL;
    struct hf_error *error = make_folder(&top);
    HF_CLEANUP(hf_freep)
    char *folder = hf_asprintf("%s/backup", top), *plain = hf_asprintf("%s/plain", top),
         *sealed = hf_asprintf("%s.new", target);

    if (error == NULL && mkdir(folder, 0700) != 0)
        error = hf_error_errno(errno, "cannot create %s", folder);
    if (error == NULL)
        error = save_all(session, folder);
    if (error == NULL)
        error = CALL((char *)"tar", (char *)"-C", top, (char *)"-czf", plain, (char *)"backup");
    if (error == NULL)
        error = seal("close", plain, sealed, passphrase);
    if (error == NULL && rename(sealed, target) != 0)
        error = hf_error_errno(errno, "cannot write %s", target);
    return error;
}

/* Removes NAME VALUE or NAME=VALUE from the arguments, and returns the value. */
static const char *take_value(const char *name, int *argc, char **argv)
{
    size_t length = strlen(name);

    for (int i = 1; i < *argc; i++) {
        const char *value = strncmp(argv[i], name, length) != 0 ? NULL
                            : argv[i][length] == '='            ? argv[i] + length + 1
                            : argv[i][length] == '\0'           ? ""
                                                                : NULL;
        int used = value != NULL && *value == '\0' && i + 1 < *argc ? 2 : 1;

        if (value == NULL)
            continue;
        value = used == 2 ? argv[i + 1] : value;
        memmove(argv + i, argv + i + used, (size_t)(*argc - i - used + 1) * sizeof(*argv));
        *argc -= used;
        return value;
    }
    return NULL;
}

struct hf_error *run_backup(struct session *session, int argc, char **argv)
{
    const char *file = take_value("--passphrase", &argc, argv);
    HF_CLEANUP(hf_freep) char *passphrase = NULL, *target = NULL;
    struct hf_error *error;

    if (argc != 2)
        return hf_error_new(HF_USAGE, "usage: backup FILE [--passphrase FILE]");
    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    target = absolute(argv[1]);
    error = overwrite_check(session, argv[1], "holdfast-backup ", "a backup");
    if (error == NULL)
        error = read_passphrase(file, true, &passphrase);
    if (error == NULL && session->file == NULL)
        error = check_is_current(session, target);
    if (error == NULL)
        error = write_backup(session, target, passphrase);
    if (error == NULL)
        hf_write_line(session->writer,
                      "Saved the cluster's configuration, keys and settings to %s. Store the passphrase "
                      "separately; a restore needs it.",
                      argv[1]);
    return error;
}

/* --- restore --- */

/* This state is global because nftw() has no context argument. */
static struct putting {
    struct hf_error *error;
    const char *root, *instead; /* files below `instead' override those below root */
    int placed, kept;
} putting;

static struct hf_error *put_file(const char *from, const char *to)
{
    HF_CLEANUP(hf_freep)
    char *parent = hf_strndup(to, (size_t)(strrchr(to, '/') - to)), *old = hf_asprintf("%s" KEPT, to);
    struct hf_error *error = CALL((char *)"mkdir", (char *)"-p", *parent != '\0' ? parent : (char *)"/");

    if (error != NULL)
        return error;
    if (access(to, F_OK) == 0) {
        struct hf_error *differs = CALL((char *)"cmp", (char *)"-s", (char *)from, (char *)to);

        if (differs == NULL)
            return NULL;
        hf_error_free(differs);
        if (rename(to, old) != 0)
            return hf_error_errno(errno, "cannot keep %s", to);
        putting.kept++;
        if (strcmp(to, COROSYNC_KEY) == 0)
            hf_print_message(
                "holdfast: warning: the backup has replaced this node's keys, so it cannot reach "
                "nodes that still use them\n"
                "hint: to undo that, put back the files with the suffix " KEPT "\n");
    }
    putting.placed++;
    return CALL((char *)"cp", (char *)"-p", (char *)from, (char *)to);
}

static int visit(const char *path, const struct stat *file, int type, struct FTW *place)
{
    const char *to = path + strlen(putting.root);
    HF_CLEANUP(hf_freep)
    char *other = putting.instead == NULL ? NULL : hf_asprintf("%s%s", putting.instead, to);

    (void)file;
    (void)place;
    if (type != FTW_F || (other != NULL && access(other, F_OK) == 0))
        return 0;
    putting.error = put_file(path, to);
    return putting.error != NULL;
}

static struct hf_error *put_files(const char *root, const char *instead)
{
    putting.root = root;
    putting.instead = instead;
    putting.error = NULL;
    if (access(root, F_OK) == 0 && nftw(root, visit, DEPTH, FTW_PHYS) < 0 && putting.error == NULL)
        return hf_error_errno(errno, "cannot read %s", root);
    return putting.error;
}

static struct hf_error *enable_units(struct session *session)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    struct hf_error *error = machine_make_users();

    if (error == NULL)
        error = units_apply(UNITS_ENABLE, &names);
    if (error == NULL)
        hf_write_line(session->writer, "Enabled %s.", hf_buf_text(&names));
    return error;
}

static struct hf_error *restore_machine(struct session *session, const char *folder, const char *node)
{
    HF_CLEANUP(hf_freep)
    char *files = hf_asprintf("%s/files", folder), *own = hf_asprintf("%s/nodes/%s", folder, node);
    HF_CLEANUP(hf_freep) char *nodes = hf_asprintf("%s/nodes", folder);
    struct hf_error *error;

    if (strchr(node, '/') != NULL || *node == '.' || access(own, F_OK) != 0) {
        HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};

        hf_error_free(
            program_call((char *const[]){(char *)"ls", (char *)"-m", nodes, NULL}, NULL, WORK_MS, &names));
        return hf_error_new(HF_REFUSED,
                            "the backup has no node '%s'\n"
                            "hint: use --node with one of: %.*s",
                            node, (int)strcspn(hf_buf_text(&names), "\n"), hf_buf_text(&names));
    }
    if (session->dry_run)
        return result_add(session, NULL, "The files of node %s would be restored on this machine.", node);
    putting = (struct putting){0};
    error = command_confirm(session, "Replace this machine's cluster files with those of node %s?", node);
    if (error == NULL)
        error = put_files(files, own);
    if (error == NULL)
        error = put_files(own, NULL);
    if (error != NULL)
        return error;
    hf_write_line(session->writer, "Restored %d files of node %s.%s", putting.placed, node,
                  putting.kept > 0 ? " The files that they replace were renamed with the suffix " KEPT "."
                                   : "");
    files_backup_install(session, folder);
    error = machine_has_systemd() ? enable_units(session) : NULL;
    if (error == NULL)
        hf_write_line(session->writer, "Next, run 'holdfast cluster restart' on every restored node.\n"
                                       "Then repeat this command on one node to load the configuration.");
    return error;
}

/* The configuration has been replaced by now, so a refusal must not look as if nothing had changed. */
static struct hf_error *push_postponed_files(struct session *session, const char *folder)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = files_backup_push(session, folder);

    if (error == NULL)
        return NULL;
    return hf_error_new(hf_error_kind(error) == HF_REFUSED ? HF_FAILED : hf_error_kind(error),
                        "the configuration was restored, but the managed files were not: %s",
                        hf_error_text(error));
}

static struct hf_error *read_restored(const char *path, xmlDoc **restored)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length;
    struct hf_error *error = session_read_text(path, SESSION_TEXT_LIMIT, &text, &length);

    return error != NULL ? error : hf_xml_parse(text, length, "the restored configuration", restored);
}

/* These rules do not depend on the files, so a refusal need not disturb the present resources. */
static struct hf_error *check_values(struct session *session, const xmlDoc *restored)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *after = NULL;
    struct hf_error *error = session_configuration(session, &cib);
    xmlNode *configuration;

    if (error != NULL)
        return error;
    after = hf_xml_copy_as_document(xmlDocGetRootElement(cib));
    configuration = hf_xml_copy(xmlDocGetRootElement(restored), after);
    xmlFreeNode(xmlReplaceNode(hf_xml_child(xmlDocGetRootElement(after), "configuration"), configuration));
    error = safeguards_review_values(session, hf_xml_child(xmlDocGetRootElement(cib), "configuration"),
                                     configuration);
    return hf_error_wrap(error, "the restored configuration");
}

/* postponed is the reason why the backup's files have not been pushed, or NULL. */
static struct hf_error *check_proxies(struct session *session, const xmlDoc *restored,
                                      const struct hf_error *postponed)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *failure = NULL;
    struct hf_error *error = session_configuration(session, &cib);

    if (error != NULL)
        return error;
    failure = failing_restarts_find(hf_xml_child(xmlDocGetRootElement(cib), "configuration"),
                                    xmlDocGetRootElement(restored));
    if (failure == NULL)
        return NULL;
    return hf_error_new(HF_FAILED, "the configuration was not restored (--force overrides): %s%s%s", failure,
                        postponed != NULL ? "\nThe managed files were not restored either: " : "",
                        postponed != NULL ? hf_error_text(postponed) : "");
}

/* The backup's files may not fit the present configuration. */
static void put_files_back(struct session *session, const char *saved)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (!files_backup_has_any(saved))
        return;
    hf_write_line(session->writer, "The configuration stays, so the previous managed files are put back.");
    error = files_backup_push(session, saved);
    if (error != NULL)
        hf_print_message("holdfast: warning: the backup's managed files remain: %s\n", hf_error_text(error));
}

static struct hf_error *load_restored(struct session *session, const char *path)
{
    bool interactive = session->interactive;
    struct hf_error *error;

    session->interactive = false; /* `configure load replace' would ask again. */
    error = configure_load(session, path, "the restored configuration", true);
    session->interactive = interactive;
    if (error == NULL)
        hf_write_line(session->writer, "Restored the configuration from the backup. See 'holdfast configure "
                                       "history' for the previous one.");
    return error;
}

/* The restored resources need their files, so those come first.  If a present resource rejects them, they are
 * pushed afterwards. */
static struct hf_error *restore_cluster(struct session *session, const char *folder)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/configuration.xml", folder);
    HF_CLEANUP(hf_freep) char *saved = hf_asprintf("%s/present", folder);
    HF_CLEANUP(hf_error_freep) struct hf_error *postponed = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *restored = NULL;
    bool is_live = !session->dry_run && session->file == NULL, checks = is_live && !session->force;
    bool is_kept;
    struct hf_error *error =
        command_confirm(session, "Replace the running cluster's configuration with the backup?");

    if (error == NULL && checks)
        error = read_restored(path, &restored);
    if (error == NULL && checks)
        error = check_values(session, restored);
    if (error != NULL)
        return error;
    if (is_live && files_backup_has_any(folder) && mkdir(saved, 0700) == 0)
        hf_error_free(
            files_backup_save(session, saved)); /* the restore may be the cure for a damaged store */
    postponed = files_backup_push(session, folder);
    error = checks ? check_proxies(session, restored, postponed) : NULL;
    is_kept = error != NULL;
    if (error == NULL)
        error = load_restored(session, path);
    if ((is_kept || hf_error_kind(error) == HF_REFUSED) && postponed == NULL)
        put_files_back(session, saved);
    return error == NULL && postponed != NULL ? push_postponed_files(session, folder) : error;
}

/* Whether this machine's daemon is in a cluster. */
static bool is_member(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    bool is = error == NULL;

    hf_error_free(error);
    return is;
}

static struct hf_error *open_backup(const char *source, const char *passphrase, const char *top)
{
    HF_CLEANUP(hf_freep) char *plain = hf_asprintf("%s/plain", top);
    struct hf_error *error = seal("open", source, plain, passphrase);

    return error != NULL ? error : CALL((char *)"tar", (char *)"-C", (char *)top, (char *)"-xpzf", plain);
}

static void warn_of_other_node(const char *folder, const char *host, const char *node)
{
    HF_CLEANUP(hf_freep) char *own = hf_asprintf("%s/nodes/%s", folder, host);

    if (access(own, F_OK) == 0)
        hf_print_message("holdfast: warning: this machine is named %s, but --node selects the files of %s\n"
                         "hint: to restore the files of %s, run the command without --node\n",
                         host, node, host);
}

struct hf_error *run_restore(struct session *session, int argc, char **argv)
{
    const char *file = take_value("--passphrase", &argc, argv), *node = take_value("--node", &argc, argv);
    HF_CLEANUP(hf_freep) char *passphrase = NULL, *source = NULL, *folder = NULL;
    HF_CLEANUP(remove_folder) char *top = NULL;
    char host[256] = "";
    struct hf_error *error;

    if (argc != 2)
        return hf_error_new(HF_USAGE, "usage: restore FILE [--node NAME] [--passphrase FILE]");
    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    gethostname(host, sizeof(host) - 1);
    source = absolute(argv[1]);
    error = read_passphrase(file, false, &passphrase);
    if (error == NULL)
        error = make_folder(&top);
    if (error == NULL)
        error = open_backup(source, passphrase, top);
    if (error != NULL)
        return error;
    folder = hf_asprintf("%s/backup", top);
    if (is_member(session))
        return restore_cluster(session, folder);
    if (node != NULL && strcmp(node, host) != 0)
        warn_of_other_node(folder, host, node);
    return restore_machine(session, folder, node != NULL ? node : host);
}
