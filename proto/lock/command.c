/* command.c - see command.h. */
#include "proto/lock/command.h"

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/file.h"
#include "proto/lock/key.h"
#include "lib/buf.h"
#include "lib/socket.h"

enum { ANSWER_SECONDS = 10, START_MS = 5000, POLL_MS = 50 };

static const char usual_socket[] = "/run/holdfast-arbiter/status";

/* The lock server has a user of its own, which has the socket's directory. */
static struct hf_error *check_server(const char *path, int fd)
{
    char *folder HF_CLEANUP(hf_freep) = hf_strdup(path);
    char *slash = strrchr(folder, '/');
    struct ucred peer;
    socklen_t length = sizeof(peer);
    struct stat status;

    if (slash != NULL)
        *slash = '\0';
    if (slash != NULL && slash != folder && stat(folder, &status) == 0 &&
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) == 0 && peer.uid == status.st_uid)
        return NULL;
    return hf_socket_check_peer(path, fd);
}

static struct hf_error *open_socket(const char *path, int *result)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct timeval limit = {.tv_sec = ANSWER_SECONDS};
    int fd;

    if (strlen(path) >= sizeof(address.sun_path))
        return hf_error_new(HF_USAGE, "socket path '%s' is too long", path);
    strcpy(address.sun_path, path);
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return hf_error_errno(errno, "cannot create a socket");
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0) {
        struct hf_error *error = hf_error_errno(errno,
                                                "no lock server answers at %s\n"
                                                "hint: check that holdfast-arbiterd is running",
                                                path);

        close(fd);
        return error;
    }

    struct hf_error *error = check_server(path, fd);

    if (error != NULL)
        close(fd);
    else
        *result = fd;
    return error;
}

/* systemctl returns before the server has created its socket.  An old socket may be left from a crash. */
static void await_start(const char *socket_path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};

    snprintf(address.sun_path, sizeof(address.sun_path), "%s", socket_path != NULL ? socket_path : usual_socket);
    for (int waited = 0; waited < START_MS; waited += POLL_MS) {
        int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        bool absent = connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0 &&
                      (errno == ENOENT || errno == ECONNREFUSED);

        close(fd);
        if (!absent)
            return;
        hf_sleep_ms(POLL_MS);
    }
}

/* Asks the lock server; *answer is what follows the line `ok'. */
static struct hf_error *ask(const char *path, const char *request, struct hf_buf *answer)
{
    char *end;
    int fd, number;
    struct hf_error *error = open_socket(path != NULL ? path : usual_socket, &fd);

    if (error != NULL)
        return error;
    if (write(fd, request, strlen(request)) < 0) {
        close(fd);
        return hf_error_errno(errno, "cannot send the request to the lock server");
    }
    number = hf_read_all(fd, SIZE_MAX, answer);
    close(fd);
    if (number != 0)
        return hf_error_new(HF_TIMED_OUT, "the lock server did not answer within %d s", ANSWER_SECONDS);
    if (strncmp(hf_buf_text(answer), "error ", 6) == 0) {
        end = strchr(answer->data, '\n');
        return hf_error_new(HF_REFUSED, "%.*s", (int)(end != NULL ? end - answer->data - 6 : 200),
                            answer->data + 6);
    }
    if (strncmp(hf_buf_text(answer), "ok\n", 3) != 0)
        return hf_error_new(HF_FAILED, "the lock server sent an invalid answer");
    return NULL;
}

struct hf_error *arbiter_status(const char *socket_path, bool json, FILE *out)
{
    struct hf_buf answer HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error = ask(socket_path, json ? "status json\n" : "status text\n", &answer);

    if (error == NULL)
        fputs(answer.data + 3, out);
    return error;
}

static struct hf_error *print_metrics(const char *socket_path)
{
    struct hf_buf answer HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error = ask(socket_path, "metrics\n", &answer);

    if (error == NULL)
        fputs(answer.data + 3, stdout);
    return error;
}

struct hf_error *arbiter_summary(const char *socket_path, struct lock_summary *summary)
{
    struct hf_buf answer HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error = ask(socket_path, "status json\n", &answer);

    if (error == NULL)
        *summary = lock_summary_parse(hf_buf_text(&answer));
    return error;
}

struct hf_error *arbiter_list_records(const char *socket_path, struct hf_buf *identities)
{
    struct lock_summary summary HF_CLEANUP(lock_summary_clear) = {0};
    struct hf_error *error = arbiter_summary(socket_path, &summary);

    for (size_t i = 0; i < summary.count; i++)
        if (summary.clusters[i].has_record)
            hf_buf_printf(identities, "%s\n", summary.clusters[i].identity);
    return error;
}

static struct hf_error *ask_patiently(const char *path, const char *request, struct hf_buf *answer)
{
    await_start(path);
    return ask(path, request, answer);
}

static struct hf_error *check_name(const char *cluster)
{
    return frame_name_ok(cluster)
               ? NULL
               : hf_error_new(
                     HF_USAGE,
                     "invalid cluster name '%s': expected at most %d letters, digits and . _ - : @ /",
                     cluster, FRAME_NAME_MAX);
}

struct hf_error *arbiter_teach(const char *socket_path, const char *cluster, const char *term)
{
    struct hf_buf answer HF_CLEANUP(hf_buf_free) = {0};
    char *request HF_CLEANUP(hf_freep) = hf_asprintf("teach %s %s\n", cluster, term);
    struct hf_error *error = check_name(cluster);

    if (error == NULL && (strspn(term, "0123456789") != strlen(term) || *term == '\0' || strlen(term) > 20))
        error = hf_error_new(HF_USAGE, "invalid term '%s': expected a number", term);
    return error != NULL ? error : ask_patiently(socket_path, request, &answer);
}

struct hf_error *arbiter_new_cluster(const char *socket_path, const char *cluster)
{
    struct hf_buf answer HF_CLEANUP(hf_buf_free) = {0};
    char *request HF_CLEANUP(hf_freep) = hf_asprintf("new %s\n", cluster);
    struct hf_error *error = check_name(cluster);

    return error != NULL ? error : ask_patiently(socket_path, request, &answer);
}

struct hf_error *arbiter_reload(const char *socket_path)
{
    const char *path = socket_path != NULL ? socket_path : usual_socket;
    struct ucred peer = {0};
    socklen_t length = sizeof(peer);
    int fd;
    struct hf_error *error = open_socket(path, &fd);

    if (error != NULL)
        return error;
    if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) != 0 || peer.pid <= 0 ||
        kill(peer.pid, SIGHUP) != 0)
        error = hf_error_errno(errno, "cannot tell the lock server at %s to read its keys", path);
    close(fd);
    return error;
}

static int finish(struct hf_error *error)
{
    int status = (int)hf_error_kind(error);

    if (error != NULL)
        fprintf(stderr, "%s\n", hf_error_text(error));
    hf_error_free(error);
    return status;
}

/* Like finish(), but prints the result message on success. */
HF_PRINTF(2, 3) static int report(struct hf_error *error, const char *format, ...)
{
    va_list arguments;

    if (error == NULL) {
        va_start(arguments, format);
        vprintf(format, arguments);
        va_end(arguments);
        putchar('\n');
    }
    return finish(error);
}

static int usage(const char *text)
{
    fprintf(stderr, "usage: %s\n", text);
    return HF_USAGE;
}

static int status_command(int argc, char **argv)
{
    const char *path = NULL;
    bool json = false;

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--json") == 0)
            json = true;
        else if (strcmp(argv[i], "--socket") == 0 && i + 1 < argc)
            path = argv[++i];
        else
            return usage("status [--json] [--socket PATH]");
    }
    return finish(arbiter_status(path, json, stdout));
}

int arbiter_command(int argc, char **argv)
{
    const char *path = NULL;

    if (argc >= 1 && strcmp(argv[0], "status") == 0)
        return status_command(argc, argv);
    if (argc >= 3 && strcmp(argv[argc - 2], "--socket") == 0) {
        path = argv[argc - 1];
        argc -= 2;
    }
    if (argc == 1 && strcmp(argv[0], "metrics") == 0)
        return finish(print_metrics(path));
    if (argc == 3 && strcmp(argv[0], "teach") == 0)
        return report(arbiter_teach(path, argv[1], argv[2]), ARBITER_TEACH_RESULT, argv[1], argv[2]);
    if (argc == 2 && strcmp(argv[0], "new") == 0)
        return report(arbiter_new_cluster(path, argv[1]), ARBITER_NEW_RESULT, argv[1]);
    return usage("status [--json] | metrics | teach CLUSTER TERM | new CLUSTER; each with [--socket PATH]");
}

int lock_key_command(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (argv[i][0] == '-' && argv[i][1] != '\0')
            return finish(hf_error_new(HF_USAGE, "unknown option '%s'", argv[i]));
    if (argc == 3 && strcmp(argv[0], "new") == 0)
        return report(lock_key_new(argv[2], argv[1]), LOCK_KEY_NEW_RESULT, argv[2], argv[1]);
    if (argc == 2 && strcmp(argv[0], "add") == 0)
        return report(lock_key_add(argv[1]), LOCK_KEY_ADD_RESULT, argv[1]);
    if (argc == 2 && strcmp(argv[0], "use") == 0)
        return report(lock_key_use(argv[1]), LOCK_KEY_USE_RESULT, argv[1]);
    if (argc == 2 && strcmp(argv[0], "prune") == 0)
        return report(lock_key_prune(argv[1]), LOCK_KEY_PRUNE_RESULT, argv[1]);
    return usage("lock-key new CLUSTER FILE | add FILE | use FILE | prune FILE");
}
