/* sysctl.c - see sysctl.h. */
#include "daemon/checkd/kernel/sysctl.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/log.h"

enum { VALUE_MOST = 128 };

struct setting {
    char *name, *before;
    char *wanted; /* NULL: saved by an earlier daemon and not requested since */
};

struct sysctls {
    char *root, *memory;
    struct setting *at;
    size_t count, capacity;
};

/* --- the kernel --- */

/* Reads a setting, with single spaces between numbers.  On failure, returns false and sets errno. */
static bool read_value(const struct sysctls *settings, const char *name, char value[VALUE_MOST])
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", settings->root, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t got = fd < 0 ? -1 : read(fd, value, VALUE_MOST - 1);

    if (fd >= 0)
        close(fd);
    if (got < 0)
        return false;
    value[got] = '\0';
    value[strcspn(value, "\n")] = '\0';
    for (char *tab = value; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';
    return true;
}

static struct hf_error *write_value(const struct sysctls *settings, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", settings->root, name);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool written = fd >= 0 && write(fd, value, strlen(value)) == (ssize_t)strlen(value);
    struct hf_error *error = written ? NULL : hf_error_errno(errno, "cannot set %s to %s", path, value);

    if (fd >= 0)
        close(fd);
    return error;
}

/* --- saved values --- */

static struct setting *add(struct sysctls *settings, const char *name, const char *before)
{
    hf_grow(&settings->at, &settings->capacity, settings->count + 1, sizeof(*settings->at));
    settings->at[settings->count] = (struct setting){hf_strdup(name), hf_strdup(before), NULL};
    return &settings->at[settings->count++];
}

static struct setting *find(const struct sysctls *settings, const char *name)
{
    for (size_t i = 0; i < settings->count; i++)
        if (strcmp(settings->at[i].name, name) == 0)
            return &settings->at[i];
    return NULL;
}

static void clear(struct setting *setting)
{
    free(setting->name);
    free(setting->before);
    free(setting->wanted);
}

static void forget(struct sysctls *settings, struct setting *setting)
{
    struct setting gone = *setting;

    *setting = settings->at[--settings->count];
    clear(&gone);
}

static void remember(const struct sysctls *settings)
{
    HF_CLEANUP(hf_freep) char *new = hf_asprintf("%s.new", settings->memory);
    FILE *file = settings->count == 0 ? NULL : fopen(new, "we");

    if (settings->count == 0) {
        unlink(settings->memory);
        return;
    }
    for (size_t i = 0; file != NULL && i < settings->count; i++)
        fprintf(file, "%s %s\n", settings->at[i].name, settings->at[i].before);
    if (file == NULL || fclose(file) != 0 || rename(new, settings->memory) != 0)
        hf_warn("cannot write %s: %s", settings->memory, strerror(errno));
}

struct sysctls *sysctls_new(const char *root, const char *memory)
{
    struct sysctls *settings = hf_calloc(1, sizeof(*settings));
    FILE *file = fopen(memory, "re");
    char name[VALUE_MOST], value[VALUE_MOST];

    settings->root = hf_strdup(root);
    settings->memory = hf_strdup(memory);
    while (file != NULL && fscanf(file, "%127s %127[^\n]", name, value) == 2)
        add(settings, name, value);
    if (file != NULL)
        fclose(file);
    return settings;
}

void sysctls_free(struct sysctls *settings)
{
    if (settings == NULL)
        return;
    for (size_t i = 0; i < settings->count; i++)
        clear(&settings->at[i]);
    free(settings->at);
    free(settings->root);
    free(settings->memory);
    free(settings);
}

/* --- changing settings --- */

struct hf_error *sysctls_want(struct sysctls *settings, const char *name, const char *value)
{
    struct setting *setting = find(settings, name);
    char is[VALUE_MOST];
    struct hf_error *error = NULL;

    if (value == NULL) {
        if (setting == NULL)
            return NULL;
        error = write_value(settings, name, setting->before);
        forget(settings, setting);
        remember(settings);
        return error;
    }
    if (!read_value(settings, name, is))
        return hf_error_errno(errno, "this kernel has no setting %s", name);
    if (setting == NULL) {
        setting = add(settings, name, is);
        remember(settings);
    }
    free(setting->wanted);
    setting->wanted = hf_strdup(value);
    return strcmp(is, value) == 0 ? NULL : write_value(settings, name, value);
}

void sysctls_compare(struct sysctls *settings, struct repairs *repairs, int64_t now)
{
    for (size_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->at[i];
        char is[VALUE_MOST];

        if (setting->wanted == NULL || !read_value(settings, setting->name, is) ||
            strcmp(is, setting->wanted) == 0)
            continue;
        repairs_add(repairs, now, "%s was %s", setting->name, is);
        hf_error_free(write_value(settings, setting->name, setting->wanted));
    }
}

void sysctls_restore(struct sysctls *settings)
{
    for (size_t i = 0; i < settings->count; i++) {
        struct setting *setting = &settings->at[i];

        hf_error_free(write_value(settings, setting->name, setting->before));
        clear(setting);
    }
    settings->count = 0;
    remember(settings);
}
