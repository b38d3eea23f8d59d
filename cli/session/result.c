/* result.c - see result.h. */
#include "cli/session/result.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static void HF_PRINTF(2, 0) add_line(struct session *session, const char *format, va_list arguments)
{
    HF_CLEANUP(hf_freep) char *line = hf_vasprintf(format, arguments);

    hf_buf_printf(&session->result.lines, "%s\n", line);
}

struct hf_error *result_add(struct session *session, struct hf_error *error, const char *format, ...)
{
    va_list arguments;

    if (error != NULL)
        return error;
    va_start(arguments, format);
    add_line(session, format, arguments);
    va_end(arguments);
    return NULL;
}

struct hf_error *result_replace(struct session *session, struct hf_error *error, const char *format, ...)
{
    va_list arguments;

    if (error != NULL || session->result.lines.length == 0)
        return error;
    hf_buf_free(&session->result.lines);
    va_start(arguments, format);
    add_line(session, format, arguments);
    va_end(arguments);
    return NULL;
}

void result_forget(struct session *session)
{
    hf_buf_free(&session->result.lines);
    hf_buf_free(&session->result.effects);
}

struct hf_error *result_save(struct session *session, const char *what, const char *path, const char *text)
{
    struct hf_error *error = session_write_text(path, text);
    struct stat status;

    /* A device or pipe may be standard output, where the sentence would corrupt the data. */
    if (strcmp(path, "-") == 0 || stat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return error;
    return result_add(session, error, "Saved %s to %s.", what, path);
}

/* A write error is ignored, because the exit code must say that the change was made. */
static void print_lines(const struct hf_buf *lines, FILE *stream)
{
    HF_CLEANUP(hf_freep) char *raw = hf_strndup(lines->data, lines->length - 1), *text = NULL;
    struct hf_writer *writer = hf_writer_new(HF_WRITER_TEXT);

    hf_write_lines(writer, raw);
    text = hf_writer_finish(writer);
    hf_writer_free(writer);
    fputs(text, stream);
    fflush(stream);
}

void result_print(struct session *session, bool succeeded)
{
    struct session_result *result = &session->result;
    bool data = result->prints_data || !(session->once || session->interactive);
    bool explained = !result->prints_data && session->writer != NULL && !hf_writer_is_empty(session->writer);

    if (succeeded && result->attempted && result->lines.length == 0 && !explained)
        hf_buf_puts(&result->lines, "Nothing changed.\n");
    if (!session->json && result->lines.length > 0)
        print_lines(&result->lines, data ? stderr : stdout);
    if (result->effects.length > 0)
        print_lines(&result->effects, stderr);
    hf_buf_free(&result->lines);
    hf_buf_free(&result->effects);
    *result = (struct session_result){0};
}
