/* control_client.c - the client's side of control.h. */
#include <errno.h>
#include <qb/qbipcc.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "lib/clock.h"
#include "lib/control_frame.h"
#include "lib/control_name.h"
#include "lib/socket.h"
#include "lib/xml.h"

enum { CONNECT_MS = 15000 };

struct hf_control {
    qb_ipcc_connection_t *connection;
    const char *daemon; /* its name in messages */
    uint32_t calls;
};

struct hf_error *hf_control_connect(struct hf_control **control)
{
    return hf_control_connect_to(HF_CONTROL_NAME, control);
}

/* The socket's name is free while holdfastd does not run. */
static struct hf_error *check_server(qb_ipcc_connection_t *connection)
{
    pid_t pid = 0;
    uid_t user = 0;
    gid_t group = 0;
    int32_t rc = qb_ipcc_auth_get(connection, &pid, &user, &group);

    return rc < 0 ? hf_error_errno(-rc, "cannot identify the process that listens on holdfastd's socket")
                  : hf_socket_check_server("holdfastd's socket", pid, user);
}

static struct hf_error *open_connection(const char *name, struct hf_control **control)
{
    qb_ipcc_connection_t *connection = qb_ipcc_connect(name, HF_CONTROL_FRAME);

    if (connection == NULL && (errno == EACCES || errno == EPERM))
        return hf_error_new(HF_REFUSED, "not allowed to connect to holdfastd\n"
                                        "hint: run the command as root or as a member of group haclient");
    if (connection == NULL && (errno == ECONNREFUSED || errno == ENOENT || errno == ENOTCONN))
        return hf_error_new(HF_FAILED, "holdfastd is not running on this machine\n"
                                       "hint: start it with 'systemctl start holdfastd'");
    if (connection == NULL)
        return hf_error_errno(errno, "cannot reach holdfastd on this machine");

    struct hf_error *error = check_server(connection);

    if (error != NULL) {
        qb_ipcc_disconnect(connection);
        return error;
    }
    *control = hf_calloc(1, sizeof(**control));
    (*control)->connection = connection;
    (*control)->daemon = "holdfastd";
    return NULL;
}

static struct hf_error *not_responding(void)
{
    return hf_error_new(HF_TIMED_OUT, "holdfastd is not responding on this machine\n"
                                      "hint: restart it with 'systemctl kill --kill-who=main -s KILL holdfastd'");
}

struct hf_error *hf_control_connect_to(const char *name, struct hf_control **control)
{
    HF_CLEANUP(hf_freep) char *substitute = control_name_substitute(name);
    struct hf_error *error = NULL;
    struct ucred holder;

    *control = NULL;
    /* libqb would wait forever for a process that holds the name and does not answer. */
    if (substitute == NULL && control_name_holder(name, &holder))
        error = hf_socket_check_server("holdfastd's socket", holder.pid, holder.uid);
    if (substitute != NULL)
        name = substitute;
    if (error == NULL && control_name_hangs(name, CONNECT_MS))
        error = not_responding();
    return error != NULL ? error : open_connection(name, control);
}

static bool is_computing(pid_t pid)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%d/stat", (int)pid);
    FILE *file = fopen(path, "re");
    char state = 'R';

    if (file == NULL)
        return true;
    if (fscanf(file, "%*d %*s %c", &state) != 1)
        state = 'R';
    fclose(file);
    return state == 'R';
}

struct hf_error *hf_control_check_alive(const char *name, int timeout_ms)
{
    HF_CLEANUP(hf_freep) char *substitute = control_name_substitute(name);
    struct ucred holder;

    name = substitute != NULL ? substitute : name;
    if (control_name_hangs(name, timeout_ms) && control_name_holder(name, &holder) && holder.uid == 0 &&
        !is_computing(holder.pid) && control_name_hangs(name, timeout_ms / 4))
        return not_responding();
    return NULL;
}

void hf_control_name_daemon(struct hf_control *control, const char *daemon)
{
    control->daemon = daemon;
}

void hf_control_close(struct hf_control *control)
{
    if (control == NULL)
        return;
    qb_ipcc_disconnect(control->connection);
    free(control);
}

void hf_control_closep(struct hf_control **control)
{
    hf_control_close(*control);
    *control = NULL;
}

static struct hf_error *unknown_outcome(const struct hf_control *control, int timeout_ms)
{
    return hf_error_new(HF_TIMED_OUT,
                        "no answer from %s within %d ms: the outcome of the request is unknown",
                        control->daemon, timeout_ms);
}

static struct hf_error *send_request(struct hf_control *control, const char *request, int64_t deadline,
                                     int timeout_ms)
{
    size_t total = strlen(request);

    if (total == 0 || total > HF_CONTROL_LIMIT)
        return hf_error_new(HF_REFUSED, "invalid request size of %zu bytes (must be 1 to %d)", total,
                            HF_CONTROL_LIMIT);
    control->calls++;
    for (size_t offset = 0; offset < total;) {
        size_t length = total - offset < CONTROL_PART_BYTES ? total - offset : CONTROL_PART_BYTES;
        struct control_request head = {
            .qb = {.id = CONTROL_PART, .size = (int32_t)(sizeof(head) + length)},
            .part = {control->calls, (uint32_t)total, (uint32_t)offset, (uint32_t)length},
        };
        struct iovec parts[] = {{&head, sizeof(head)}, {(char *)request + offset, length}};
        ssize_t sent = qb_ipcc_sendv(control->connection, parts, 2);

        if (sent >= 0) {
            offset += length;
            continue;
        }
        if (sent != -EAGAIN)
            return hf_error_errno((int)-sent, "cannot send to %s", control->daemon);
        if (hf_monotonic_ms() >= deadline)
            return offset == 0 ? hf_error_new(HF_TIMED_OUT, "%s is not accepting requests", control->daemon)
                               : unknown_outcome(control, timeout_ms);
        nanosleep(&(struct timespec){.tv_nsec = 200000}, NULL);
    }
    return NULL;
}

/* libqb looks whether the server is still there only when a wait is over: so wait in slices. */
static int32_t slice_ms(int64_t left)
{
    return left > 200 ? 200 : left > 0 ? (int32_t)left : 0;
}

/* Puts the parts of one reply together. */
static struct hf_error *receive_reply(struct hf_control *control, int64_t deadline, int timeout_ms,
                                      char **text, size_t *total)
{
    HF_CLEANUP(hf_freep) struct control_reply *reply = hf_calloc(1, HF_CONTROL_FRAME);
    size_t have = 0;

    *text = NULL;
    do {
        int64_t left = deadline - hf_monotonic_ms();
        ssize_t got = qb_ipcc_recv(control->connection, reply, HF_CONTROL_FRAME, slice_ms(left));

        if ((got == -EAGAIN || got == -ETIMEDOUT) && left <= 0)
            return unknown_outcome(control, timeout_ms);
        if (got == -EAGAIN || got == -ETIMEDOUT)
            continue;
        if (got < 0)
            return hf_error_new(
                HF_TIMED_OUT,
                "%s disconnected before it answered (%s): the outcome of the request is unknown",
                control->daemon, strerror((int)-got));
        if ((size_t)got < sizeof(*reply) || reply->part.length > (size_t)got - sizeof(*reply))
            return hf_error_new(HF_FAILED, "%s sent a malformed reply", control->daemon);
        if (reply->part.call != control->calls)
            continue; /* the rest of a reply that was given up on */
        if (*text == NULL) {
            *total = reply->part.total;
            *text = hf_calloc(*total + 1, 1);
        }
        if (reply->part.offset != have || reply->part.total != *total || reply->part.length > *total - have)
            return hf_error_new(HF_FAILED, "%s sent the parts of a reply out of order", control->daemon);
        memcpy(*text + have, reply->bytes, reply->part.length);
        have += reply->part.length;
    } while (*text == NULL || have < *total);
    return NULL;
}

struct hf_error *hf_control_call(struct hf_control *control, const char *request, int timeout_ms,
                                 xmlDoc **reply)
{
    int64_t deadline = hf_monotonic_ms() + timeout_ms;
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t total = 0;
    struct hf_error *error = send_request(control, request, deadline, timeout_ms);

    *reply = NULL;
    if (error == NULL)
        error = receive_reply(control, deadline, timeout_ms, &text, &total);
    if (error != NULL)
        return error;
    error = hf_xml_parse(text, total, "holdfastd's reply", reply);
    if (error != NULL)
        return error;

    const xmlNode *root = xmlDocGetRootElement(*reply);
    enum hf_error_kind kind = hf_error_kind_parse(hf_xml_get(root, "status"));

    if (kind == HF_OK)
        return NULL;
    error = hf_error_new(kind, "%s", hf_xml_get_or(root, "message", "holdfastd gave no reason"));
    hf_xml_doc_freep(reply);
    return error;
}
