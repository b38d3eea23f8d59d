/* store.c - see store.h. */
#include "cli/files/store.h"

#include <dirent.h>
#include <errno.h>
#include <unistd.h>

#include "cli/files/disk.h"
#include "lib/durable.h"
#include "lib/file.h"
#include "lib/hex.h"
#include "lib/random.h"

enum { SALT_BYTES = 16 };

struct hf_error *store_write(const char *store, const char *name, const struct hf_buf *bytes)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", store, name);
    int number = mkdir(store, 0700) == 0 ? hf_sync_folder_of(store) : errno;

    if (number == 0 || number == EEXIST)
        number = hf_replace_file(path, hf_buf_text(bytes), bytes->length, 0600, (gid_t)-1);
    return number == 0 ? NULL : hf_error_errno(number, "cannot write to %s", store);
}

struct hf_error *store_put(const char *store, const struct hf_buf *bytes)
{
    char digest[HF_SHA256_TEXT];

    hf_sha256_text(hf_buf_text(bytes), bytes->length, digest);
    return store_has(store, digest) ? NULL : store_write(store, digest, bytes);
}

struct hf_error *store_put_file(const char *store, const char *path, const struct hf_buf *bytes)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = manifest_decode(hf_buf_text(bytes), &manifest);

    if (invalid == NULL)
        return hf_error_new(HF_REFUSED, "cannot manage %s: it contains a list of managed files", path);
    return store_put(store, bytes);
}

struct hf_error *store_get(const char *store, const char *digest, struct hf_buf *bytes)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", store, digest);
    int number = files_is_digest(digest) ? hf_read_file(path, FILES_MANIFEST_LIMIT, bytes) : EINVAL;
    char actual[HF_SHA256_TEXT];

    if (number != 0)
        return hf_error_errno(number, "cannot read a stored version in %s", store);
    hf_sha256_text(hf_buf_text(bytes), bytes->length, actual);
    return strcmp(actual, digest) == 0 ? NULL
                                       : hf_error_new(HF_FAILED, "a stored version in %s is damaged", store);
}

bool store_has(const char *store, const char *digest)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = store_get(store, digest, &bytes);

    return error == NULL;
}

struct hf_error *store_put_manifest(const char *store, const struct manifest *manifest, struct stamp *stamp)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    char bytes[SALT_BYTES], salt[2 * SALT_BYTES + 1];

    hf_random(bytes, sizeof(bytes));
    hex_put(salt, bytes, sizeof(bytes));
    manifest_encode(manifest, salt, &text);
    if (text.length > FILES_MANIFEST_LIMIT)
        return hf_error_new(HF_REFUSED, "the paths and commands of the managed files exceed %d MiB",
                            FILES_MANIFEST_LIMIT / FILES_MIB);
    *stamp = stamp_of(manifest, &text);
    return store_put(store, &text);
}

struct hf_error *store_get_manifest(const char *store, const struct stamp *stamp, struct manifest *manifest)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error = store_get(store, stamp->digest, &text);
    struct stamp actual;

    if (error != NULL)
        return error;
    hf_error_free(manifest_decode(hf_buf_text(&text), manifest));
    actual = stamp_of(manifest, &text);
    if (stamp_equal(&actual, stamp))
        return NULL;
    manifest_clear(manifest);
    return hf_error_new(HF_REFUSED, "the list of managed files is invalid");
}

struct stamp store_current(const char *store, struct manifest *manifest)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/current", store);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct stamp stamp = stamp_parse(hf_read_file(path, FILES_PATH_LIMIT, &text) == 0 ? text.data : NULL);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = store_get_manifest(store, &stamp, manifest);

    return error == NULL ? stamp : (struct stamp){0};
}

struct hf_error *store_set_current(const char *store, const struct stamp *stamp)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hf_buf_puts(&text, stamp->text);
    return store_write(store, "current", &text);
}

void store_collect_garbage(const char *store)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    struct stamp stamp = store_current(store, &manifest);
    DIR *directory = stamp.serial == 0 ? NULL : opendir(store);

    if (directory == NULL)
        return;
    for (const struct dirent *file; (file = readdir(directory)) != NULL;)
        if (files_is_digest(file->d_name) && strcmp(file->d_name, stamp.digest) != 0 &&
            !manifest_has_digest(&manifest, file->d_name))
            unlinkat(dirfd(directory), file->d_name, 0);
    closedir(directory);
}

struct hf_error *store_install(const char *store, const struct file_entry *entry,
                               const struct manifest *known)
{
    HF_CLEANUP(hf_freep) char *kept = hf_asprintf(FILES_REPLACED "%s", entry->path);
    HF_CLEANUP(disk_file_clear) struct disk_file old = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct hf_error *error;

    if (disk_compare(entry) == NULL)
        return NULL;
    error = store_get(store, entry->digest, &bytes);
    if (error == NULL)
        error = disk_read(entry->path, &old);
    if (error == NULL && old.exists && known != NULL && !manifest_has_digest(known, old.digest))
        error = disk_write(&(struct file_entry){.path = kept, .owner = "0:0", .mode = 0600}, &old.bytes);
    return error != NULL ? error : disk_write(entry, &bytes);
}
