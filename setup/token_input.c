/* token_input.c - see token_input.h. */
#include "setup/token_input.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/text.h"

#define OPTION "--token-file"

enum { TEXT_MAX = 4096 };

static void token_input_prompt(int fd, struct hf_buf *text)
{
    char letter;

    fputs("Token: ", stderr);
    while (text->length < TEXT_MAX && read(fd, &letter, 1) == 1 && letter != '\n')
        hf_buf_putc(text, letter);
}

static struct hf_error *token_input_read(int fd, const char *source, struct setup_token *token)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error = NULL;
    const char *at;

    if (isatty(fd))
        token_input_prompt(fd, &text);
    else
        error = hf_text_read(fd, TEXT_MAX, source, &text);
    at = strchr(hf_buf_text(&text), '@');
    /* The text is not quoted, because it may be another secret. */
    if (error == NULL && (at == NULL || strchr(at + 1, '@') != NULL || strchr(at, '/') == NULL))
        error = hf_error_new(HF_USAGE,
                             "%s does not contain exactly one token\n"
                             "hint: give only the word that 'holdfast setup' printed after 'holdfast join'",
                             source);
    if (error == NULL)
        error = token_read(text.data, token);
    if (text.data != NULL)
        explicit_bzero(text.data, text.length);
    return error;
}

static struct hf_error *token_input_file(const char *path, struct setup_token *token)
{
    struct hf_error *error;
    int fd;

    if (strcmp(path, "-") == 0)
        return token_input_read(STDIN_FILENO, "standard input", token);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return hf_error_errno(errno, "cannot read %s", path);
    error = token_input_read(fd, path, token);
    close(fd);
    return error;
}

struct hf_error *token_input(int count, char *const *words, struct setup_token *token)
{
    *token = (struct setup_token){0};
    if (count == 0 || (count == 1 && strcmp(words[0], "-") == 0))
        return token_input_file("-", token);
    if (count == 2 && strcmp(words[0], OPTION) == 0)
        return token_input_file(words[1], token);
    if (count == 1 && strncmp(words[0], OPTION "=", strlen(OPTION "=")) == 0)
        return token_input_file(words[0] + strlen(OPTION "="), token);
    if (count == 1 && words[0][0] != '-')
        return token_read(words[0], token);
    return hf_error_new(HF_USAGE, "usage: holdfast join " TOKEN_INPUT_USAGE);
}
