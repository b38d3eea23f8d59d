/* arbiter_main.c - the command `holdfast' of a build with --enable-arbiter-only.  It has only the commands
 * that an arbiter needs. */
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "proto/lock/command.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "setup/arbiter_health.h"
#include "setup/join.h"
#include "setup/token_input.h"

#define NAME "holdfast"

static const char usage_text[] =
    "usage: holdfast join " TOKEN_INPUT_USAGE "\n"
    "       holdfast status [--brief | --nagios] [--json]\n"
    "       holdfast check [--json]\n"
    "       holdfast arbiter status [--json] | teach CLUSTER TERM | new CLUSTER\n"
    "       holdfast lock-key new CLUSTER FILE | add FILE | use FILE | prune FILE\n"
    "       holdfast version\n"
    "This build of Holdfast is for an arbiter only (--enable-arbiter-only).\n"
    "Example: holdfast join arbiter@192.0.2.1/m2fzd-90tqv-rr4xk-c8a1h\n";

static struct hf_error *arbiter_join(int count, char **words)
{
    struct setup_token token;
    struct hf_error *error = token_input(count, words, &token);

    if (error == NULL && token.role != SETUP_ARBITER)
        error = hf_error_new(HF_REFUSED, "this token is for a node, but this build of Holdfast is for an "
                                         "arbiter only (--enable-arbiter-only)");
    if (error == NULL)
        error = join_cluster(&token, NULL);
    token_free(&token);
    return error;
}

static int arbiter_health(enum arbiter_view view, int count, char **words)
{
    bool json = false;

    for (int i = 0; i < count; i++) {
        if (strcmp(words[i], "--json") == 0)
            json = true;
        else if (view == ARBITER_VIEW_FULL && strcmp(words[i], "--brief") == 0)
            view = ARBITER_VIEW_BRIEF;
        else if (view == ARBITER_VIEW_FULL && strcmp(words[i], "--nagios") == 0)
            view = ARBITER_VIEW_NAGIOS;
        else
            return hf_program_fail(NAME, hf_error_new(HF_USAGE, "unexpected argument '%s'", words[i]));
    }

    struct hf_writer *writer = hf_writer_new(json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    int code = arbiter_health_write(writer, view);
    HF_CLEANUP(hf_freep) char *text = hf_writer_finish(writer);

    hf_writer_free(writer);
    fputs(text, stdout);
    return code;
}

static int arbiter_run(int argc, char **argv)
{
    const char *command = argc > 1 ? argv[1] : "";

    if (strcmp(command, "help") == 0 || strcmp(command, "--help") == 0 ||
        (argc > 2 && strcmp(argv[argc - 1], "--help") == 0)) {
        fputs(usage_text, stdout);
        return HF_OK;
    }
    if (strcmp(command, "join") == 0)
        return hf_program_fail(NAME, arbiter_join(argc - 2, argv + 2));
    if (argc > 2 && strcmp(command, "arbiter") == 0)
        return arbiter_command(argc - 2, argv + 2);
    if (strcmp(command, "status") == 0)
        return arbiter_health(ARBITER_VIEW_FULL, argc - 2, argv + 2);
    if (strcmp(command, "check") == 0)
        return arbiter_health(ARBITER_VIEW_CHECK, argc - 2, argv + 2);
    if (strcmp(command, "lock-key") == 0)
        return lock_key_command(argc - 2, argv + 2);
    if (strcmp(command, "version") == 0 || strcmp(command, "--version") == 0) {
        puts(NAME " " HF_VERSION);
        return HF_OK;
    }
    fputs(usage_text, stderr);
    return HF_USAGE;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **words = hf_secret_take_words(argc, argv);

    /* The node may have gone by the time it is told of a failure. */
    signal(SIGPIPE, SIG_IGN);
    return arbiter_run(argc, words);
}
