/* arguments.c - reads a command line; see arguments.h. */
#include "cli/pacemaker/arguments.h"

#include <string.h>

enum { OUTPUT_AS = 1000, OUTPUT_TO };

static struct option *with_common(const struct option *names)
{
    static const struct option common[] = {
        {"output-as", required_argument, NULL, OUTPUT_AS},
        {"output-to", required_argument, NULL, OUTPUT_TO},
        {"verbose", no_argument, NULL, 'V'},
        {"version", no_argument, NULL, '$'},
        {NULL, 0, NULL, 0},
    };
    struct option *all;
    size_t count = 0;

    while (names[count].name != NULL)
        count++;
    all = hf_calloc(count + HF_ARRAY_LENGTH(common), sizeof(*all));
    memcpy(all, names, count * sizeof(*all));
    memcpy(all + count, common, sizeof(common));
    return all;
}

bool arguments_read(struct compat *compat, const struct arguments *arguments, void *request, int *code)
{
    HF_CLEANUP(hf_freep) struct option *names = with_common(arguments->names);
    HF_CLEANUP(hf_freep) char *letters = hf_asprintf("%sV$", arguments->letters);
    int option;

    *code = COMPAT_OK;
    if (api_help(compat->name, arguments->argc, arguments->argv, names))
        return false;
    while (*code == COMPAT_OK &&
           (option = getopt_long(arguments->argc, arguments->argv, letters, names, NULL)) != -1) {
        if (option == '$') {
            *code = compat_print_version();
            return false;
        }
        if (option == '?')
            *code = compat_bad_option(compat);
        else if (option == OUTPUT_AS)
            *code = compat_output_as(compat, optarg, arguments->argc, arguments->argv);
        else if (option == OUTPUT_TO)
            *code = compat_output_to(compat, optarg);
        else if (option != 'V')
            *code = arguments->take(compat, request, option);
    }
    return *code == COMPAT_OK;
}
