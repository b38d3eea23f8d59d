/* cmd_report.c - `holdfast report`: what is known of this cluster and machine, in one file for whoever is to
 * help. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/session/overwrite.h"
#include "cli/shell/command.h"
#include "cli/history/machine.h"
#include "lib/error_hint.h"
#include "lib/process/program.h"
#include "cli/config/secrets.h"
#include "lib/secret.h"
#include "lib/xml.h"

enum { TAR_MS = 120000 };

/* --- what must not be in it --- */

/* The values of secrets in the configuration are nowhere in the report, whoever printed them. */
static void find_all(struct session *session, struct secrets *secrets)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;

    hf_error_free(session_cib(session, &cib));
    if (cib != NULL)
        secrets_find(secrets, xmlDocGetRootElement(cib), NULL);
}

static void write_masked(const char *path, const struct secrets *secrets, const char *text)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(text);

    secrets_erase(secrets, masked);
    hf_error_free(session_write_text(path, masked));
}

/* --- the parts --- */

/* Runs a command of ours into a file of the folder; what cannot be had is said in that file. */
static void add_command(const struct session *session, const struct secrets *secrets, const char *folder,
                        const char *file, const char *line)
{
    HF_CLEANUP(hf_freep)
    char *path = hf_asprintf("%s/%s", folder, file), *copy = hf_strdup(line);
    char *text = NULL;
    char *argv[16], *rest = copy, *word;
    struct session other;
    struct hf_error *error;
    int argc = 0;

    while ((word = strsep(&rest, " ")) != NULL)
        argv[argc++] = word;
    argv[argc] = NULL;
    session_init(&other);
    other.file = other.home = session->file;
    other.socket = session->socket;
    error = command_dispatch(&other, &area_main, argc, argv);
    if (other.writer != NULL)
        text = hf_writer_finish(other.writer);
    if (error != NULL) {
        char *with = hf_asprintf("%sholdfast %s: %s\n", text != NULL ? text : "", line, hf_error_text(error));

        free(text);
        text = with;
    }
    hf_error_free(error);
    write_masked(path, secrets, text != NULL ? text : "");
    free(text);
    session_free(&other);
}

static void add_file(const struct secrets *secrets, const char *folder, const char *file, const char *from)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", folder, file), *text = NULL;
    size_t length;
    struct hf_error *error = session_read_text(from, SESSION_TEXT_LIMIT, &text, &length);

    write_masked(path, secrets, error == NULL ? text : hf_error_text(error));
    hf_error_free(error);
}

/* Each node's own account, by the daemons: nobody has to log in anywhere.  *away: who gives none. */
static void add_nodes(struct session *session, const struct secrets *secrets, const char *folder,
                      struct hf_buf *away)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session->file != NULL ? NULL : machine_ask(session, "report", &reply);

    if (error != NULL) {
        HF_CLEANUP(hf_freep) char *reason = hf_hints_inline(hf_error_text(error), '\n');

        hf_buf_printf(away, " all (%s)", reason);
    }
    hf_error_free(error);
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const char *name = hf_xml_get_or(node, "name", "?"), *answer = machine_answer(node);
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/node-%s.txt", folder, name);

        if (answer == NULL || strchr(name, '/') != NULL)
            hf_buf_printf(away, " %s", name);
        else
            write_masked(path, secrets, answer);
    }
}

static struct hf_error *pack(const char *parent, const char *name, const char *target)
{
    char *argv[] = {(char *)"tar", (char *)"-C", (char *)parent, (char *)"-czf", (char *)target,
                    (char *)name,  NULL};

    return program_call(argv, NULL, TAR_MS, NULL);
}

struct hf_error *run_report(struct session *session, int argc, char **argv)
{
    static const struct {
        const char *file, *line;
    } parts[] = {{"status.txt", "status"},
                 {"configuration.crm", "configure show"},
                 {"membership.txt", "cluster status"},
                 {"health.txt", "cluster health"},
                 {"corosync.txt", "corosync status"},
                 {"revisions.txt", "history revisions"},
                 {"events.txt", "history events"},
                 {"story.txt", "history story"},
                 {"log.txt", "history log"},
                 {"operations.txt", "resource operations"},
                 {"fencing.txt", "fence history"},
                 {"scores.txt", "resource scores"},
                 {"version.txt", "version"}};
    HF_CLEANUP(hf_freep)
    char *here = getcwd(NULL, 0), *folder = NULL,
         *target =
             hf_asprintf("%s%s%s", argv[1][0] == '/' ? "" : here, argv[1][0] == '/' ? "" : "/", argv[1]);
    char parent[] = "/tmp/holdfast-report-XXXXXX";
    char *removal[] = {(char *)"rm", (char *)"-rf", parent, NULL};
    struct secrets secrets = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf away = {0};
    struct hf_error *error = overwrite_check(session, argv[1], "\x1f\x8b", "a compressed archive");

    if (error != NULL)
        return error;
    if (mkdtemp(parent) == NULL)
        return hf_error_errno(errno, "cannot create a directory in /tmp");
    folder = hf_asprintf("%s/report", parent);
    if (mkdir(folder, 0700) != 0)
        return hf_error_errno(errno, "cannot create %s", folder);
    find_all(session, &secrets);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        add_command(session, &secrets, folder, parts[i].file, parts[i].line);
    add_file(&secrets, folder, "corosync.conf", "/etc/corosync/corosync.conf");
    add_nodes(session, &secrets, folder, &away);
    secrets_free(&secrets);
    error = pack(parent, "report", target);
    hf_error_free(program_call(removal, NULL, TAR_MS, NULL));
    if (error == NULL)
        hf_write_line(
            session->writer,
            "Wrote %s. Passwords, keys and other secrets were omitted, but review it before you share it.",
            argv[1]);
    if (error == NULL && away.length > 0)
        hf_write_line(session->writer, "These nodes did not answer and are missing from the report:%s",
                      hf_buf_text(&away));
    return error;
}
