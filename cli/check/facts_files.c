/* facts_files.c - see facts.h: digests of the files that must be equal on all nodes.
 *
 * A file may contain a password, which a plain digest would let a reader of the CIB guess. Published digests
 * are therefore keyed with corosync's key. Without a key, only the size of such a file is published. */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/files/disk.h"
#include "cli/files/steps.h"
#include "daemon/cib/query.h"

enum { PUBLISHED_DIGITS = 16, KEY_ID_DIGITS = 8 };

struct content {
    char shared[HF_SHA256_TEXT]; /* the digest of the part that must be equal on all nodes, or "" */
    char digest[HF_SHA256_TEXT];
    int64_t size, modified;
    bool guessable; /* it may contain a secret, and no long random key */
};

static int content_read(const char *path, struct content *content)
{
    struct stat status;
    struct hf_sha256 *hash;
    char bytes[16384];
    ssize_t got;
    int fd;

    if (stat(path, &status) != 0)
        return errno == ENOENT || errno == ENOTDIR ? ENOENT : EACCES;
    fd = S_ISREG(status.st_mode) ? open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
    if (fd < 0)
        return EACCES;
    *content = (struct content){
        .size = status.st_size, .modified = status.st_mtime, .guessable = (status.st_mode & S_IROTH) == 0};
    hash = hf_sha256_begin();
    while ((got = read(fd, bytes, sizeof(bytes))) > 0) {
        hf_sha256_add(hash, bytes, (size_t)got);
        if (memmem(bytes, (size_t)got, "PRIVATE KEY-----", strlen("PRIVATE KEY-----")) != NULL)
            content->guessable = false;
    }
    hf_sha256_end_text(hash, content->digest);
    close(fd);
    return got == 0 ? 0 : EIO;
}

int survey_digest(const char *path, char digest[HF_SHA256_TEXT])
{
    struct content content = {0};
    int error = content_read(path, &content);

    memcpy(digest, content.digest, HF_SHA256_TEXT);
    return error;
}

static void keyed_digest(const char *key, const char *text, size_t digits, char digest[HF_SHA256_TEXT])
{
    HF_CLEANUP(hf_freep) char *input = hf_asprintf("holdfast file fact\n%s\n%s", key, text);

    hf_sha256_text(input, strlen(input), digest);
    digest[digits] = '\0';
}

/* The cluster's own files need no key: they are either not secret or random. */
static void content_write(struct survey *survey, const char *path, struct content *content,
                          const xmlNode *primitive)
{
    const char *key = primitive != NULL ? survey->key : "";
    char method[HF_SHA256_TEXT] = "";

    if (survey->published && primitive != NULL && *key == '\0' && content->guessable) {
        snprintf(method, sizeof(method), "size");
        fact_format_number(content->digest, content->size);
    } else if (survey->published) {
        keyed_digest(key, "", KEY_ID_DIGITS, method);
        keyed_digest(key, content->digest, PUBLISHED_DIGITS, content->digest);
        if (content->shared[0] != '\0')
            keyed_digest(key, content->shared, PUBLISHED_DIGITS, content->shared);
    }
    if (content->shared[0] != '\0')
        SURVEY_FACT(survey, FACT_FILE, path, content->digest, FACT_NUMBER(content->modified), "", method,
                    content->shared);
    else
        SURVEY_FACT(survey, FACT_FILE, path, content->digest, FACT_NUMBER(content->modified),
                    hf_xml_get_or(primitive, "id", ""), method);
}

static bool may_differ(const struct survey *survey, const char *path, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) char *patterns = hf_strdup(cib_meta(primitive, "node-specific-files"));

    for (char *rest = patterns, *pattern; (pattern = strsep(&rest, " ")) != NULL;)
        if (fnmatch(pattern, path, 0) == 0)
            return true;
    return primitive != NULL && survey_is_on_shared_storage(survey, path);
}

void survey_file(struct survey *survey, const char *path, const xmlNode *primitive)
{
    struct content content = {0};
    int error;

    survey_watch(survey, path);
    if (may_differ(survey, path, primitive))
        return;
    error = content_read(path, &content);
    if (error == 0)
        content_write(survey, path, &content, primitive);
    else if (error == ENOENT)
        SURVEY_FACT(survey, FACT_FILE, path, "-", "0", hf_xml_get_or(primitive, "id", ""));
}

void survey_file_set(struct survey *survey, const char *directory, char *const *paths, size_t count,
                     const xmlNode *primitive)
{
    struct hf_sha256 *hash = hf_sha256_begin();
    struct content all = {0}, one = {0};

    for (size_t i = 0; i < count; i++) {
        survey_watch(survey, paths[i]);
        if (may_differ(survey, paths[i], primitive) || content_read(paths[i], &one) != 0)
            continue;
        hf_sha256_add(hash, paths[i], strlen(paths[i]) + 1);
        hf_sha256_add(hash, one.digest, sizeof(one.digest));
        all.size += one.size;
        all.modified = one.modified > all.modified ? one.modified : all.modified;
        all.guessable = all.guessable || one.guessable;
    }
    hf_sha256_end_text(hash, all.digest);
    content_write(survey, directory, &all, primitive);
}

void survey_managed_files(struct survey *survey)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};

    survey_watch(survey, FILES_STORE "/current");
    survey_watch(survey, FILES_JOURNAL);
    if (access(FILES_JOURNAL, F_OK) == 0)
        return;
    store_current(FILES_STORE, &manifest);
    MANIFEST_EACH (entry, &manifest) {
        const char *difference = disk_compare(entry);

        survey_watch(survey, entry->path);
        if (difference != NULL)
            SURVEY_FACT(survey, FACT_FILE_MODIFIED, entry->path, difference);
    }
}

void survey_file_text(struct survey *survey, const char *path, const char *text, const char *shared)
{
    struct content content = {0};

    if (content_read(path, &content) != 0)
        return;
    hf_sha256_text(text, strlen(text), content.digest);
    hf_sha256_text(shared, strlen(shared), content.shared);
    content_write(survey, path, &content, NULL);
}
