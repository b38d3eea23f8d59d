/* arguments.h - reads a command line, and handles the options that Pacemaker's commands have in common. */
#ifndef HF_CLI_PACEMAKER_ARGUMENTS_H
#define HF_CLI_PACEMAKER_ARGUMENTS_H

#include <getopt.h>

#include "cli/pacemaker/compat.h"

struct arguments {
    int argc;
    char **argv;
    const char *letters;        /* for getopt_long() */
    const struct option *names; /* without --help, --version, --verbose, --output-as and --output-to */
    /* Receives each option, with its value in optarg. Returns COMPAT_OK, or the code to exit with. */
    int (*take)(struct compat *compat, void *request, int option);
};

/* Returns false if the command should exit now, with *code. */
bool arguments_read(struct compat *compat, const struct arguments *arguments, void *request, int *code);

#endif
