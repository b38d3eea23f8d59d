/* vip_parameters.c - keeps the manual consistent with proto/guard/vip_parameters.c.
 *
 *     srcdir=TREE vip_parameters [--write]
 *
 * Each file has a section between two marks that is generated from the parameter table.  This program
 * compares or rewrites those sections.  They are committed, so that the manual is readable in the source
 * tree, and a cross build need not run what it compiles. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "proto/guard/vip_parameters.h"
#include "lib/buf.h"
#include "lib/text.h"

#define BEGIN_MARK "Written by `make vip-parameters`"
#define END_MARK "End of what is written."

enum { WIDTH = 120, FILE_LIMIT = 1024 * 1024 };

static size_t column(const struct hf_buf *out)
{
    const char *text = hf_buf_text(out), *newline = strrchr(text, '\n');

    return strlen(newline != NULL ? newline + 1 : text);
}

/* Appends text wrapped at WIDTH, with a backslash before each special character.  No line begins with a roff
 * control character. */
static void put_folded(struct hf_buf *out, const char *text, const char *special)
{
    for (; *text != '\0'; text++) {
        bool folds =
            *text == ' ' && column(out) + strcspn(text + 1, " ") >= WIDTH && strchr(".'", text[1]) == NULL;

        if (strchr(special, *text) != NULL)
            hf_buf_putc(out, '\\');
        hf_buf_add(out, folds ? "\n" : text, 1);
    }
}

/* --- the agent --- */

/* --- the manual --- */

static void put_man_page(struct hf_buf *out)
{
    for (size_t i = 0; i < vip_parameter_count; i++) {
        const struct vip_parameter *parameter = &vip_parameters[i];

        if (parameter->by_default != NULL)
            hf_buf_printf(out, ".TP\n.BR %s \" (default: %s)\"\n", parameter->name, parameter->by_default);
        else
            hf_buf_printf(out, ".TP\n.B %s\n", parameter->name);
        put_folded(out, parameter->description != NULL ? parameter->description : parameter->summary, "\\");
        hf_buf_puts(out, parameter->description != NULL ? "\n" : ".\n");
        if (parameter->restarts)
            hf_buf_puts(out, "A change restarts the VIP.\n");
        hf_buf_puts(out, "Example: ");
        put_folded(out, parameter->example, "\\-");
        hf_buf_putc(out, '\n');
    }
}

/* --- files --- */

static const struct part {
    const char *path;
    void (*put)(struct hf_buf *out);
} parts[] = {
    {"doc/man/ocf_holdfast_VIP.7", put_man_page},
};

static struct hf_error *read_file(const char *path, struct hf_buf *text)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct hf_error *error;

    if (fd < 0)
        return hf_error_errno(errno, "cannot open %s", path);
    error = hf_text_read(fd, FILE_LIMIT, path, text);
    close(fd);
    return error;
}

static struct hf_error *write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "we");
    bool written = file != NULL && fputs(text, file) >= 0;

    if (file != NULL && fclose(file) != 0)
        written = false;
    return written ? NULL : hf_error_errno(errno, "cannot write %s", path);
}

/* Appends the file's text with the lines between the marks regenerated. */
static struct hf_error *renew(const struct part *part, const char *text, struct hf_buf *out)
{
    const char *mark = strstr(text, BEGIN_MARK);
    const char *begin = mark != NULL ? strchr(mark, '\n') : NULL;
    const char *end = begin != NULL ? strstr(begin, END_MARK) : NULL;

    if (end == NULL)
        return hf_error_new(HF_FAILED, "%s: expected lines with '" BEGIN_MARK "' and '" END_MARK "'",
                            part->path);
    while (end[-1] != '\n')
        end--;
    hf_buf_add(out, text, (size_t)(begin + 1 - text));
    part->put(out);
    hf_buf_puts(out, end);
    return NULL;
}

static struct hf_error *check_part(const struct part *part, const char *tree, bool writes)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", tree, part->path);
    HF_CLEANUP(hf_buf_free) struct hf_buf is = {0}, wanted = {0};
    struct hf_error *error = read_file(path, &is);

    if (error == NULL)
        error = renew(part, hf_buf_text(&is), &wanted);
    if (error != NULL || strcmp(hf_buf_text(&is), hf_buf_text(&wanted)) == 0)
        return error;
    if (writes)
        return write_file(path, hf_buf_text(&wanted));
    return hf_error_new(HF_FAILED,
                        "%s differs from proto/guard/vip_parameters.c: `make vip-parameters` writes it",
                        part->path);
}

int main(int argc, char **argv)
{
    const char *tree = getenv("srcdir");
    bool writes = argc == 2 && strcmp(argv[1], "--write") == 0;
    int code = 0;

    if (tree == NULL || (argc > 1 && !writes)) {
        fputs("usage: srcdir=TREE vip_parameters [--write]\n", stderr);
        return HF_USAGE;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = check_part(&parts[i], tree, writes);

        if (error != NULL) {
            fprintf(stderr, "%s\n", hf_error_text(error));
            code = 1;
        }
    }
    return code;
}
