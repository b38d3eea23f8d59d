/* keydir.c - see keydir.h. */
#include "proto/lock/keydir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/lock/command.h"
#include "lib/directory.h"
#include "lib/durable.h"

static bool keydir_same_cluster(const struct lock_keys *one, const struct lock_keys *other)
{
    bool shared = false;

    for (unsigned i = 0; i < one->count; i++)
        for (unsigned k = 0; k < other->count; k++)
            shared |= memcmp(one->keys[i].secret, other->keys[k].secret, LOCK_KEY_BYTES) == 0;
    return shared && strcmp(one->cluster, other->cluster) == 0;
}

/* Appends the identities of the other files to taken, one on each line. */
static struct hf_error *keydir_scan(const char *directory, const struct lock_keys *keys,
                                    struct keydir_entry *entry, struct hf_buf *taken)
{
    DIR *listing = opendir(directory);
    const struct dirent *file;
    int failed = errno;

    while (listing != NULL && (file = hf_directory_next(listing, &failed)) != NULL) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", directory, file->d_name);
        HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL;
        HF_CLEANUP(lock_keys_wipe) struct lock_keys found = {0};

        if (!lock_key_is_file_name(file->d_name))
            continue;
        invalid = lock_keys_read(path, &found);
        if (invalid == NULL && entry->path == NULL && keydir_same_cluster(&found, keys)) {
            entry->path = HF_STEAL(path);
            entry->keys = found;
        } else {
            entry->others++;
            hf_buf_printf(taken, "%s\n", lock_keys_identity(&found));
        }
    }
    if (listing != NULL)
        closedir(listing);
    return failed == 0 ? NULL : hf_error_errno(failed, "cannot read the lock keys in %s", directory);
}

/* An identity may contain slashes, and may begin with a dot, which would hide the file from the server. */
static char *keydir_path(const char *directory, const char *identity)
{
    HF_CLEANUP(hf_freep) char *name = hf_strdup(identity);

    for (char *at = name; *at != '\0'; at++)
        if (*at == '/' || (*at == '.' && at == name))
            *at = '_';
    return hf_asprintf("%s/%s.key", directory, name);
}

static void keydir_choose(const char *directory, const char *cluster, const char *taken,
                          struct keydir_entry *entry)
{
    snprintf(entry->keys.cluster, sizeof(entry->keys.cluster), "%s", cluster);
    for (unsigned next = 2;; next++) {
        const char *identity = lock_keys_identity(&entry->keys);
        HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%s\n", identity);
        HF_CLEANUP(hf_freep) char *suffix = hf_asprintf("@%u", next);
        struct stat status;

        entry->path = keydir_path(directory, identity);
        if (lstat(entry->path, &status) != 0 && strstr(taken, line) == NULL)
            return;
        hf_freep(&entry->path);
        snprintf(entry->keys.identity, sizeof(entry->keys.identity), "%.*s%s",
                 FRAME_NAME_MAX - (int)strlen(suffix), cluster, suffix);
    }
}

struct hf_error *keydir_claim(const char *directory, const char *status_socket, const struct lock_keys *keys,
                              struct keydir_entry *entry)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf taken = {0};
    struct hf_error *error;

    entry->lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    entry->is_locked = entry->lock >= 0;
    if (entry->lock < 0 || flock(entry->lock, LOCK_EX) != 0)
        return hf_error_errno(errno,
                              "cannot open the key directory %s\n"
                              "hint: create it with 'systemd-tmpfiles --create'",
                              directory);
    hf_buf_putc(&taken, '\n');
    error = keydir_scan(directory, keys, entry, &taken);
    if (error != NULL || entry->path != NULL)
        return error;
    if (status_socket != NULL)
        error = arbiter_list_records(status_socket, &taken);
    if (error == NULL)
        keydir_choose(directory, keys->cluster, hf_buf_text(&taken), entry);
    return error;
}

struct hf_error *keydir_replace(struct keydir_entry *entry, const struct lock_keys *keys)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct stat directory;
    /* The lock server's user is in the directory's group. */
    bool shares = geteuid() == 0 && fstat(entry->lock, &directory) == 0;
    int failed;

    if (strcmp(keys->cluster, entry->keys.cluster) != 0)
        return hf_error_new(HF_REFUSED, "the key is for cluster %s, not for %s", keys->cluster,
                            entry->keys.cluster);
    entry->keys.count = keys->count;
    memcpy(entry->keys.keys, keys->keys, sizeof(keys->keys));
    lock_keys_format(&entry->keys, &text);
    failed = hf_replace_file(entry->path, text.data, text.length, shares ? 0640 : 0600,
                             shares ? directory.st_gid : (gid_t)-1);
    explicit_bzero(text.data, text.length);
    return failed == 0 ? NULL : hf_error_errno(failed, "cannot write %s", entry->path);
}

struct hf_error *keydir_add(struct keydir_entry *entry, const struct lock_keys *keys)
{
    HF_CLEANUP(lock_keys_wipe) struct lock_keys all = *keys;

    for (unsigned i = 0; i < entry->keys.count && all.count < LOCK_KEYS_MAX; i++)
        if (lock_keys_find(&all, entry->keys.keys[i].id) == NULL)
            all.keys[all.count++] = entry->keys.keys[i];
    return keydir_replace(entry, &all);
}

void keydir_release(struct keydir_entry *entry)
{
    if (entry->is_locked)
        close(entry->lock);
    free(entry->path);
    explicit_bzero(entry, sizeof(*entry));
}
