/* keyring.c - see keyring.h. */
#include "arbiter/keyring.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>

#include "lib/directory.h"
#include "lib/fnv.h"

struct entry {
    struct entry *next;
    struct lock_keys keys; /* count 0: none now */
    struct cluster_usage usage;
    bool seen; /* in this load */
};

struct key_index {
    const char *cluster, *key_id;
    const struct lock_keys *keys;
};

struct keyring {
    struct key_index *index; /* of all keys, sorted */
    size_t index_count, index_capacity;
    struct entry **buckets;
    size_t bucket_count, entries, with_keys;
};

static size_t hash(const char *name)
{
    uint64_t value = hf_fnv64_text(HF_FNV64_START, name);

    return (size_t)(value ^ value >> 32);
}

struct keyring *keyring_new(void)
{
    struct keyring *ring = hf_calloc(1, sizeof(*ring));

    ring->bucket_count = 64;
    ring->buckets = hf_calloc(ring->bucket_count, sizeof(struct entry *));
    return ring;
}

void keyring_free(struct keyring *ring)
{
    if (ring == NULL)
        return;
    for (size_t i = 0; i < ring->bucket_count; i++) {
        for (struct entry *entry = ring->buckets[i], *next; entry != NULL; entry = next) {
            next = entry->next;
            explicit_bzero(entry, sizeof(*entry));
            free(entry);
        }
    }
    free(ring->buckets);
    free(ring->index);
    free(ring);
}

static void grow(struct keyring *ring)
{
    size_t count = ring->bucket_count * 2;
    struct entry **buckets = hf_calloc(count, sizeof(struct entry *));

    for (size_t i = 0; i < ring->bucket_count; i++) {
        for (struct entry *entry = ring->buckets[i], *next; entry != NULL; entry = next) {
            struct entry **at = &buckets[hash(lock_keys_identity(&entry->keys)) & (count - 1)];

            next = entry->next;
            entry->next = *at;
            *at = entry;
        }
    }
    free(ring->buckets);
    ring->buckets = buckets;
    ring->bucket_count = count;
}

static struct entry *find(const struct keyring *ring, const char *cluster)
{
    struct entry *entry = ring->buckets[hash(cluster) & (ring->bucket_count - 1)];

    while (entry != NULL && strcmp(lock_keys_identity(&entry->keys), cluster) != 0)
        entry = entry->next;
    return entry;
}

static struct entry *get(struct keyring *ring, const char *cluster)
{
    struct entry *entry = find(ring, cluster), **at;

    if (entry != NULL)
        return entry;
    if (ring->entries++ >= ring->bucket_count)
        grow(ring);
    entry = hf_calloc(1, sizeof(*entry));
    strcpy(entry->keys.cluster, cluster);
    at = &ring->buckets[hash(cluster) & (ring->bucket_count - 1)];
    entry->next = *at;
    *at = entry;
    return entry;
}

static void load_file(struct keyring *ring, const char *path, keyring_complain *complain, void *context)
{
    struct lock_keys keys;
    struct hf_error *error HF_CLEANUP(hf_error_freep) = lock_keys_read(path, &keys);
    struct entry *entry;

    if (error != NULL) {
        complain(context, hf_error_text(error));
        return;
    }
    entry = get(ring, lock_keys_identity(&keys));
    if (entry->seen) {
        char *text HF_CLEANUP(hf_freep) = hf_asprintf(
            "ignoring %s: cluster %s has another key file here\n"
            "hint: a second cluster with the same name needs an 'identity NAME' line in its key file",
            path, lock_keys_identity(&keys));

        complain(context, text);
    } else {
        entry->keys = keys;
        entry->seen = true;
    }
    explicit_bzero(&keys, sizeof(keys));
}

static int compare_keys(const void *a, const void *b)
{
    const struct key_index *one = a, *other = b;
    int order = strcmp(one->key_id, other->key_id);

    return order != 0 ? order : strcmp(one->cluster, other->cluster);
}

static void index_keys(struct keyring *ring, const struct lock_keys *keys)
{
    hf_grow(&ring->index, &ring->index_capacity, ring->index_count + keys->count, sizeof(*ring->index));
    for (unsigned i = 0; i < keys->count; i++)
        ring->index[ring->index_count++] = (struct key_index){keys->cluster, keys->keys[i].id, keys};
}

struct hf_error *keyring_load(struct keyring *ring, const char *dir, keyring_complain *complain,
                              void *context)
{
    DIR *directory = opendir(dir);
    const struct dirent *file;
    int failed;

    if (directory == NULL)
        return hf_error_errno(errno, "cannot read the lock keys in %s", dir);
    for (size_t i = 0; i < ring->bucket_count; i++)
        for (struct entry *entry = ring->buckets[i]; entry != NULL; entry = entry->next)
            entry->seen = false;
    while ((file = hf_directory_next(directory, &failed)) != NULL) {
        if (lock_key_is_file_name(file->d_name)) {
            char *path HF_CLEANUP(hf_freep) = hf_asprintf("%s/%s", dir, file->d_name);

            load_file(ring, path, complain, context);
        }
    }
    closedir(directory);
    ring->with_keys = ring->index_count = 0;
    for (size_t i = 0; i < ring->bucket_count; i++)
        for (struct entry *entry = ring->buckets[i]; entry != NULL; entry = entry->next) {
            /* An incomplete listing does not show that a key was removed. */
            if (!entry->seen && failed == 0)
                entry->keys.count = 0;
            ring->with_keys += entry->keys.count > 0;
            index_keys(ring, &entry->keys);
        }
    if (ring->index_count > 0)
        qsort(ring->index, ring->index_count, sizeof(*ring->index), compare_keys);
    return failed == 0 ? NULL : hf_error_errno(failed, "cannot read the lock keys in %s", dir);
}

size_t keyring_count(const struct keyring *ring)
{
    return ring->with_keys;
}

const struct lock_keys *keyring_find(const struct keyring *ring, const char *identity)
{
    const struct entry *entry = find(ring, identity);

    return entry != NULL && entry->keys.count > 0 ? &entry->keys : NULL;
}

const struct lock_keys *keyring_match(const struct keyring *ring, const char *cluster, const char *key_id)
{
    const struct key_index wanted = {.cluster = cluster, .key_id = key_id}, *found = NULL;

    if (ring->index_count > 0)
        found = bsearch(&wanted, ring->index, ring->index_count, sizeof(wanted), compare_keys);
    return found != NULL ? found->keys : NULL;
}

struct cluster_usage *keyring_usage(struct keyring *ring, const char *identity)
{
    return &get(ring, identity)->usage;
}
