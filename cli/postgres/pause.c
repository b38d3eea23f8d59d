/* pause.c - see pause.h. */
#include "cli/postgres/pause.h"

#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "lib/file.h"
#include "lib/print.h"

enum { MESSAGE_LIMIT = 4096 };

struct hf_error *postgres_resume(struct hf_child *holder, struct hf_error *error)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0};
    int status = 0;

    if (holder->pid == 0)
        return error;
    close(holder->output);
    while (!hf_child_reap(holder, &status))
        poll(&(struct pollfd){.fd = holder->pidfd, .events = POLLIN}, 1, -1);
    hf_read_all(holder->errors, MESSAGE_LIMIT, &message);
    close(holder->errors);
    close(holder->pidfd);
    *holder = (struct hf_child){0};
    if (error != NULL || status == 0)
        return error;
    return hf_error_new(HF_FAILED, "%.*s", (int)strcspn(hf_buf_text(&message), "\n"), hf_buf_text(&message));
}

struct hf_error *postgres_pause(const struct postgres_view *view, struct hf_child *holder)
{
    const char *list = cib_parameter(view->database->primitive, "pgbouncer");
    char *argv[] = {(char *)DATABASE_HELPER, (char *)"pause", view->id, NULL}, letter;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    int number;

    *holder = (struct hf_child){0};
    if (list == NULL || *list == '\0')
        return NULL;
    number = hf_child_start(&(struct hf_child_spec){.path = argv[0], .argv = argv}, holder);
    if (number != 0)
        return hf_error_errno(number, "cannot run %s", argv[0]);
    if (poll(&(struct pollfd){.fd = holder->output, .events = POLLIN}, 1, -1) > 0 &&
        read(holder->output, &letter, 1) == 1)
        return NULL;
    error = postgres_resume(holder, NULL);
    if (!view->session->force)
        return hf_error_new(HF_REFUSED,
                            "%s\nhint: --force continues without a pause, so clients may see errors",
                            hf_error_text(error));
    hf_print_message("holdfast: warning: %s\n", hf_error_text(error));
    return NULL;
}
