/* hooks_files.c - see hooks_files.h. */
#include "daemon/guardd/hooks_files.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/durable.h"
#include "lib/file.h"

#define STATES_FILE HOOKS_DIRECTORY "/states"

/* An id may contain a slash, and never a percent sign. */
static char *path_of(const char *id)
{
    char *path = hf_asprintf(HOOKS_DIRECTORY "/%s.hooks", id);

    for (char *at = path + sizeof(HOOKS_DIRECTORY); (at = strchr(at, '/')) != NULL;)
        *at = '%';
    return path;
}

static struct hf_error *write_file(const char *path, const struct hf_buf *bytes)
{
    int number;

    mkdir(HOOKS_DIRECTORY, 0700);
    number = hf_replace_file(path, hf_buf_text(bytes), bytes->length, 0600, (gid_t)-1);
    return number == 0 ? NULL : hf_error_errno(number, "cannot write %s", path);
}

struct hf_error *hooks_file_write(const char *id, char *const *words, int count)
{
    HF_CLEANUP(hf_freep) char *path = path_of(id);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hook_set_clear) struct hook_set set = {0};
    HF_CLEANUP(step_set_clear) struct step_set steps = {0};

    for (int i = 0; i < count; i++)
        if (hook_set_take(&set, words[i]) || step_set_take(&steps, words[i]))
            hf_buf_add(&bytes, words[i], strlen(words[i]) + 1);
    if (hook_set_has(&set, HOOK_INSTANCE) || hook_set_has(&set, HOOK_GROUP) || step_set_has_any(&steps))
        return write_file(path, &bytes);
    return !hooks_file_exists(id) || unlink(path) == 0 ? NULL
                                                       : hf_error_errno(errno, "cannot remove %s", path);
}

bool hooks_file_exists(const char *id)
{
    HF_CLEANUP(hf_freep) char *path = path_of(id);

    return access(path, F_OK) == 0;
}

void hooks_file_read(const char *id, struct hook_set *set)
{
    HF_CLEANUP(hf_freep) char *path = path_of(id);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    hf_read_file(path, SIZE_MAX, &bytes);
    for (size_t at = 0; at < bytes.length; at += strlen(bytes.data + at) + 1)
        hook_set_take(set, bytes.data + at);
}

void hooks_file_read_steps(const char *id, struct step_set *set)
{
    HF_CLEANUP(hf_freep) char *path = path_of(id);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    hf_read_file(path, SIZE_MAX, &bytes);
    for (size_t at = 0; at < bytes.length; at += strlen(bytes.data + at) + 1)
        step_set_take(set, bytes.data + at);
}

struct hf_error *hooks_states_write(const struct hf_buf *text)
{
    return write_file(STATES_FILE, text);
}

void hooks_states_read(struct hf_buf *text)
{
    hf_read_file(STATES_FILE, SIZE_MAX, text);
}
