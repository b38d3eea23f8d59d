/* opener.c - see opener.h.  A request is a path.  The reply is an errno value, or 0 and a descriptor. */
#include "daemon/copy/opener.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/capability.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "proto/conf/guard_conf.h"
#include "proto/conf/server_paths.h"
#include "lib/buf.h"
#include "lib/descriptor.h"
#include "lib/ini.h"
#include "lib/privilege.h"
#include "lib/program.h"

#define NAME "holdfast-keys"

enum { TEXT_MAX = 128 * 1024 };

/* --- the process that stays root --- */

/* allowed: paths, each followed by a NUL. */
static bool opener_allows(const struct hf_buf *allowed, const char *path)
{
    for (size_t at = 0; at < allowed->length; at += strlen(allowed->data + at) + 1)
        if (strcmp(allowed->data + at, path) == 0)
            return true;
    return false;
}

/* Earlier paths stay allowed, because holdfast-copy keeps its configuration if the new one is unusable. */
static void opener_learn(struct hf_buf *allowed, const char *path)
{
    struct guard_config config;

    guard_config_init(&config);
    hf_error_free(guard_config_read(path, &config));

    const char *const files[] = {
        path, GUARD_ARRANGED, GUARD_NETWORKS, config.key, config.certificate, config.private_key, config.ca};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        if (files[i] != NULL && !opener_allows(allowed, files[i]))
            hf_buf_add(allowed, files[i], strlen(files[i]) + 1);
    guard_config_free(&config);
}

static struct hf_error *opener_serve(int channel, const char *config)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf allowed = {0};
    /* Containers usually have only the second of these capabilities. */
    int capability =
        prctl(PR_CAPBSET_READ, CAP_DAC_READ_SEARCH) == 1 ? CAP_DAC_READ_SEARCH : CAP_DAC_OVERRIDE;
    struct hf_error *error = hf_privilege_limit(1U << capability);
    char path[PATH_MAX];
    ssize_t got;

    while (error == NULL && (got = TEMP_FAILURE_RETRY(recv(channel, path, sizeof(path) - 1, 0))) > 0) {
        HF_CLEANUP(hf_descriptors_close) struct hf_descriptors file = {0};
        int number = EACCES;

        path[got] = '\0';
        if (strcmp(path, config) == 0 || !opener_allows(&allowed, path))
            opener_learn(&allowed, config);
        if (opener_allows(&allowed, path)) {
            file.at[0] = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
            file.count = file.at[0] >= 0;
            number = file.count > 0 ? 0 : errno;
        }
        if (!hf_descriptors_send(channel, &number, sizeof(number), &file))
            break;
    }
    return error;
}

struct hf_error *opener_start(struct opener *opener, const char *config)
{
    int ends[2], number;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        return hf_error_errno(errno, "cannot start " NAME);
    *opener = (struct opener){.config = config, .channel = ends[0], .pid = fork()};
    number = errno;
    if (opener->pid == 0) {
        close(ends[0]);
        close(STDIN_FILENO); /* the connection to holdfastd */
        prctl(PR_SET_NAME, NAME);
        _exit(hf_daemon_fail(NAME, opener_serve(ends[1], config)));
    }
    close(ends[1]);
    if (opener->pid > 0)
        return NULL;
    close(ends[0]);
    return hf_error_errno(number, "cannot start " NAME);
}

void opener_stop(struct opener *opener)
{
    close(opener->channel);
    TEMP_FAILURE_RETRY(waitpid(opener->pid, NULL, 0));
}

/* --- the unprivileged side --- */

/* If an optional file does not exist, the copy's path stays empty. */
static struct hf_error *opener_fetch(const struct opener *opener, const char *path, bool optional,
                                     struct hf_file_copy *copy)
{
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors file = {0};
    int number = 0;

    if (!hf_descriptors_send(opener->channel, path, strlen(path) + 1, &file) ||
        hf_descriptors_receive(opener->channel, &number, sizeof(number), 0, &file) != sizeof(number))
        return hf_error_new(HF_FAILED, "cannot read %s: " NAME " has ended", path);
    if (number == 0 && file.count == 0)
        number = EMFILE;
    if (number == 0 && !hf_file_copy_make(file.at[0], copy))
        number = errno;
    return number == 0 || (optional && number == ENOENT) ? NULL
                                                         : hf_error_errno(number, "cannot read %s", path);
}

/* Makes an error name the original file instead of its copy.  Takes the error, which may be NULL. */
static struct hf_error *opener_rename(struct hf_error *error, const struct hf_file_copy *copy,
                                      const char *path)
{
    const char *text = hf_error_text(error), *at = copy->path[0] != '\0' ? strstr(text, copy->path) : NULL;
    struct hf_error *renamed;

    if (at == NULL)
        return error;
    renamed =
        hf_error_new(hf_error_kind(error), "%.*s%s%s", (int)(at - text), text, path, at + strlen(copy->path));
    hf_error_free(error);
    return renamed;
}

struct hf_error *opener_read(const struct opener *opener, const char *path, bool optional, char **text)
{
    HF_CLEANUP(hf_file_copy_free) struct hf_file_copy copy = {0};
    struct hf_error *error = opener_fetch(opener, path, optional, &copy);

    if (error == NULL && copy.path[0] == '\0')
        *text = hf_strdup("");
    else if (error == NULL)
        error = hf_ini_read(copy.path, TEXT_MAX, text);
    return opener_rename(error, &copy, path);
}

struct hf_error *opener_new_tls(void *opener, const struct tls_client_config *config,
                                struct tls_client **client)
{
    struct tls_client_config copied = *config;
    struct {
        const char *original, **field;
        struct hf_file_copy copy;
    } files[] = {{.field = &copied.key_file},
                 {.field = &copied.certificate},
                 {.field = &copied.private_key},
                 {.field = &copied.ca}};
    size_t count = config->key_file != NULL ? 1 : HF_ARRAY_LENGTH(files);
    struct hf_error *error = NULL;

    for (size_t i = 0; i < count && error == NULL; i++) {
        files[i].original = *files[i].field;
        if (files[i].original == NULL)
            continue;
        error = opener_fetch(opener, files[i].original, false, &files[i].copy);
        *files[i].field = files[i].copy.path;
    }
    if (error == NULL)
        error = tls_client_new(&copied, client);
    while (count-- > 0) {
        error = opener_rename(error, &files[count].copy, files[count].original);
        hf_file_copy_free(&files[count].copy);
    }
    return error;
}
