/* machine.c - see machine.h. */
#include "cli/history/machine.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "cli/history/events.h"
#include "cli/backup/node_files.h"
#include "cli/config/secrets.h"
#include "lib/error_hint.h"
#include "lib/secret.h"
#include "lib/xml.h"

enum {
    ANSWER_MAX = 200 * 1024, /* bytes; slightly below holdfastd's limit */
    FILE_MAX = 32 * 1024,
    ASK_MS = 20000,
    LOG_DAYS = 3,
};

/* --- asking --- */

struct hf_error *machine_ask(struct session *session, const char *what, xmlDoc **reply)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<ask what=\"%s\"/>", what);

    return session_call(session, request, ASK_MS, reply);
}

const char *machine_answer(const xmlNode *node)
{
    const xmlNode *answer = hf_xml_child(node, "answer");

    return answer != NULL && answer->children != NULL ? (const char *)answer->children->content : NULL;
}

/* --- answering --- */

/* The last whole lines of text that fit. */
static const char *tail(const char *text, size_t limit)
{
    size_t length = strlen(text);
    const char *line;

    if (length <= limit)
        return text;
    line = strchr(text + length - limit, '\n');
    return line != NULL ? line + 1 : "";
}

void machine_event_log(struct hf_buf *out)
{
    static const char *const files[] = {HF_STATEDIR "/chronicle.old", HF_STATEDIR "/chronicle"};
    HF_CLEANUP(hf_buf_free) struct hf_buf whole = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++) {
        HF_CLEANUP(hf_freep) char *text = NULL;
        size_t length;

        if (access(files[i], R_OK) != 0)
            continue;
        hf_error_free(session_read_text(files[i], SESSION_TEXT_LIMIT, &text, &length));
        hf_buf_puts(&whole, text != NULL ? text : "");
    }
    hf_buf_puts(out, tail(hf_buf_text(&whole), ANSWER_MAX));
}

static void add_file(struct hf_buf *out, const char *path)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length;
    struct hf_error *error;

    if (access(path, F_OK) != 0)
        return;
    error = session_read_text(path, SESSION_TEXT_LIMIT, &text, &length);
    hf_buf_printf(out, "==> %s <==\n%s\n", path, error != NULL ? hf_error_text(error) : tail(text, FILE_MAX));
    hf_error_free(error);
}

void machine_settings(struct hf_buf *out, bool encoded)
{
    static const char *const files[] = {"/etc/corosync/corosync.conf", HF_SYSCONFDIR "/holdfast/guard.conf",
                                        ARBITER_CONFIG};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(files) && encoded; i++)
        node_files_add(out, files[i]);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(files) && !encoded; i++) {
        HF_CLEANUP(hf_freep) char *text = NULL;
        size_t length;
        struct hf_error *error =
            access(files[i], F_OK) != 0 ? NULL : session_read_text(files[i], FILE_MAX, &text, &length);

        if (text != NULL)
            hf_buf_printf(out, "==> %s %zu <==\n%s\n", files[i], length, text);
        hf_error_free(error);
    }
}

static void add_log(struct hf_buf *out)
{
    struct events events = {.since = time(NULL) - LOG_DAYS * 24 * 3600};
    HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0};
    HF_CLEANUP(hf_freep) char *where = NULL;
    struct hf_error *error = events_add_log(&events, NULL, &where);

    events_sort(&events);
    for (size_t i = 0; i < events.count; i++) {
        time_t seconds = (time_t)(events.event[i].time_ms / 1000);
        char when[64] = "?";
        struct tm parts;

        if (gmtime_r(&seconds, &parts) != NULL)
            strftime(when, sizeof(when), "%F %T", &parts);
        hf_buf_printf(&lines, "%s.%03dZ %s\n", when, (int)(events.event[i].time_ms % 1000),
                      events.event[i].text);
    }
    HF_CLEANUP(hf_freep) char *reason = hf_hints_inline(hf_error_text(error), '\n');

    hf_buf_printf(
        out, "==> log (%s) <==\n%s",
        error != NULL   ? reason
        : where != NULL ? where
                        : "none found",
        tail(hf_buf_text(&lines), out->length < ANSWER_MAX / 2 ? ANSWER_MAX - out->length : ANSWER_MAX / 2));
    hf_error_free(error);
    events_free(&events);
}

/* Masks secrets, which are recognized by their names and by their values in the configuration. */
static void remove_secrets(struct session *session, struct hf_buf *text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(hf_buf_text(text));
    struct secrets secrets = {0};

    hf_error_free(session_cib(session, &cib));
    if (cib != NULL)
        secrets_find(&secrets, xmlDocGetRootElement(cib), masked);
    secrets_erase(&secrets, masked);
    secrets_free(&secrets);
    hf_buf_reset(text);
    hf_buf_puts(text, masked);
}

void machine_report(struct session *session, struct hf_buf *out)
{
    static const char *const files[] = {"/etc/os-release", "/proc/loadavg", "/etc/corosync/corosync.conf",
                                        (HF_SYSCONFDIR "/holdfast/guard.conf"), ARBITER_CONFIG};

    hf_buf_printf(out, "==> version <==\nholdfast %s\n", HF_VERSION);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        add_file(out, files[i]);
    add_log(out);
    remove_secrets(session, out);
}
