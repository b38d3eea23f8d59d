/* tracked.c - see tracked.h. */
#include "daemon/guardd/tracked.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/guard/track_state.h"
#include "lib/user.h"

enum { KERNEL_NAME_MAX = 15, COMMAND_LINE_MAX = 8192 /* more than track_script can hold */ };

/* --- commands --- */

static const char *search_path(void)
{
    const char *path = getenv("PATH");

    return path != NULL ? path : "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
}

static bool is_program(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && S_ISREG(status.st_mode) && access(path, X_OK) == 0;
}

/* The caller frees *path. */
static struct hf_error *find_program(const char *name, char **path)
{
    HF_CLEANUP(hf_freep) char *directories = hf_strdup(strchr(name, '/') != NULL ? "" : search_path());

    for (char *rest = directories, *each; (each = strsep(&rest, ":")) != NULL;) {
        free(*path);
        *path = hf_asprintf("%s%s%s", each, *name == '/' ? "" : "/", name);
        if (is_program(*path))
            return NULL;
    }
    return hf_error_new(HF_REFUSED, "there is no program '%s' on this machine", name);
}

struct hf_error *tracked_check(const struct track_entry *entry)
{
    HF_CLEANUP(hf_freep) char *path = NULL;
    struct hf_child_user user;
    struct hf_error *error = entry->user != NULL ? hf_user_find(entry->user, &user) : NULL;

    return error != NULL ? error : find_program(entry->words[0], &path);
}

/* The agent's variables hold the VIP's parameters, which are not for other users to read. */
static int start_as(const struct hf_child_user *user, const char *path, char *const *words,
                    struct hf_child *child)
{
    const struct passwd *account = getpwuid(user != NULL ? user->uid : getuid());
    const char *name = account != NULL ? account->pw_name : "";
    char *environment[] = {hf_asprintf("PATH=%s", search_path()),
                           hf_asprintf("HOME=%s", account != NULL ? account->pw_dir : "/"),
                           hf_asprintf("USER=%s", name), hf_asprintf("LOGNAME=%s", name), NULL};
    int number = hf_child_start(
        &(struct hf_child_spec){.path = path, .argv = words, .environment = environment, .user = user},
        child);

    for (char **each = environment; *each != NULL; each++)
        free(*each);
    return number;
}

struct hf_error *tracked_start(const struct track_entry *entry, struct hf_child *child)
{
    HF_CLEANUP(hf_freep) char *path = NULL;
    struct hf_child_user found;
    const struct hf_child_user *user = entry->user != NULL ? &found : NULL;
    struct hf_error *error = user != NULL ? hf_user_find(entry->user, &found) : NULL;
    int number;

    if (error == NULL)
        error = find_program(entry->words[0], &path);
    if (error != NULL)
        return error;
    number = start_as(user, path, entry->words, child);
    if (number == ENOEXEC) { /* a script without a #! line */
        char *words[TRACK_WORDS_MAX + 2] = {(char *)"sh", path};

        for (size_t i = 1; entry->words[i] != NULL; i++)
            words[i + 1] = entry->words[i];
        number = start_as(user, "/bin/sh", words, child);
    }
    return number == 0 ? NULL : hf_error_errno(number, "cannot run %s", path);
}

/* --- files --- */

/* Reads up to size - 1 bytes and adds a NUL.  Returns their number, or -1. */
static ssize_t read_start(const char *path, char *text, size_t size)
{
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    ssize_t length = fd < 0 ? -1 : read(fd, text, size - 1);

    if (fd >= 0)
        close(fd);
    text[length > 0 ? length : 0] = '\0';
    return length;
}

enum tracked_content tracked_read_file(const struct track_entry *entry, int64_t *number)
{
    static const char byte_order_mark[] = "\xef\xbb\xbf";
    char text[128] = "";
    ssize_t length = read_start(entry->subject, text, sizeof(text));

    *number = strtoll(text + (memcmp(text, byte_order_mark, 3) == 0 ? 3 : 0), NULL, 0);
    if (length == 0)
        return TRACKED_EMPTY;
    return *number < INT32_MIN || *number > (int64_t)INT32_MAX + 1 ? TRACKED_OUT_OF_RANGE : TRACKED_NUMBER;
}

struct hf_error *tracked_prepare_file(const struct track_entry *entry, bool starting)
{
    bool overwrite = entry->write == TRACK_WRITE_AT_START && starting;
    struct hf_error *error = NULL;
    struct stat status;
    int fd;

    if (entry->write == TRACK_WRITE_NEVER)
        return NULL;
    /* The directory may be writable by others, so no link is followed. */
    fd = open(entry->subject,
              O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC | (overwrite ? 0 : O_EXCL),
              0644);
    if (fd < 0)
        return errno == EEXIST ? NULL : hf_error_errno(errno, "cannot write %s", entry->subject);
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode) || status.st_nlink != 1)
        error = hf_error_new(HF_REFUSED, "cannot write %s: it is not a regular file with one link",
                             entry->subject);
    else if (ftruncate(fd, 0) != 0 || dprintf(fd, "%d\n", entry->initial) < 0)
        error = hf_error_errno(errno, "cannot write %s", entry->subject);
    close(fd);
    return error;
}

/* --- processes --- */

static bool has_name(pid_t pid, const char *name)
{
    char path[32], text[128];
    const char *begin, *end;
    size_t length = strnlen(name, KERNEL_NAME_MAX);

    snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
    read_start(path, text, sizeof(text));
    begin = strchr(text, '(');
    end = strrchr(text, ')');
    return begin != NULL && end == begin + 1 + length && strncmp(begin + 1, name, length) == 0 &&
           strncmp(end, ") Z", 3) != 0;
}

static bool has_command_line(pid_t pid, const struct track_entry *entry)
{
    char path[32], line[COMMAND_LINE_MAX];
    ssize_t length;

    snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)pid);
    length = read_start(path, line, sizeof(line));
    /* A process that has changed its title may leave out the last NUL. */
    return length > 0 && track_matches_command_line(entry, line, (size_t)length + (line[length - 1] != '\0'));
}

int32_t tracked_count_processes(const struct track_entry *entry, pid_t *first)
{
    DIR *directory = opendir("/proc");
    int32_t count = 0;

    *first = 0;
    if (directory == NULL)
        return 0;
    for (const struct dirent *each; (each = readdir(directory)) != NULL;) {
        pid_t pid = (pid_t)strtol(each->d_name, NULL, 10);

        if (pid <= 0 ||
            !(entry->match == TRACK_NAME ? has_name(pid, entry->subject) : has_command_line(pid, entry)))
            continue;
        if (count++ == 0)
            *first = pid;
        if (count >= entry->least && entry->most == INT32_MAX)
            break;
    }
    closedir(directory);
    return count;
}
