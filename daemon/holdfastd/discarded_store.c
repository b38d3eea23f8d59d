/* discarded_store.c - see discarded_store.h. */
#include "daemon/holdfastd/discarded_store.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/log.h"
#include "lib/durable.h"
#include "lib/file.h"
#include "lib/xml.h"

enum { KEPT = 8 };

static const char seen_word[] = ".seen";

struct file {
    uint64_t number;
    bool seen;
};

struct files {
    struct file *list; /* ascending */
    size_t count, capacity;
};

/* --- finding the files --- */

static bool parse_name(const char *name, struct file *file)
{
    HF_CLEANUP(hf_freep) char *digits = NULL;
    size_t length = strlen(name), end = sizeof(seen_word) - 1;
    int64_t number;

    if (strncmp(name, GIVENUP_NAME, strlen(GIVENUP_NAME)) != 0)
        return false;
    file->seen = length > end && strcmp(name + length - end, seen_word) == 0;
    digits = hf_strndup(name + strlen(GIVENUP_NAME), length - strlen(GIVENUP_NAME) - (file->seen ? end : 0));
    if (!hf_parse_int64(digits, &number) || number <= 0)
        return false;
    file->number = (uint64_t)number;
    return true;
}

uint64_t discarded_store_number(const char *name)
{
    struct file file;

    return parse_name(name, &file) && !file.seen ? file.number : 0;
}

static int compare_files(const void *one, const void *other)
{
    const struct file *a = one, *b = other;

    return a->number < b->number ? -1 : a->number > b->number;
}

static void find_files(const char *directory, struct files *files)
{
    DIR *stream = opendir(directory);
    const struct dirent *entry;
    struct file file;

    while (stream != NULL && (entry = readdir(stream)) != NULL) {
        if (!parse_name(entry->d_name, &file))
            continue;
        hf_grow(&files->list, &files->capacity, files->count + 1, sizeof(*files->list));
        files->list[files->count++] = file;
    }
    if (stream != NULL)
        closedir(stream);
    if (files->count > 1)
        qsort(files->list, files->count, sizeof(*files->list), compare_files);
}

static void files_free(struct files *files)
{
    free(files->list);
}

static char *path_of(const char *directory, uint64_t number, bool seen)
{
    return hf_asprintf("%s/" GIVENUP_NAME "%" PRIu64 "%s", directory, number, seen ? seen_word : "");
}

/* --- reading --- */

static struct hf_error *load(const char *directory, const struct file *file, struct cib_saved *saved)
{
    HF_CLEANUP(hf_freep) char *path = path_of(directory, file->number, file->seen);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int number = hf_read_file(path, 2 * (size_t)CIB_CONFIGURATION_LIMIT, &text);

    if (number != 0)
        return hf_error_errno(number, "cannot read %s", path);
    return cib_log_get_snapshot(NULL, hf_buf_text(&text), text.length, path, saved);
}

/* Seconds since 1970; 0 if it is not known. */
static int64_t time_of(const struct cib_document *document)
{
    const char *text = hf_xml_get_or(cib_document_root(document), "cib-last-written", "");
    struct tm utc = {0};

    return strptime(text, "%Y-%m-%d %H:%M:%SZ", &utc) == NULL ? 0 : (int64_t)timegm(&utc);
}

static void put_attribute(struct hf_buf *out, const char *name, const struct cib_document *document,
                          const char *from)
{
    hf_buf_printf(out, " %s=\"", name);
    hf_buf_xml(out, hf_xml_get_or(cib_document_root(document), from, ""));
    hf_buf_putc(out, '"');
}

void discarded_store_list(const char *directory, struct hf_buf *out)
{
    HF_CLEANUP(files_free) struct files files = {0};

    find_files(directory, &files);
    for (size_t i = files.count; i-- > 0;) {
        struct cib_saved saved = {0};
        struct hf_error *error = load(directory, &files.list[i], &saved);
        char version[CIB_VERSION_TEXT];

        if (error == NULL) {
            hf_buf_printf(out,
                          "<revision number=\"" GIVENUP_NAME "%" PRIu64 "\" time=\"%" PRId64
                          "\" version=\"%s\" size=\"%zu\"",
                          files.list[i].number, time_of(saved.document),
                          cib_version_text(cib_document_version(saved.document), version),
                          cib_document_size(saved.document));
            put_attribute(out, "origin", saved.document, "update-client");
            put_attribute(out, "user", saved.document, "update-user");
            hf_buf_puts(out, "/>");
        }
        hf_error_free(error); /* reported when this revision is read */
        cib_saved_free(&saved);
    }
}

struct hf_error *discarded_store_read(const char *directory, uint64_t number, struct hf_buf *out)
{
    HF_CLEANUP(files_free) struct files files = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf others = {0};
    struct cib_saved saved = {0};
    struct hf_error *error;

    find_files(directory, &files);
    for (size_t i = 0; i < files.count; i++) {
        if (files.list[i].number != number) {
            hf_buf_printf(&others, "%s" GIVENUP_NAME "%" PRIu64, others.length > 0 ? ", " : "",
                          files.list[i].number);
            continue;
        }
        error = load(directory, &files.list[i], &saved);
        if (error == NULL) {
            HF_CLEANUP(hf_freep) char *text = hf_xml_text(cib_document_configuration(saved.document), false);

            hf_buf_puts(out, text);
        }
        cib_saved_free(&saved);
        return error;
    }
    return hf_error_new(
        HF_REFUSED,
        "there is no revision " GIVENUP_NAME "%" PRIu64
        " on this node, which has %s\nhint: 'holdfast status' shows which node saved the revision",
        number, others.length > 0 ? hf_buf_text(&others) : "no discarded revisions");
}

/* --- writing --- */

struct hf_error *discarded_store_keep(const char *directory, const void *bytes, size_t length)
{
    HF_CLEANUP(files_free) struct files files = {0};
    HF_CLEANUP(hf_freep) char *path = NULL;
    int error;

    find_files(directory, &files);
    path = path_of(directory, files.count == 0 ? 1 : files.list[files.count - 1].number + 1, false);
    error = hf_replace_file(path, bytes, length, 0640, -1);
    for (size_t i = 0; error == 0 && i + KEPT <= files.count; i++) {
        HF_CLEANUP(hf_freep) char *old = path_of(directory, files.list[i].number, files.list[i].seen);

        unlink(old);
    }
    return error == 0 ? NULL : hf_error_errno(error, "cannot write %s", path);
}

void discarded_store_seen(const char *directory, uint64_t number)
{
    HF_CLEANUP(hf_freep) char *before = path_of(directory, number, false);
    HF_CLEANUP(hf_freep) char *after = path_of(directory, number, true);

    if (rename(before, after) == 0)
        hf_sync_folder_of(after);
}

/* --- the status message --- */

/* Omits the command, which may contain values that not every reader of the status may see. */
static char *describe(const struct file *file, const struct cib_document *document)
{
    time_t seconds = (time_t)time_of(document);
    char when[64] = "at an unknown time";
    struct tm parts;

    if (seconds != 0 && localtime_r(&seconds, &parts) != NULL)
        strftime(when, sizeof(when), "%F %T", &parts);
    return hf_asprintf("the cluster discarded a configuration change that this node had (%s, by %s)\n"
                       "hint: to see what is missing, run 'holdfast configure diff " GIVENUP_NAME "%" PRIu64
                       "' on that node",
                       when, hf_xml_get_or(cib_document_root(document), "update-user", "root"), file->number);
}

char *discarded_store_trouble(const char *directory)
{
    HF_CLEANUP(files_free) struct files files = {0};
    struct cib_saved saved = {0};
    struct hf_error *error;
    char *text;
    size_t i = 0;

    find_files(directory, &files);
    while (i < files.count && files.list[i].seen)
        i++;
    if (i == files.count)
        return NULL;
    error = load(directory, &files.list[i], &saved);
    text = error == NULL
               ? describe(&files.list[i], saved.document)
               : hf_asprintf(
                     "the cluster discarded a configuration change that this node had, and the saved copy "
                     "cannot be read: %s",
                     hf_error_text(error));
    hf_error_free(error);
    cib_saved_free(&saved);
    return text;
}
