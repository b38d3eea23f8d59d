/* manifest.c - see manifest.h. */
#include "cli/files/manifest.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/fields.h"
#include "lib/utf8.h"

#define FORMAT "holdfast-files 1"

/* The fields of an entry, in their stored order. */
#define TEXTS(e)                                                                                             \
    &(e).path, &(e).digest, &(e).owner, &(e).directories, &(e).sources, &(e).validate, &(e).reload, &(e).node
#define NUMBERS(e) &(e).version, &(e).mode, &(e).size, &(e).time, &(e).serial

enum { NUMBER_DIGITS = 15 };

/* Returns -1 for anything but a decimal number. */
static int64_t parse_number(const char *text)
{
    size_t digits = text == NULL ? 0 : strspn(text, "0123456789");

    return digits == 0 || digits > NUMBER_DIGITS || text[digits] != '\0' ? -1 : strtoll(text, NULL, 10);
}

bool files_is_digest(const char *text)
{
    return strspn(text, "0123456789abcdef") == HF_SHA256_TEXT - 1 && text[HF_SHA256_TEXT - 1] == '\0';
}

bool files_is_field(const char *text)
{
    return hf_utf8_is_valid(text, HF_CHARS_LINE) && strchr(text, '\t') == NULL;
}

bool files_is_path(const char *path)
{
    HF_CLEANUP(hf_freep) char *closed = hf_asprintf("%s/", path);

    return *path == '/' && strlen(path) <= FILES_PATH_LIMIT && files_is_field(path) &&
           strstr(closed, "//") == NULL && strstr(closed, "/./") == NULL && strstr(closed, "/../") == NULL;
}

bool files_is_within(const char *path, const char *top)
{
    size_t length = strcmp(top, "/") == 0 ? 0 : strlen(top);

    return strncmp(path, top, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/* --- stamps --- */

struct stamp stamp_parse(const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy;
    struct stamp stamp = {.serial = parse_number(strsep(&rest, ":"))};

    if (stamp.serial < 1 || parse_number(strsep(&rest, ":")) < 0 || rest == NULL || !files_is_digest(rest))
        return (struct stamp){0};
    snprintf(stamp.text, sizeof(stamp.text), "%s", text);
    memcpy(stamp.digest, rest, sizeof(stamp.digest));
    return stamp;
}

struct stamp stamp_of(const struct manifest *manifest, const struct hf_buf *encoded)
{
    struct stamp stamp = {.serial = manifest->serial};
    size_t files = 0;

    MANIFEST_EACH (entry, manifest)
        files++;
    hf_sha256_text(hf_buf_text(encoded), encoded->length, stamp.digest);
    snprintf(stamp.text, sizeof(stamp.text), "%" PRId64 ":%zu:%s", stamp.serial, files, stamp.digest);
    return stamp;
}

bool stamp_equal(const struct stamp *a, const struct stamp *b)
{
    return strcmp(a->text, b->text) == 0;
}

/* --- entries --- */

bool file_entry_same(const struct file_entry *a, const struct file_entry *b)
{
    return strcmp(a->digest, b->digest) == 0 && strcmp(a->owner, b->owner) == 0 && a->mode == b->mode;
}

static int entry_compare(const struct file_entry *a, const struct file_entry *b)
{
    int order = strcmp(a->path, b->path);

    return order != 0 ? order : (a->version < b->version) - (a->version > b->version);
}

static void manifest_delete(struct manifest *manifest, size_t at)
{
    const char **texts[] = {TEXTS(manifest->entry[at])};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        hf_freep(texts[i]);
    manifest->count--;
    memmove(manifest->entry + at, manifest->entry + at + 1,
            (manifest->count - at) * sizeof(*manifest->entry));
}

void manifest_add(struct manifest *manifest, const struct file_entry *entry)
{
    struct file_entry copy = *entry;
    const char **texts[] = {TEXTS(copy)};
    size_t at = manifest->count;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        *texts[i] = hf_strdup(*texts[i] != NULL ? *texts[i] : "");
    while (at > 0 && entry_compare(&manifest->entry[at - 1], &copy) >= 0)
        at--;
    if (at < manifest->count && entry_compare(&manifest->entry[at], &copy) == 0)
        manifest_delete(manifest, at);
    hf_grow(&manifest->entry, &manifest->capacity, manifest->count + 1, sizeof(copy));
    memmove(manifest->entry + at + 1, manifest->entry + at, (manifest->count - at) * sizeof(copy));
    manifest->entry[at] = copy;
    manifest->count++;
}

void manifest_remove(struct manifest *manifest, const char *path)
{
    for (size_t i = manifest->count; i-- > 0;)
        if (strcmp(manifest->entry[i].path, path) == 0)
            manifest_delete(manifest, i);
}

void manifest_clear(struct manifest *manifest)
{
    while (manifest->count > 0)
        manifest_delete(manifest, manifest->count - 1);
    free(manifest->entry);
    *manifest = (struct manifest){0};
}

const struct file_entry *manifest_find(const struct manifest *manifest, const char *path, int64_t version)
{
    for (size_t i = 0; i < manifest->count; i++)
        if (strcmp(manifest->entry[i].path, path) == 0 &&
            (version == 0 || manifest->entry[i].version == version))
            return &manifest->entry[i];
    return NULL;
}

/* Whether the entry has at least this many newer versions. */
static bool is_superseded(const struct manifest *manifest, size_t at, size_t times)
{
    return at >= times && strcmp(manifest->entry[at].path, manifest->entry[at - times].path) == 0;
}

const struct file_entry *manifest_next(const struct manifest *manifest, const struct file_entry *after)
{
    for (size_t i = after == NULL ? 0 : (size_t)(after - manifest->entry) + 1; i < manifest->count; i++)
        if (!is_superseded(manifest, i, 1))
            return &manifest->entry[i];
    return NULL;
}

bool manifest_has_digest(const struct manifest *manifest, const char *digest)
{
    for (size_t i = 0; i < manifest->count; i++)
        if (strcmp(manifest->entry[i].digest, digest) == 0)
            return true;
    return false;
}

void manifest_changes(const struct manifest *from, const struct manifest *to, struct manifest *changes)
{
    MANIFEST_EACH (entry, to) {
        const struct file_entry *old = manifest_find(from, entry->path, 0);

        if (old == NULL || old->serial != entry->serial || !file_entry_same(old, entry))
            manifest_add(changes, entry);
    }
}

/* Returns false if the history is within its limit. */
static bool drop_oldest(struct manifest *manifest)
{
    int64_t total = 0;
    size_t oldest = 0;

    for (size_t i = 0; i < manifest->count; i++) {
        total += manifest->entry[i].size;
        if (is_superseded(manifest, i, 1) &&
            (oldest == 0 || manifest->entry[i].serial < manifest->entry[oldest].serial))
            oldest = i;
    }
    if (total <= FILES_HISTORY_LIMIT || oldest == 0)
        return false;
    manifest_delete(manifest, oldest);
    return true;
}

struct hf_error *manifest_apply_limits(struct manifest *manifest)
{
    int64_t total = 0, files = 0;

    MANIFEST_EACH (entry, manifest) {
        total += entry->size;
        files++;
    }
    if (files > FILES_COUNT_LIMIT)
        return hf_error_new(HF_REFUSED, "cannot manage more than %d files", FILES_COUNT_LIMIT);
    if (total > FILES_TOTAL_LIMIT)
        return hf_error_new(HF_REFUSED, "the managed files would exceed the limit of %d MiB",
                            FILES_TOTAL_LIMIT / FILES_MIB);
    for (size_t i = manifest->count; i-- > 0;)
        if (is_superseded(manifest, i, FILES_VERSIONS_LIMIT))
            manifest_delete(manifest, i);
    while (drop_oldest(manifest))
        continue;
    return NULL;
}

/* --- encoding --- */

void manifest_encode(const struct manifest *manifest, const char *salt, struct hf_buf *text)
{
    hf_buf_printf(text, FORMAT "\t%" PRId64 "\t%s\n", manifest->serial, salt);
    for (size_t at = 0; at < manifest->count; at++) {
        const char **texts[] = {TEXTS(manifest->entry[at])};
        const int64_t *numbers[] = {NUMBERS(manifest->entry[at])};

        hf_buf_puts(text, "file");
        for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
            hf_field_put(text, *texts[i]);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++)
            hf_buf_printf(text, "\t%" PRId64, *numbers[i]);
        hf_buf_putc(text, '\n');
    }
}

static bool decode_entry(char *line, struct manifest *manifest)
{
    struct file_entry entry = {0};
    const char **texts[] = {TEXTS(entry)};
    int64_t *numbers[] = {NUMBERS(entry)};
    bool valid = hf_utf8_is_valid(line, HF_CHARS_LINE) && strcmp(hf_field_next(&line), "file") == 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        *texts[i] = hf_field_next(&line);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++) {
        *numbers[i] = parse_number(hf_field_next(&line));
        valid = valid && *numbers[i] >= 0;
    }
    if (!valid || !files_is_path(entry.path) || (*entry.digest != '\0' && !files_is_digest(entry.digest)) ||
        entry.mode > 07777 || entry.size > FILES_SIZE_LIMIT ||
        manifest->count >= (size_t)FILES_COUNT_LIMIT * FILES_VERSIONS_LIMIT)
        return false;
    manifest_add(manifest, &entry);
    return true;
}

struct hf_error *manifest_decode(const char *text, struct manifest *manifest)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy, *line = strsep(&rest, "\n");
    bool valid = strcmp(hf_field_next(&line), FORMAT) == 0;

    manifest->serial = parse_number(hf_field_next(&line));
    while (valid && rest != NULL && *rest != '\0')
        valid = decode_entry(strsep(&rest, "\n"), manifest);
    if (valid && rest != NULL && manifest->serial >= 0)
        return NULL;
    manifest_clear(manifest);
    return hf_error_new(HF_FAILED, "the list of managed files is damaged or has an unknown format");
}
