/* failcount.c - crm_failcount, which shows or clears a resource's failcount on a node; see compat.h. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "daemon/cib/query.h"

enum { INFINITE = 1000000 };

/* Sums the failcounts of one operation, or of all if operation is NULL. */
static int64_t count_failures(const xmlNode *state, const char *resource, const char *operation)
{
    HF_CLEANUP(hf_freep)
    char *prefix = hf_asprintf("fail-count-%s#%s%s", resource, operation == NULL ? "" : operation,
                               operation == NULL ? "" : "_");
    int64_t sum = 0, one;

    CIB_EACH_TRANSIENT (pair, state, prefix) {
        if (strcmp(pair.value, "INFINITY") == 0)
            sum = INFINITE;
        else if (hf_parse_int64(pair.value, &one) && one > 0)
            sum = sum + one < INFINITE ? sum + one : INFINITE;
    }
    return sum;
}

static int query(struct compat *compat, const char *resource, const char *operation, const char *node,
                 bool quiet)
{
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);
    int64_t count;

    if (error != NULL)
        return compat_fail_error(compat, error);
    count = compat_find_state(root, node) == NULL
                ? 0
                : count_failures(compat_find_state(root, node), resource, operation);
    if (!quiet)
        printf("scope=status  name=fail-count-%s value=", resource);
    if (count >= INFINITE)
        puts("INFINITY");
    else
        printf("%lld\n", (long long)count);
    return COMPAT_OK;
}

static int forget(struct compat *compat, const char *resource, const char *node)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error;

    hf_buf_puts(&request, "<cleanup resource=\"");
    hf_buf_xml(&request, resource);
    hf_buf_puts(&request, "\" node=\"");
    hf_buf_xml(&request, node);
    hf_buf_puts(&request, "\"/>");
    error = compat_call(compat, hf_buf_text(&request), NULL);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

int compat_run_failcount(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"query", no_argument, NULL, 'G'},
        {"delete", no_argument, NULL, 'D'},
        {"resource", required_argument, NULL, 'r'},
        {"node", required_argument, NULL, 'N'},
        {"operation", required_argument, NULL, 'n'},
        {"interval", required_argument, NULL, 'I'},
        {"quiet", no_argument, NULL, 'q'},
        {"verbose", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    const char *resource = NULL, *operation = NULL;
    HF_CLEANUP(hf_freep) char *node = NULL;
    struct hf_error *error = NULL;
    int option, command = 0;
    bool quiet = false;

    while ((option = getopt_long(argc, argv, "GDr:N:n:I:qQV", known, NULL)) != -1) {
        if (option == '?')
            return COMPAT_USAGE;
        if (option == 'G' || option == 'D')
            command = option;
        else if (option == 'r')
            resource = optarg;
        else if (option == 'n')
            operation = optarg;
        else if (option == 'N') {
            free(node);
            node = hf_strdup(optarg);
        }
        quiet = quiet || option == 'q' || option == 'Q';
    }
    if (command == 0 || resource == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--resource and either --query or --delete are required");
    if (node == NULL)
        error = compat_local_name(compat, &node);
    if (error != NULL)
        return compat_fail_error(compat, error);
    return command == 'G' ? query(compat, resource, operation, node, quiet) : forget(compat, resource, node);
}
