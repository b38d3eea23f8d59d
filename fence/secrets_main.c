/* secrets_main.c - fence-secrets AGENT [ARGUMENT]: runs a fence agent for fence-device, with the references
 * on standard input resolved.  If the agent fails, it prints the reason without the secrets and exits with 1.
 *
 * The agent stays in this process group, so that the agent runner's timeout ends it, too. */
#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fence/secrets.h"
#include "lib/text.h"

enum { TEXT_MAX = 1024 * 1024, CHUNK = 4096 };

/* An errno, or 0. */
static int start_agent(char **argv, const struct hf_buf *lines, int output, pid_t *pid)
{
    int input = memfd_create("parameters", MFD_CLOEXEC), error;
    posix_spawn_file_actions_t actions;

    if (input < 0)
        return errno;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output, STDERR_FILENO);
    if (pwrite(input, lines->data, lines->length, 0) == (ssize_t)lines->length)
        error = posix_spawn(pid, argv[0], &actions, NULL, argv, environ);
    else
        error = ENOMEM;
    posix_spawn_file_actions_destroy(&actions);
    close(input);
    return error;
}

static struct hf_error *failure(int output, const struct fence_input_text *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf said = {0};
    char bytes[CHUNK];

    while (said.length < TEXT_MAX) {
        ssize_t length = pread(output, bytes, sizeof(bytes), (off_t)said.length);

        if (length <= 0)
            break;
        hf_buf_add(&said, bytes, (size_t)length);
    }
    return hf_error_new(HF_FAILED, "%s", fence_secrets_reason(text, &said));
}

static struct hf_error *run_agent(char **argv, const struct fence_input_text *text)
{
    int output = memfd_create("output", MFD_CLOEXEC), status, number;
    struct hf_error *error = NULL;
    pid_t pid = -1;

    if (output < 0)
        return hf_error_new(HF_FAILED, "memfd_create: %s", strerror(errno));
    number = start_agent(argv, &text->lines, output, &pid);
    if (number != 0)
        error = hf_error_new(HF_FAILED, "%s: %s", argv[0], strerror(number));
    else if (waitpid(pid, &status, 0) != pid || status != 0)
        error = failure(output, text);
    close(output);
    return error;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(fence_secrets_clear) struct fence_input_text text = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0};
    struct hf_error *error;

    if (argc < 2 || argv[1][0] == '-') {
        fputs("usage: fence-secrets AGENT [ARGUMENT] <PARAMETERS\n", stderr);
        return 2;
    }
    error = hf_text_read(STDIN_FILENO, TEXT_MAX, "parameters", &input);
    if (error == NULL)
        error = fence_secrets_resolve(hf_buf_text(&input), &text);
    if (error == NULL)
        error = run_agent(argv + 1, &text);
    if (error == NULL)
        return 0;
    fprintf(stderr, "%s\n", hf_error_text(error));
    hf_error_free(error);
    return 1;
}
