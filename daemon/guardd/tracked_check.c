/* tracked_check.c - see tracked_check.h. */
#include "daemon/guardd/tracked_check.h"
#include "proto/checkd/verify.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

struct hf_error *tracked_check_start(const char *check, struct hf_child *child)
{
    char *argv[] = {(char *)check_watch_program(), (char *)CHECK_WATCH_COMMAND, NULL},
         *environment[] = {NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    int number;

    check_watch_add(&list, "check", check);
    number = hf_child_start(
        &(struct hf_child_spec){
            .path = argv[0], .argv = argv, .environment = environment, .input = list.data},
        child);
    return number == 0 ? NULL : hf_error_errno(number, "cannot run %s", argv[0]);
}

/* A line that is cut in two is lost, but the program repeats it. */
bool tracked_check_read(int *fd, char *text, size_t size, struct check_report *report)
{
    ssize_t length = *fd < 0 ? -1 : read(*fd, text, size - 1);
    char *line;

    if (*fd >= 0 && (length == 0 || (length < 0 && errno != EAGAIN))) {
        close(*fd);
        *fd = -1;
    }
    if (length <= 0 || text[length - 1] != '\n')
        return false;
    text[length - 1] = '\0';
    line = strrchr(text, '\n');
    return check_report_parse(line != NULL ? line + 1 : text, report);
}
