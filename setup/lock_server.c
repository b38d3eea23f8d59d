/* lock_server.c - see lock_server.h. */
#include "setup/lock_server.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/clock.h"
#include "proto/lock/command.h"
#include "proto/lock/config.h"
#include "lib/child.h"
#include "lib/socket.h"
#include "setup/machine.h"

#define PROGRAM HF_SBINDIR "/holdfast-arbiterd"
#define USER "holdfast-arbiter"

enum { POLL_MS = 100, UNIT_WAIT_MS = 90000, DETACHED_WAIT_MS = 10000 };

/* The caller calls globfree(). */
static void lock_server_find_keys(const struct arbiter_config *config, glob_t *found)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("%s/*.key", config->key_dir);

    *found = (glob_t){0};
    glob(pattern, 0, NULL, found);
}

/* A server that was just started needs a moment before it listens. */
static struct hf_error *lock_server_reload(const struct arbiter_config *config, int wait_ms)
{
    struct hf_error *error = arbiter_reload(config->status_socket);

    for (int waited = 0; error != NULL && waited < wait_ms; waited += POLL_MS) {
        hf_error_free(error);
        hf_sleep_ms(POLL_MS);
        error = arbiter_reload(config->status_socket);
    }
    return error;
}

/* --- without systemd --- */

/* Lets the server's group read the keys, as tmpfiles.d does under systemd. */
static struct hf_error *lock_server_share_keys(const struct arbiter_config *config, uid_t user, gid_t group)
{
    struct hf_error *error = NULL;
    glob_t found;

    hf_make_folder_of(config->key_dir);
    if (mkdir(config->key_dir, 0750) != 0 && errno != EEXIST)
        return hf_error_errno(errno, "cannot create %s", config->key_dir);
    if (user == geteuid())
        return NULL;
    if (chown(config->key_dir, (uid_t)-1, group) != 0)
        return hf_error_errno(errno, "cannot let the lock server read %s", config->key_dir);
    lock_server_find_keys(config, &found);
    for (size_t i = 0; i < found.gl_pathc && error == NULL; i++)
        if (lchown(found.gl_pathv[i], (uid_t)-1, group) != 0 ||
            fchmodat(AT_FDCWD, found.gl_pathv[i], 0640, AT_SYMLINK_NOFOLLOW) != 0)
            error = hf_error_errno(errno, "cannot let the lock server read %s", found.gl_pathv[i]);
    globfree(&found);
    return error;
}

/* A directory that exists keeps its owner. */
static struct hf_error *lock_server_make_directory(const char *path, mode_t mode, uid_t user, gid_t group)
{
    if (mkdir(path, mode) == 0 ? chown(path, user, group) == 0 : errno == EEXIST)
        return NULL;
    return hf_error_errno(errno, "cannot create %s", path);
}

/* Returns 0 or an errno value. */
static int lock_server_detach(uid_t user, gid_t group)
{
    char *argv[] = {(char *)"holdfast-arbiterd", NULL};
    pid_t child = fork();
    int status;

    if (child == 0) {
        if (user != geteuid() && (setgroups(0, NULL) != 0 || setgid(group) != 0 || setuid(user) != 0))
            _exit(errno);
        _exit(hf_child_detach(PROGRAM, argv));
    }
    if (child < 0 || waitpid(child, &status, 0) < 0)
        return errno;
    return WIFEXITED(status) ? WEXITSTATUS(status) : ECHILD;
}

/* The server runs as the owner of its state.  For a new state, root prefers the server's own user. */
static void lock_server_choose_user(const struct arbiter_config *config, uid_t *user, gid_t *group)
{
    const struct passwd *own = getpwnam(USER);
    struct stat state;

    *user = geteuid();
    *group = getegid();
    if (*user == 0 && stat(config->state_dir, &state) == 0) {
        *user = state.st_uid;
        *group = state.st_gid;
    } else if (*user == 0 && own != NULL) {
        *user = own->pw_uid;
        *group = own->pw_gid;
    }
}

static struct hf_error *lock_server_launch(const struct arbiter_config *config)
{
    HF_CLEANUP(hf_freep) char *socket_path = hf_strdup(config->status_socket);
    struct hf_error *error;
    uid_t user;
    gid_t group;
    int number;

    lock_server_choose_user(config, &user, &group);
    error = lock_server_share_keys(config, user, group);
    if (error == NULL)
        error = lock_server_make_directory(config->state_dir, 0700, user, group);
    if (error == NULL)
        error = lock_server_make_directory(dirname(socket_path), 0750, user, group);
    if (error != NULL)
        return error;
    number = lock_server_detach(user, group);
    if (number != 0)
        return hf_error_errno(number, "cannot start " PROGRAM);
    return hf_error_wrap(lock_server_reload(config, DETACHED_WAIT_MS),
                         "the lock server did not start\n"
                         "hint: run 'holdfast-arbiterd -f' to see why");
}

static struct hf_error *lock_server_start_alone(const struct arbiter_config *config, bool *unsupervised)
{
    struct hf_error *error = lock_server_reload(config, 0);
    struct stat socket;

    if (error != NULL) {
        hf_error_free(error);
        *unsupervised = true;
        return lock_server_launch(config);
    }
    /* The socket belongs to the user that the server runs as. */
    if (stat(config->status_socket, &socket) != 0)
        return hf_error_errno(errno, "cannot examine %s", config->status_socket);
    error = lock_server_share_keys(config, socket.st_uid, socket.st_gid);
    return error != NULL ? error : lock_server_reload(config, 0);
}

/* --- with and without systemd --- */

static struct hf_error *lock_server_start_unit(const struct arbiter_config *config)
{
    struct hf_error *error = machine_make_users();

    if (error == NULL)
        error = machine_run("systemctl", "enable", "--now", "holdfast-arbiterd", NULL);
    return error != NULL ? error : lock_server_reload(config, UNIT_WAIT_MS);
}

struct hf_error *lock_server_start(bool *unsupervised)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};

    arbiter_config_here(&config);
    return machine_has_systemd() ? lock_server_start_unit(&config)
                                 : lock_server_start_alone(&config, unsupervised);
}

struct hf_error *lock_server_claim(const char *key_file, struct keydir_entry *entry)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    struct hf_error *error = key_file != NULL ? lock_keys_read(key_file, &keys)
                                              : hf_error_new(HF_REFUSED, "this node has no lock key");

    arbiter_config_here(&config);
    return error != NULL ? error : keydir_claim(config.key_dir, NULL, &keys, entry);
}

struct records {
    bool own, others;
};

static struct records lock_server_records(const struct keydir_entry *entry)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct records found = {0};

    arbiter_config_here(&config);
    error = arbiter_list_records(config.status_socket, &list);
    /* A stopped server cannot tell.  Only clusters with certificates are served without a key file. */
    found.others = error != NULL && config.ca != NULL;
    for (char *rest = list.data; rest != NULL && *rest != '\0';) {
        if (strcmp(strsep(&rest, "\n"), lock_keys_identity(&entry->keys)) == 0)
            found.own = true;
        else
            found.others = true;
    }
    return found;
}

bool lock_server_has_record(const struct keydir_entry *entry)
{
    return lock_server_records(entry).own;
}

struct hf_error *lock_server_reset(const struct keydir_entry *entry)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    struct hf_error *error;

    arbiter_config_here(&config);
    if (entry->others > 0 || lock_server_records(entry).others)
        return hf_error_new(HF_REFUSED,
                            "the lock server there also serves other clusters, so it cannot be reset");
    /* Whatever supervises the server might start it again while its records are being removed. */
    if (!machine_has_systemd())
        return hf_error_new(HF_FAILED,
                            "the arbiter has outdated records of the cluster %s\n"
                            "hint: stop holdfast-arbiterd, empty %s, start it and join again",
                            entry->keys.cluster, config.state_dir);
    error = machine_run("systemctl", "stop", "holdfast-arbiterd", NULL);
    return error != NULL ? error
                         : machine_run("sh", "-c", "rm -rf -- \"${1:?}\"/*", "sh", config.state_dir, NULL);
}
