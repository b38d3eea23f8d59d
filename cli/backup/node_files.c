/* node_files.c - see node_files.h. */
#include "cli/backup/node_files.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define HEAD_END " <==\n"
#define FAILED " failed "

enum { ANSWER_KIB = 200 /* holdfastd takes a little more */, PLAIN_MODE = 0640 };

/* Returns 0 or an errno value. */
static int encode(FILE *file, size_t used, struct hf_buf *text)
{
    for (int c; (c = getc(file)) != EOF;) {
        if (used + text->length >= (size_t)ANSWER_KIB * 1024)
            return EFBIG;
        if (c == '\n' || c == '\t' || (c >= ' ' && c <= '~' && c != '%'))
            hf_buf_putc(text, (char)c);
        else
            hf_buf_printf(text, "%%%02x", (unsigned)c);
    }
    return ferror(file) ? errno : 0;
}

void node_files_add(struct hf_buf *answer, const char *path)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    FILE *file = fopen(path, "re");
    struct stat status = {0};
    int number =
        file == NULL || fstat(fileno(file), &status) != 0 ? errno : encode(file, answer->length, &text);

    if (file != NULL)
        fclose(file);
    if (number == 0)
        hf_buf_printf(answer, "==> %s %zu %o" HEAD_END "%s\n", path, text.length,
                      status.st_mode & ACCESSPERMS, hf_buf_text(&text));
    else if (number == EFBIG)
        hf_buf_printf(answer, "==> %s" FAILED "a node's files are limited to %d KiB in total\n", path,
                      ANSWER_KIB);
    else if (number != ENOENT)
        hf_buf_printf(answer, "==> %s" FAILED "%s\n", path, strerror(number));
}

static void decode(const char *text, size_t length, struct node_file *file)
{
    for (size_t i = 0; i < length; i++) {
        char c = text[i];

        if (file->exact && c == '%' && i + 2 < length) {
            c = (char)strtoul((char[]){text[i + 1], text[i + 2], '\0'}, NULL, 16);
            i += 2;
        }
        hf_buf_putc(&file->bytes, c);
    }
}

struct hf_error *node_files_next(const char **answer, struct node_file *file)
{
    const char *at = strstr(*answer, "==> /");
    size_t length;
    char *rest;

    if (at == NULL)
        return NULL;
    at += strlen("==> ");
    file->path = hf_strndup(at, strcspn(at, " "));
    at += strlen(file->path);
    if (strstr(file->path, "/../") != NULL)
        return hf_error_new(HF_FAILED, "invalid path %s", file->path);
    if (strncmp(at, FAILED, strlen(FAILED)) == 0) {
        at += strlen(FAILED);
        return hf_error_new(HF_FAILED, "%s: %.*s", file->path, (int)strcspn(at, "\n"), at);
    }
    length = strtoul(at, &rest, 10);
    file->exact = rest[0] == ' ' && isdigit((unsigned char)rest[1]);
    file->mode = file->exact ? (mode_t)strtoul(rest, &rest, 8) & ACCESSPERMS : PLAIN_MODE;
    if (strncmp(rest, HEAD_END, strlen(HEAD_END)) != 0 || strlen(rest) - strlen(HEAD_END) < length)
        return hf_error_new(HF_FAILED, "%s is truncated", file->path);
    rest += strlen(HEAD_END);
    decode(rest, length, file);
    *answer = rest + length;
    return NULL;
}

void node_file_free(struct node_file *file)
{
    free(file->path);
    hf_buf_free(&file->bytes);
}
