/* session.c - see session.h. */
#include "cli/session/session.h"

#include <errno.h>
#include <stdio.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/apply/operational.h"
#include "cli/postgres/scores.h"
#include "cli/session/changes.h"
#include "cli/session/merge.h"
#include "cli/session/outcome.h"
#include "cli/session/safeguards.h"
#include "cli/session/summary.h"
#include "cli/config/modes.h"
#include "cli/config/resources.h"
#include "cli/config/restarts.h"
#include "cli/config/review.h"
#include "cli/config/secrets.h"
#include "daemon/cib/document.h"
#include "daemon/cib/query.h"
#include "daemon/cib/schema-upgrade.h"
#include "daemon/cib/schema.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/print.h"
#include "lib/text.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"
#include "proto/files.h"
#include "setup/machine.h"

struct session_pending {
    xmlDoc *base;    /* the CIB the edits were made on; NULL: not yet read */
    xmlDoc *working; /* with the edits */
    size_t count;    /* of the edits */
};

void session_init(struct session *session)
{
    *session = (struct session){.wait_ms = -1};
}

void session_free(struct session *session)
{
    session_stop_collecting(session);
    hf_control_close(session->control);
    cib_schema_free(session->schema);
    hf_writer_free(session->writer);
    hf_buf_free(&session->result.lines);
    hf_buf_free(&session->result.effects);
    free(session->shadow);
    free(session->shadow_file);
    session_init(session);
}

/* --- files --- */

struct hf_error *session_read_text(const char *path, size_t limit, char **text, size_t *length)
{
    bool input = strcmp(path, "-") == 0;
    int fd = input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
    struct hf_error *error;
    struct hf_buf whole;

    *text = NULL;
    if (*path == '\0')
        return hf_error_new(HF_USAGE, "the file name is empty\n"
                                      "hint: give a path, or - for standard input");
    if (fd < 0)
        return hf_error_errno(errno, "cannot open %s", path);
    error = hf_text_read(fd, limit, input ? "standard input" : path, &whole);
    if (!input)
        close(fd);
    if (error != NULL)
        return error;
    *length = whole.length;
    *text = hf_buf_take(&whole);
    return NULL;
}

static struct hf_error *write_all(int fd, const char *text, const char *path)
{
    int number = hf_write_all(fd, text, strlen(text));

    return number == 0 ? NULL : hf_error_errno(number, "cannot write %s", path);
}

struct hf_error *session_write_text(const char *path, const char *text)
{
    HF_CLEANUP(hf_freep) char *temporary = hf_asprintf("%s.XXXXXX", path);
    struct hf_error *error;
    struct stat old;
    int fd;

    if (*path == '\0')
        return hf_error_new(HF_USAGE, "the file name is empty\n"
                                      "hint: give a path, or - for standard output");
    if (strcmp(path, "-") == 0)
        return write_all(STDOUT_FILENO, text, "standard output");
    if (stat(path, &old) == 0 && !S_ISREG(old.st_mode)) {
        fd = open(path, O_WRONLY | O_CLOEXEC);
        error = fd < 0 ? hf_error_errno(errno, "cannot open %s", path) : write_all(fd, text, path);
        if (fd >= 0)
            close(fd);
        return error;
    }
    fd = mkostemp(temporary, O_CLOEXEC);
    if (fd < 0)
        return hf_error_errno(errno, "cannot create a temporary file for %s", path);
    error = write_all(fd, text, temporary);
    if (error == NULL && fchmod(fd, stat(path, &old) == 0 ? old.st_mode & 07777 : 0640) != 0)
        error = hf_error_errno(errno, "cannot set the mode of %s", temporary);
    if (error == NULL && fsync(fd) != 0)
        error = hf_error_errno(errno, "cannot write %s to disk", temporary);
    close(fd);
    if (error == NULL && rename(temporary, path) != 0)
        error = hf_error_errno(errno, "cannot replace %s", path);
    if (error != NULL)
        unlink(temporary);
    return error;
}

const struct cib_schema *session_schema(struct session *session)
{
    if (session->schema == NULL)
        session->schema = cib_schema_new();
    return session->schema;
}

/* The file's CIB as the daemon would hold it. */
static struct hf_error *read_document(struct session *session, struct cib_document **document)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length;
    struct hf_error *error = session_read_text(session->file, SESSION_FILE_LIMIT, &text, &length);

    *document = NULL;
    if (error == NULL)
        error =
            cib_document_read(session_schema(session), text, length, session->file, false, NULL, document);
    return error;
}

/* --- the daemon --- */

static struct hf_error *refuse_dry_run(void)
{
    return hf_error_new(HF_USAGE, "--dry-run cannot preview this change; nothing was changed");
}

static bool only_reads(const char *request)
{
    static const char query[] = "<query ", unit[] = "<ask what=\"unit ";

    return strncmp(request, query, strlen(query)) == 0 || strncmp(request, unit, strlen(unit)) == 0;
}

struct hf_error *session_call(struct session *session, const char *request, int64_t timeout_ms,
                              xmlDoc **reply)
{
    *reply = NULL;
    if (session->file != NULL)
        return hf_error_new(HF_USAGE, "this needs a running cluster, but --file (or CIB_file) names %s",
                            session->file);
    if (session->dry_run && !only_reads(request))
        return refuse_dry_run();
    if (session->control == NULL) {
        const char *name = session->socket != NULL ? session->socket : HF_CONTROL_NAME;
        struct hf_error *error = hf_control_connect_to(name, &session->control);

        if (error != NULL && machine_is_arbiter()) {
            hf_error_free(error);
            return hf_error_new(HF_FAILED, "holdfastd is not running on this machine, because it is an arbiter\n"
                                           "hint: run the command on one of the nodes");
        }
        if (error != NULL)
            return error;
    }

    struct hf_error *error = hf_control_call(session->control, request, (int)timeout_ms, reply);

    if (hf_error_kind(error) == HF_FAILED || hf_error_kind(error) == HF_TIMED_OUT) {
        hf_control_close(session->control); /* the next call finds a daemon that was started again */
        session->control = NULL;
    }
    return error;
}

/* A reply's payload becomes a document of its own. */
static struct hf_error *query_cib(struct session *session, const char *query, xmlDoc **cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, query, SESSION_CALL_MS, &reply);
    xmlNode *payload;

    *cib = NULL;
    if (error != NULL)
        return error;
    payload = hf_xml_child(xmlDocGetRootElement(reply), "cib");
    if (payload == NULL)
        return hf_error_new(HF_FAILED, "holdfastd's answer has no <cib>");
    xmlUnlinkNode(payload);
    xmlFreeNode(xmlDocSetRootElement(reply, payload));
    *cib = HF_STEAL(reply);
    return NULL;
}

struct hf_error *session_fresh(struct session *session, xmlDoc **cib)
{
    struct cib_document *document;
    struct hf_error *error;

    *cib = NULL;
    if (session->file == NULL)
        return query_cib(session, "<query what=\"cib\"/>", cib);
    error = read_document(session, &document);
    if (error != NULL)
        return error;
    *cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(*cib, hf_xml_copy(cib_document_root(document), *cib));
    cib_document_free(document);
    return NULL;
}

struct hf_error *session_cib(struct session *session, xmlDoc **cib)
{
    if (session->pending != NULL && session->pending->working != NULL) {
        *cib = xmlCopyDoc(session->pending->working, 1);
        return NULL;
    }
    return session_fresh(session, cib);
}

/* Returns the CIB, possibly without its status.  Version 0.1.0 does not support that query. */
static struct hf_error *fresh_configuration(struct session *session, xmlDoc **cib)
{
    struct hf_error *error = query_cib(session, "<query what=\"configuration\"/>", cib);

    if (hf_error_kind(error) != HF_USAGE) /* as it is with a file, too */
        return error;
    hf_error_free(error);
    return session_fresh(session, cib);
}

struct hf_error *session_configuration(struct session *session, xmlDoc **cib)
{
    return session->pending != NULL && session->pending->working != NULL ? session_cib(session, cib)
                                                                         : fresh_configuration(session, cib);
}

struct hf_error *session_base(struct session *session, xmlDoc **cib)
{
    if (session->pending != NULL && session->pending->base != NULL) {
        *cib = xmlCopyDoc(session->pending->base, 1);
        return NULL;
    }
    return session_fresh(session, cib);
}

static xmlNode *configuration_of(xmlDoc *cib)
{
    return hf_xml_child(xmlDocGetRootElement(cib), "configuration");
}

/* --- changes --- */

void session_tell_upgraded(const char *lines)
{
    for (size_t length; *lines != '\0'; lines += length + (lines[length] == '\n')) {
        length = strcspn(lines, "\n");
        hf_print_message("holdfast: warning: %.*s\n", (int)length, lines);
    }
}

/* Old words may come in with a dump of "configure show", or stand there already: neither is in the way. */
void session_upgrade(xmlNode *configuration)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf said = {0};

    if (cib_schema_upgrade_configuration(configuration, false, &said))
        session_tell_upgraded(hf_buf_text(&said));
}

static struct hf_error *run_editor(xmlDoc *cib, const struct session_edit *edit)
{
    xmlNode *configuration = configuration_of(cib);
    struct crm_edit work;
    struct hf_error *error;

    if (configuration == NULL)
        return hf_error_new(HF_REFUSED, "the CIB has no <configuration>");
    if (edit->anew)
        crm_edit_begin_anew(&work, configuration);
    else
        crm_edit_begin(&work, configuration);
    error = edit->editor(&work, edit->context);
    if (error == NULL && (edit->anew || edit->restores))
        restarts_complete(&work);
    if (error == NULL)
        error = crm_edit_finish(&work);
    crm_edit_end(&work);
    if (error == NULL)
        session_upgrade(configuration);
    return error;
}

/* Lets the editor work on cib, or on what the user saw and brings the result into cib. */
static struct hf_error *edit_copy(xmlDoc *cib, const struct session_edit *edit)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *after = NULL;
    struct hf_error *error;

    if (edit->seen == NULL)
        return run_editor(cib, edit);
    after = xmlCopyDoc((xmlDoc *)edit->seen, 1);
    error = run_editor(after, edit);
    if (error != NULL)
        return error;
    if (configuration_of(cib) == NULL)
        return hf_error_new(HF_REFUSED, "the CIB has no <configuration>");
    return merge_configuration(configuration_of((xmlDoc *)edit->seen), configuration_of(after),
                               configuration_of(cib));
}

/* The <change> from one CIB to another, NULL if they are the same; the caller's. */
static char *change_text(const struct session *session, xmlDoc *before, xmlDoc *after)
{
    const xmlNode *root = xmlDocGetRootElement(before);
    struct hf_buf text = {0};

    hf_buf_printf(&text, "<change expect=\"%s.%s\"", hf_xml_get_or(root, "admin_epoch", "0"),
                  hf_xml_get_or(root, "epoch", "0"));
    if (session->origin != NULL) {
        HF_CLEANUP(hf_freep) char *whole = hf_strdup(session->origin), *origin = NULL;
        HF_CLEANUP(secrets_free) struct secrets secrets = {0};

        secrets_find(&secrets, configuration_of(before), whole);
        secrets_find(&secrets, configuration_of(after), whole);
        secrets_erase(&secrets, whole);
        origin = hf_strndup(whole, 400);
        hf_buf_puts(&text, " origin=\"");
        hf_buf_xml(&text, origin);
        hf_buf_putc(&text, '"');
    }
    hf_buf_putc(&text, '>');
    if (!changes_between(configuration_of(before), configuration_of(after), &text)) {
        hf_buf_free(&text);
        return NULL;
    }
    hf_buf_puts(&text, "</change>");
    return hf_buf_take(&text);
}

static struct hf_error *change_file(struct session *session, const char *change)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *request = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct cib_document *document = NULL;
    struct hf_error *error = hf_xml_parse(change, strlen(change), "change", &request);

    if (error == NULL)
        error = read_document(session, &document);
    if (error == NULL)
        error = cib_document_change(document, xmlDocGetRootElement(request));
    if (error == NULL) {
        text = hf_xml_text(cib_document_root(document), true);
        error = session_write_text(session->file, text);
    }
    cib_document_free(document);
    return error;
}

/* The change is one line of ours that nobody sees: its number in a message would only mislead. */
static struct hf_error *without_line(struct hf_error *error)
{
    static const char *const places[] = {"line 1: ", "request:1: "};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(places); i++) {
        size_t length = strlen(places[i]);

        if (error != NULL && strncmp(hf_error_text(error), places[i], length) == 0) {
            struct hf_error *plain = hf_error_new(hf_error_kind(error), "%s", hf_error_text(error) + length);

            hf_error_free(error);
            return plain;
        }
    }
    return error;
}

static struct hf_error *send_change(struct session *session, const char *change)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    if (session->dry_run)
        return refuse_dry_run();
    if (session->file != NULL)
        return without_line(change_file(session, change));
    return without_line(session_call(session, change, SESSION_CALL_MS, &reply));
}

/* There is nothing to change in what this node has, which may be old.  An empty change is refused for that by
 * all in agreed order, and before that for another version or for want of quorum. */
static struct hf_error *change_nothing(struct session *session, const xmlDoc *cib)
{
    const xmlNode *root = xmlDocGetRootElement((xmlDoc *)cib);
    HF_CLEANUP(hf_freep)
    char *nothing = hf_asprintf("<change expect=\"%s.%s\"/>", hf_xml_get_or(root, "admin_epoch", "0"),
                                hf_xml_get_or(root, "epoch", "0"));
    struct hf_error *error = session->file != NULL ? NULL : send_change(session, nothing);

    if (hf_error_kind(error) != HF_USAGE && hf_error_kind(error) != HF_REFUSED) /* who may not change it */
        return error;
    hf_error_free(error);
    return NULL;
}

char *session_node_name(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    char host[256] = "localhost";

    gethostname(host, sizeof(host) - 1);
    hf_error_free(session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply));
    return hf_strdup(hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", host));
}

/* Puts back, empty, the sets that an object lost.  Returns whether there were any. */
static bool restore_sets(const xmlNode *before, xmlNode *after)
{
    xmlNode *next = hf_xml_child(after, NULL);
    bool restored = false;

    HF_XML_EACH_ANY (old, before) {
        if (hf_xml_is(next, (const char *)old->name) &&
            strcmp(hf_xml_get_or(old, "id", ""), hf_xml_get_or(next, "id", "")) == 0) {
            restored |= restore_sets(old, next);
            next = hf_xml_next(next, NULL);
        } else if (hf_xml_get(before, "id") != NULL && cib_pair_in(old, NULL) != NULL) {
            xmlNode *set = xmlDocCopyNode(old, after->doc, 2);

            restored |= (next != NULL ? xmlAddPrevSibling(next, set) : xmlAddChild(after, set)) != NULL;
        }
    }
    return restored;
}

/* Commands remove a set with its last pair, but ACLs may hide further pairs.  Takes the refusal of that change, and
 * returns it unless the change succeeds with the set left in place. */
static struct hf_error *retry_with_sets(struct session *session, xmlDoc *before, xmlDoc *after, struct hf_error *refusal)
{
    HF_CLEANUP(hf_freep) char *change = NULL;
    struct hf_error *error;

    if (!restore_sets(configuration_of(before), configuration_of(after)))
        return refusal;
    change = change_text(session, before, after);
    error = send_change(session, change);
    if (hf_error_kind(error) == HF_REFUSED) {
        hf_error_free(error);
        return refusal;
    }
    hf_error_free(refusal);
    return error;
}

static session_editor step_editor;

/* An older or foreign configuration must not change which managed files are current. */
static void keep_files_property(xmlDoc *before, xmlDoc *after)
{
    const char *old = cib_property(configuration_of(before), FILES_PROPERTY);
    const char *new = cib_property(configuration_of(after), FILES_PROPERTY);
    struct crm_edit edit;

    if (old == NULL ? new == NULL : new != NULL && strcmp(old, new) == 0)
        return;
    crm_edit_begin(&edit, configuration_of(after));
    operational_set_property(&edit, FILES_PROPERTY, old);
    crm_edit_end(&edit);
}

static bool has_address(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (hf_xml_is(child, "primitive") ? cib_parameter(child, "ip") != NULL : has_address(child))
            return true;
    return false;
}

/* Returns the part of the CIB that concerns a resource, with its status.  An older daemon refuses. */
static struct hf_error *fresh_excerpt(struct session *session, const char *resource, xmlDoc **cib)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf query = {0};

    hf_buf_puts(&query, "<query what=\"cib\" about=\"");
    hf_buf_xml(&query, resource);
    hf_buf_puts(&query, "\"/>");
    return query_cib(session, hf_buf_text(&query), cib);
}

/* Whether the edit works on an excerpt.  A new address is checked against all others. */
static bool excerpt_suffices(struct session *session, const struct session_edit *edit, xmlDoc **before,
                             xmlDoc **after)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (edit->about == NULL || session->file != NULL || geteuid() != 0)
        return false;
    error = fresh_excerpt(session, edit->about, before);
    if (error == NULL && !has_address(hf_xml_child(configuration_of(*before), "resources")) &&
        resource_in(*before, edit->about) != NULL) {
        *after = hf_xml_copy_as_document(xmlDocGetRootElement(*before));
        error = edit_copy(*after, edit);
        if (error == NULL && changes_are_local(configuration_of(*before), configuration_of(*after)))
            return true;
    }
    xmlFreeDoc(HF_STEAL(*before));
    xmlFreeDoc(HF_STEAL(*after));
    return false;
}

/* A change that is invalid anyway is refused for that reason, because --force would not help it. */
static struct hf_error *predict(struct session *session, const struct safeguards_change *change,
                                struct hf_buf *effects)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *refusal = safeguards_predict(session, change, effects);
    struct hf_error *invalid = NULL;
    bool changes;

    if (hf_error_kind(refusal) == HF_REFUSED && !session->interactive)
        invalid = session_check_change(session, change->before, change->after, &changes);
    return invalid != NULL ? invalid : HF_STEAL(refusal);
}

/* Reads, edits and sends once. *again: somebody was faster, and the next try may succeed. */
static struct hf_error *change_once(struct session *session, const struct session_edit *edit, bool *changed,
                                    bool *again)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
    HF_CLEANUP(hf_freep) char *change = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf effects = {0};
    bool is_excerpt = excerpt_suffices(session, edit, &before, &after);
    struct hf_error *error = is_excerpt ? NULL : fresh_configuration(session, &before);

    *again = false;
    if (error != NULL)
        return error;
    if (!is_excerpt) {
        after = hf_xml_copy_as_document(xmlDocGetRootElement(before));
        error = edit_copy(after, edit);
    }
    if (error == NULL && session->file == NULL) {
        keep_files_property(before, after);
        postgres_keep_scores(configuration_of(before), configuration_of(after), edit->anew || edit->restores);
    }
    if (error == NULL)
        error = safeguards_validate(session, before, after);
    if (error == NULL && !edit->is_internal)
        error = predict(session,
                        &(struct safeguards_change){before, after, is_excerpt, edit->anew || edit->replaces},
                        &effects);
    if (error != NULL)
        return error;
    change = change_text(session, before, after);
    *changed = change != NULL;
    error = change != NULL ? send_change(session, change) : change_nothing(session, before);
    if (hf_error_kind(error) == HF_REFUSED && session->file == NULL && geteuid() != 0 && edit->editor != step_editor)
        error = retry_with_sets(session, before, after, error);
    if (error == NULL)
        safeguards_warn(session, before, after);
    if (error == NULL && (edit->anew || edit->restores))
        modes_warn_of_replacement(configuration_of(before), configuration_of(after), time(NULL), !session->dry_run);
    session->result.attempted = true;
    if (error == NULL && *changed && session->origin != NULL)
        summary_write(configuration_of(before), configuration_of(after), &session->result.lines);
    if (error == NULL)
        hf_buf_puts(&session->result.effects, hf_buf_text(&effects));
    *again = hf_error_kind(error) == HF_CONFLICT;
    return error;
}

struct hf_error *session_change_exactly(struct session *session, xmlDoc *before, xmlDoc *after, bool bump)
{
    HF_CLEANUP(hf_freep) char *change = change_text(session, before, after);
    struct hf_error *error = safeguards_validate(session, before, after);

    if (change == NULL && bump) {
        const xmlNode *root = xmlDocGetRootElement(before);
        HF_CLEANUP(hf_freep) char *whole = hf_xml_text(configuration_of(after), false);

        change = hf_asprintf("<change expect=\"%s.%s\" origin=\"new epoch\"><load>%s</load></change>",
                             hf_xml_get_or(root, "admin_epoch", "0"), hf_xml_get_or(root, "epoch", "0"), whole);
    }
    if (error == NULL)
        error = change != NULL ? send_change(session, change) : change_nothing(session, before);
    if (error == NULL)
        safeguards_warn(session, before, after);
    return error;
}

/* From one <configuration> to another: a shadow CIB, or what the shell has collected. */
struct step {
    const xmlNode *before, *after;
};

static struct hf_error *step_editor(struct crm_edit *edit, void *context)
{
    const struct step *step = context;
    xmlNode *configuration = edit->configuration;
    struct hf_error *error = merge_configuration(step->before, step->after, configuration);

    crm_edit_end(edit);
    crm_edit_begin(edit, configuration);
    return error;
}

struct hf_error *session_change_step(struct session *session, const xmlNode *before, const xmlNode *after,
                                     enum session_step kind, bool *changed)
{
    struct step step = {before, after};
    struct session_edit edit = {.editor = step_editor,
                                .context = &step,
                                .replaces = kind == STEP_DESCRIBED,
                                .is_internal = kind == STEP_UNDONE};

    return session_change(session, &edit, changed);
}

static struct hf_error *collect(struct session *session, const struct session_edit *edit, bool *changed)
{
    struct session_pending *pending = session->pending;
    struct hf_error *error;
    xmlDoc *after;

    if (pending->base == NULL) {
        error = session_fresh(session, &pending->base);
        if (error != NULL)
            return error;
        pending->working = xmlCopyDoc(pending->base, 1);
    }
    after = xmlCopyDoc(pending->working, 1);
    error = edit_copy(after, edit);
    if (error != NULL) {
        xmlFreeDoc(after);
        return error;
    }
    *changed = !crm_same(configuration_of(pending->working), configuration_of(after), true, NULL);
    if (edit->anew || edit->restores)
        modes_warn_of_replacement(configuration_of(pending->working), configuration_of(after), time(NULL), false);
    if (edit->seen == NULL || *changed)
        pending->count++;
    xmlFreeDoc(pending->working);
    pending->working = after;
    return NULL;
}

/* Makes the edit on the newest configuration, and again while somebody else is faster. */
static struct hf_error *change_newest(struct session *session, const struct session_edit *edit, bool *changed)
{
    struct hf_error *error = NULL;
    bool again = true;

    for (int attempt = 0; again && attempt < SESSION_RETRIES; attempt++) {
        if (attempt > 0)
            hf_sleep_ms(5L << (attempt < 7 ? attempt - 1 : 6));
        hf_error_free(error);
        error = change_once(session, edit, changed, &again);
    }
    *changed = *changed && error == NULL;
    return error;
}

/* The same, and waits for what comes of it if that is asked for.  *changed also if the waiting fails. */
static struct hf_error *change_and_wait(struct session *session, const struct session_edit *edit,
                                        bool *changed)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL;
    struct hf_error *error;

    if (session->wait_ms >= 0 && session->file == NULL)
        hf_error_free(session_fresh(session, &before));
    error = change_newest(session, edit, changed);
    if (hf_error_kind(error) == HF_REFUSED && session->result.attempted && edit->about != NULL) {
        struct session_edit whole = *edit; /* a new id may be in use outside the excerpt */

        whole.about = NULL;
        hf_error_free(error);
        error = change_newest(session, &whole, changed);
    }
    if (error != NULL || session->wait_ms < 0 || !(*changed || (edit->is_request && !session->dry_run)))
        return error;
    error = session_settle(session, session->wait_ms);
    return error != NULL ? error : outcome_check_request(session, before, edit->ids, edit->n_ids);
}

struct hf_error *session_change(struct session *session, const struct session_edit *edit, bool *changed)
{
    bool unused;

    changed = changed != NULL ? changed : &unused;
    *changed = false;
    return session->pending != NULL ? collect(session, edit, changed)
                                    : change_and_wait(session, edit, changed);
}

struct hf_error *session_place(struct session *session, const char *vip, const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};

    hf_buf_puts(&request, "<place resource=\"");
    hf_buf_xml(&request, vip);
    if (node != NULL) {
        hf_buf_puts(&request, "\" node=\"");
        hf_buf_xml(&request, node);
    }
    hf_buf_puts(&request, "\"/>");
    return session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
}

struct hf_error *session_settle(struct session *session, int64_t wait_ms)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<settle timeout=\"%" PRId64 "\"/>", wait_ms);
    struct hf_error *error;

    if (session->file != NULL)
        return NULL;
    error = session_call(session, request, wait_ms + SESSION_CALL_MS, &reply);
    return hf_error_wrap(error, "the change was made, but the cluster has not settled");
}

/* --- collecting --- */

void session_collect(struct session *session)
{
    if (session->pending == NULL)
        session->pending = hf_calloc(1, sizeof(*session->pending));
}

bool session_is_collecting(const struct session *session)
{
    return session->pending != NULL;
}

size_t session_pending_count(const struct session *session)
{
    return session->pending != NULL ? session->pending->count : 0;
}

void session_discard(struct session *session)
{
    struct session_pending *pending = session->pending;

    if (pending == NULL)
        return;
    xmlFreeDoc(pending->base);
    xmlFreeDoc(pending->working);
    *pending = (struct session_pending){0};
}

void session_stop_collecting(struct session *session)
{
    session_discard(session);
    free(session->pending);
    session->pending = NULL;
}

struct session_pending *session_begin_trial(struct session *session)
{
    struct session_pending *outer = session->pending;

    session->pending = hf_calloc(1, sizeof(*session->pending));
    if (outer != NULL && outer->count > 0) {
        session->pending->base = xmlCopyDoc(outer->working, 1);
        session->pending->working = xmlCopyDoc(outer->working, 1);
    }
    return outer;
}

void session_end_trial(struct session *session, struct session_pending *outer)
{
    session_stop_collecting(session);
    session->pending = outer;
}

struct hf_error *session_check_change(struct session *session, xmlDoc *before, xmlDoc *after, bool *changes)
{
    HF_CLEANUP(hf_freep) char *change = change_text(session, before, after);
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(xmlDocGetRootElement(before), false);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *request = NULL;
    struct cib_document *document = NULL;
    struct hf_error *error = safeguards_validate(session, before, after);

    *changes = change != NULL;
    if (error != NULL || change == NULL)
        return error;
    error = hf_xml_parse(change, strlen(change), "change", &request);
    if (error == NULL)
        error = cib_document_read(session_schema(session), text, strlen(text), "the CIB", false, NULL, &document);
    if (error == NULL)
        error = cib_document_change(document, xmlDocGetRootElement(request));
    if (error == NULL)
        review_warn(configuration_of(before), configuration_of(after));
    cib_document_free(document);
    return without_line(error);
}

struct hf_error *session_commit(struct session *session, bool *changed)
{
    struct session_pending *pending = session->pending;
    struct hf_error *error;

    *changed = false;
    if (pending == NULL || pending->base == NULL)
        return NULL;
    session->pending = NULL; /* this change is not to be collected */
    error = session_change_step(session, configuration_of(pending->base), configuration_of(pending->working),
                                STEP_EDITED, changed);
    session->pending = pending;
    if (error == NULL || *changed)
        session_discard(session);
    return error;
}
