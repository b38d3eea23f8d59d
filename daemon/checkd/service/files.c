/* files.c - see files.h. */
#include "daemon/checkd/service/files.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/checkd/account.h"
#include "daemon/checkd/check/tls.h"
#include "lib/alloc.h"
#include "lib/text.h"

enum { PASSWORD_FILE_MOST = 4096 };

static bool may_run(const struct stat *status, const struct hf_child_user *user)
{
    mode_t bits = user->uid == 0                ? S_IXUSR | S_IXGRP | S_IXOTH
                  : user->uid == status->st_uid ? S_IXUSR
                  : user->gid == status->st_gid ? S_IXGRP
                                                : S_IXOTH;

    return S_ISREG(status->st_mode) && (status->st_mode & bits) != 0;
}

/* A command that begins with a path is a script.  Anyone who can write it gains its user's rights and decides
 * which servers get clients. */
static struct hf_error *check_script(const char *command, const char *account)
{
    HF_CLEANUP(hf_freep) char *path = hf_strndup(command, strcspn(command, " \t\n;|&<>"));
    struct hf_child_user user;
    struct hf_error *error = account_find(account, &user);
    struct stat status;

    if (error != NULL || *path != '/')
        return error;
    if (stat(path, &status) != 0)
        return hf_error_new(HF_FAILED, "script %s: %s", path, strerror(errno));
    if (!may_run(&status, &user))
        return hf_error_new(HF_FAILED,
                            "script %s: user %s may not run it\n"
                            "hint: change its mode (chmod o+rx), or add 'user NAME'",
                            path, account == NULL ? "nobody" : account);
    if ((status.st_mode & S_IWOTH) != 0 || (status.st_gid != 0 && (status.st_mode & S_IWGRP) != 0))
        return hf_error_new(HF_FAILED,
                            "script %s is writable by other users\n"
                            "hint: change its mode (chmod go-w)",
                            path);
    return NULL;
}

static struct hf_error *check_commands(const struct notify notify[2])
{
    struct hf_error *error = NULL;

    for (int up = 0; up < 2 && error == NULL; up++)
        if (notify[up].command != NULL)
            error = check_script(notify[up].command, notify[up].user);
    return error;
}

struct hf_error *files_password(const struct check *check, char **password)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error;
    int fd;

    *password = hf_strdup(check->password);
    if (check->password_file == NULL)
        return NULL;
    fd = open(check->password_file, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return hf_error_new(HF_FAILED, "password-file %s: %s", check->password_file, strerror(errno));
    error = hf_text_read(fd, PASSWORD_FILE_MOST, check->password_file, &text);
    close(fd);
    if (error == NULL)
        *password = hf_strndup(hf_buf_text(&text), strcspn(hf_buf_text(&text), "\r\n"));
    return error;
}

static struct hf_error *check_files_of(const struct check *check)
{
    HF_CLEANUP(hf_freep) char *password = NULL;
    struct hf_error *error;

    if (check_runs_command(check))
        return check_script(check->argument, check->user);
    error = files_password(check, &password);
    return error == NULL && check->tls ? check_tls_check_files(check) : error;
}

struct hf_error *files_check(const struct service *service)
{
    const struct check *last = NULL;
    struct hf_error *common = check_commands(service->quorum);

    if (common == NULL)
        common = check_commands(service->notify);
    if (common != NULL)
        return common;

    for (size_t i = 0; i < service->count; i++) {
        const struct check *check = service->servers[i].check;
        struct hf_error *error = check_commands(service->servers[i].notify);

        if (error != NULL)
            return error;
        if (check == last) /* most servers share the service's check */
            continue;
        last = check;
        error = check_files_of(check);
        if (error != NULL)
            return error;
    }
    return NULL;
}
