/* sources.c - see sources.h. */
#include "cli/files/sources.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/files/disk.h"
#include "cli/files/store.h"
#include "lib/directory.h"
#include "lib/user.h"

char *source_absolute(const char *word)
{
    HF_CLEANUP(hf_freep) char *here = *word == '/' ? NULL : getcwd(NULL, 0);
    HF_CLEANUP(hf_freep) char *whole = hf_asprintf("%s/%s", here != NULL ? here : "", word);
    struct hf_buf path = {0};

    for (char *rest = whole, *name; (name = strsep(&rest, "/")) != NULL;) {
        HF_CLEANUP(hf_freep) char *resolved = NULL;

        if (*name == '\0' || strcmp(name, ".") == 0)
            continue;
        hf_buf_printf(&path, "/%s", name);
        resolved = strcmp(name, "..") == 0 ? realpath(path.data, NULL) : NULL;
        if (resolved != NULL) {
            hf_buf_reset(&path);
            hf_buf_puts(&path, resolved[1] != '\0' ? resolved : "");
        }
    }
    if (path.length == 0)
        hf_buf_putc(&path, '/');
    return hf_buf_take(&path);
}

static char *source_path(const struct source_options *options, const char *path)
{
    HF_CLEANUP(hf_freep) char *joined = hf_asprintf("%s%s", options->root != NULL ? options->root : "", path);

    return source_absolute(joined);
}

/* --- selecting --- */

/* These files are volatile, differ between nodes, or are replaced by other commands. */
static bool is_reserved(const char *path)
{
    static const char *const patterns[] = {"/dev/*",
                                           "/proc/*",
                                           "/run/*",
                                           "/sys/*",
                                           "/etc/corosync/*",
                                           (HF_STATEDIR "/*"),
                                           (HF_STATEDIR "-arbiter/*"),
                                           "*/etc/holdfast/guard.conf",
                                           "*/etc/holdfast/arbiter.conf",
                                           "*/etc/holdfast/arbiter.key",
                                           "*/etc/holdfast/web.conf",
                                           "*/etc/holdfast/lock-keys/*"};

    for (size_t i = 0; path != NULL && i < HF_ARRAY_LENGTH(patterns); i++)
        if (fnmatch(patterns[i], path, 0) == 0)
            return true;
    return false;
}

static struct hf_error *select_file(const struct push *push, const char *path, struct manifest *selection)
{
    HF_CLEANUP(hf_freep) char *resolved = realpath(path, NULL);

    if (!files_is_path(path))
        return hf_error_new(
            HF_REFUSED,
            "invalid path '%.80s'\nhint: use at most %d bytes of UTF-8, without control characters", path,
            FILES_PATH_LIMIT);
    if (is_reserved(path) || is_reserved(resolved))
        return hf_error_new(HF_REFUSED, "cannot manage %s: the system or the cluster maintains it", path);
    if (survey_is_on_shared_storage(&(struct survey){.cib = xmlDocGetRootElement(push->cib)}, path))
        return hf_error_new(HF_REFUSED, "cannot manage %s: it is on a file system that the cluster mounts",
                            path);
    manifest_add(selection, &(struct file_entry){.path = path});
    return manifest_apply_limits(selection);
}

struct hf_error *source_select_any(const struct push *push, const struct source_options *options,
                                   const char *path, struct manifest *selection)
{
    HF_CLEANUP(hf_freep) char *source = source_path(options, path);
    DIR *directory = options->from != NULL || options->node != NULL ? NULL : opendir(source);
    struct hf_error *error = NULL;
    int number = 0;

    if (directory == NULL)
        return select_file(push, path, selection);
    for (const struct dirent *file;
         error == NULL && (file = hf_directory_next(directory, &number)) != NULL;) {
        HF_CLEANUP(hf_freep) char *below = hf_asprintf("%s/%s", path[1] != '\0' ? path : "", file->d_name);

        /* A link to a directory could form a loop, so it is treated as a file and refused later. */
        if (file->d_type == DT_LNK)
            error = select_file(push, below, selection);
        else if (strcmp(file->d_name, ".") != 0 && strcmp(file->d_name, "..") != 0)
            error = source_select_any(push, options, below, selection);
    }
    closedir(directory);
    return number != 0 ? hf_error_errno(number, "cannot read %s", source) : error;
}

size_t source_select_managed(const struct push *push, const char *path, struct manifest *selection)
{
    size_t count = 0;

    MANIFEST_EACH (entry, &push->before) {
        if (!files_is_within(entry->path, path))
            continue;
        manifest_add(selection, &(struct file_entry){.path = entry->path});
        count++;
    }
    return count;
}

/* Whether the path is in the directory, or is a link to one of certbot's files there. */
static bool comes_from(const char *path, const char *directory)
{
    static const char *const names[] = {"cert", "chain", "fullchain", "privkey"};
    HF_CLEANUP(hf_freep) char *resolved = realpath(path, NULL);

    for (size_t i = 0; resolved != NULL && i < HF_ARRAY_LENGTH(names); i++) {
        HF_CLEANUP(hf_freep)
        char *link = hf_asprintf("%s/%s.pem", directory, names[i]), *target = realpath(link, NULL);

        if (target != NULL && strcmp(target, resolved) == 0)
            return true;
    }
    return *path != '\0' && files_is_within(path, directory);
}

void source_select_renewed(const struct push *push, const char *directory, struct manifest *selection)
{
    MANIFEST_EACH (entry, &push->before) {
        HF_CLEANUP(hf_freep) char *sources = hf_strdup(entry->sources);

        if (comes_from(entry->path, directory))
            manifest_add(selection, &(struct file_entry){.path = entry->path});
        for (char *rest = sources, *source; (source = strsep(&rest, ",")) != NULL;)
            if (comes_from(source, directory))
                manifest_add(selection, &(struct file_entry){.path = entry->path, .sources = entry->sources});
    }
}

/* --- reading --- */

static struct hf_error *read_one(const struct push *push, const char *path, struct disk_file *file)
{
    struct hf_error *error = disk_read(path, file);
    int64_t changed_ns = file->status.st_ctim.tv_sec * INT64_C(1000000000) + file->status.st_ctim.tv_nsec;

    if (error != NULL)
        return error;
    if (!file->exists && manifest_find(&push->before, path, 0) != NULL)
        return hf_error_new(
            HF_REFUSED,
            "%s does not exist\n"
            "hint: 'holdfast file restore PATH' recreates it; 'holdfast file remove PATH' stops managing it",
            path);
    if (!file->exists)
        return hf_error_new(HF_REFUSED, "%s does not exist", path);
    if (push->waited_since_ns != 0 && changed_ns >= push->waited_since_ns)
        return hf_error_new(HF_CONFLICT,
                            "%s changed while this command waited for another push\n"
                            "hint: an overwritten edit is saved in " FILES_REPLACED,
                            path);
    return NULL;
}

/* Concatenates the files of --from, and lists their absolute paths in `names'. */
static struct hf_error *read_several(const struct push *push, const char *from, struct disk_file *all,
                                     struct hf_buf *names)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(from);

    all->status.st_mode = 0755;
    all->owner = disk_owner(0, 0);
    for (char *rest = list, *name; (name = strsep(&rest, ",")) != NULL;) {
        HF_CLEANUP(hf_freep) char *path = source_absolute(name);
        HF_CLEANUP(disk_file_clear) struct disk_file part = {0};
        struct hf_error *error = read_one(push, path, &part);

        if (error != NULL)
            return error;
        all->status.st_mode &= part.status.st_mode;
        hf_buf_add(&all->bytes, hf_buf_text(&part.bytes), part.bytes.length);
        hf_buf_printf(names, "%s%s", names->length > 0 ? "," : "", path);
        if (all->bytes.length > FILES_SIZE_LIMIT)
            return hf_error_new(HF_REFUSED, "the sources exceed the limit of %d MiB",
                                FILES_SIZE_LIMIT / FILES_MIB);
    }
    hf_sha256_text(hf_buf_text(&all->bytes), all->bytes.length, all->digest);
    return NULL;
}

static struct hf_error *set_with_options(struct push *push, const struct source_options *options,
                                         struct file_entry entry)
{
    HF_CLEANUP(hf_freep) char *owner = NULL;

    if (options->owner != NULL) {
        struct hf_child_user user;
        struct hf_error *error = hf_user_find(options->owner, &user);

        if (error != NULL)
            return error;
        owner = disk_owner(user.uid, user.gid);
        entry.owner = owner;
    }
    if (options->mode != NULL)
        entry.mode = strtol(options->mode, NULL, 8);
    entry.validate = options->validate;
    entry.reload = options->reload;
    push_set(push, &entry);
    return manifest_apply_limits(&push->after);
}

static struct hf_error *read_remote(struct push *push, const struct source_options *options, const char *path)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("offer %s", path), *answer = NULL;
    HF_CLEANUP(manifest_clear) struct manifest offer = {0};
    struct hf_error *error = peer_call(push->session, options->node, request, &answer);

    if (error == NULL)
        error = manifest_decode(answer, &offer);
    if (error == NULL && offer.count == 1) {
        struct file_entry entry = offer.entry[0];

        entry.sources = NULL;
        return set_with_options(push, options, entry);
    }
    return hf_error_wrap(error != NULL ? error : hf_error_new(HF_FAILED, "invalid answer"), "node %s",
                         options->node);
}

struct hf_error *source_read(struct push *push, const struct source_options *options,
                             const struct file_entry *selected, bool remember, struct hf_buf *bytes)
{
    const char *path = selected->path, *from = *selected->sources != '\0' ? selected->sources : options->from;
    const struct file_entry *managed = manifest_find(&push->before, path, 0);
    HF_CLEANUP(hf_freep) char *source = source_path(options, path), *directories = disk_directories(path);
    HF_CLEANUP(disk_file_clear) struct disk_file file = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    struct file_entry entry;
    struct hf_error *error;

    if (options->node != NULL)
        return read_remote(push, options, path);
    error = from != NULL ? read_several(push, from, &file, &names) : read_one(push, source, &file);
    if (error != NULL)
        return error;
    entry = disk_file_entry(&file, path);
    entry.directories = directories;
    entry.sources = remember ? names.data : NULL;
    if (from != NULL && managed != NULL) {
        entry.owner = managed->owner;
        entry.mode = managed->mode;
    }
    hf_buf_add(bytes, hf_buf_text(&file.bytes), file.bytes.length);
    error = set_with_options(push, options, entry);
    return error != NULL || push->read_only ? error : store_put_file(FILES_STORE, path, &file.bytes);
}

/* --- links between managed files --- */

static bool is_same_file(const char *target, const char *path)
{
    HF_CLEANUP(hf_freep) char *resolved = realpath(path, NULL);

    return resolved != NULL && strcmp(resolved, target) == 0;
}

static void include_links_to(struct push *push, const char *path, const struct manifest *selection,
                             struct manifest *links)
{
    const struct file_entry *old = manifest_find(&push->before, path, 0);
    const struct file_entry *new = manifest_find(&push->after, path, 0);
    HF_CLEANUP(hf_freep) char *target = realpath(path, NULL);

    if (target == NULL || new == NULL || (old != NULL && file_entry_same(old, new)))
        return;
    MANIFEST_EACH (other, &push->before) {
        struct file_entry link = *new;

        link.path = other->path;
        link.directories = other->directories;
        if (manifest_find(selection, other->path, 0) == NULL && is_same_file(target, other->path))
            manifest_add(links, &link);
    }
}

void source_include_links(struct push *push, struct manifest *selection)
{
    HF_CLEANUP(manifest_clear) struct manifest links = {0};

    MANIFEST_EACH (selected, selection)
        include_links_to(push, selected->path, selection, &links);
    MANIFEST_EACH (link, &links) {
        struct file_entry entry = *link;

        entry.sources = entry.validate = entry.reload = NULL;
        push_set(push, &entry);
        manifest_add(selection, &(struct file_entry){.path = link->path});
    }
}
