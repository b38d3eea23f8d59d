/* failcount.c - crm_failcount, which shows or clears a resource's failcount on a node; see compat.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/arguments.h"
#include "cli/pacemaker/compat.h"
#include "daemon/cib/query.h"
#include "daemon/sched/sched.h"

enum { INFINITE = 1000000 };

struct failcount_request {
    int command;
    const char *resource, *operation, *node;
    int64_t interval_ms; /* negative for all intervals of the operation */
    bool quiet;
};

/* Sums the attribute with this name and those for its operations, which are called NAME#OPERATION_INTERVAL.
 * A NULL operation selects all of them. */
static int64_t count_failures(const xmlNode *state, const char *name, const char *operation)
{
    HF_CLEANUP(hf_freep) char *wanted = operation != NULL ? hf_asprintf("#%s_", operation) : hf_strdup("#");
    int64_t sum = 0, one;

    CIB_EACH_TRANSIENT (pair, state, name) {
        if (*pair.suffix != '\0' && strncmp(pair.suffix, wanted, strlen(wanted)) != 0)
            continue;
        if (strcmp(pair.value, "INFINITY") == 0)
            sum = INFINITE;
        else if (hf_parse_int64(pair.value, &one) && one > 0)
            sum = one < INFINITE - sum ? sum + one : INFINITE;
    }
    return sum;
}

static int query(struct compat *compat, const struct failcount_request *request)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf name = {0};
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);
    int64_t count;

    if (error != NULL)
        return compat_fail_error(compat, error);
    if (cib_node(root, request->node) == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "there is no node '%s'", request->node);
    hf_buf_printf(&name, "fail-count-%s", request->resource);
    if (request->operation != NULL && request->interval_ms >= 0)
        hf_buf_printf(&name, "#%s_%lld", request->operation, (long long)request->interval_ms);
    count = count_failures(cib_node_state(root, request->node), hf_buf_text(&name), request->operation);
    if (!request->quiet)
        printf("scope=status  name=%s value=", hf_buf_text(&name));
    if (count >= INFINITE)
        puts("INFINITY");
    else
        printf("%lld\n", (long long)count);
    return COMPAT_OK;
}

/* Clearing a failcount is the same as crm_resource --cleanup. */
static int clear(struct compat *compat, const struct failcount_request *request)
{
    HF_CLEANUP(hf_freep) char *interval = hf_asprintf("%lldms", (long long)request->interval_ms);
    const char *words[12] = {"crm_resource",    "--cleanup", "--resource",
                             request->resource, "--node",    request->node};
    int count = 6;

    if (request->quiet)
        words[count++] = "--quiet";
    if (request->operation != NULL) {
        words[count++] = "--operation";
        words[count++] = request->operation;
        words[count++] = "--interval";
        words[count++] = interval;
    }
    optind = 0;
    return compat_run_resource(compat, count, (char **)words);
}

static int clear_all_intervals(struct compat *compat, struct failcount_request request)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("#%s_", request.operation);
    HF_CLEANUP(hf_freep) int64_t *intervals = hf_calloc(1, sizeof(*intervals));
    size_t count = 1; /* the interval 0 is always cleared, which also checks the names */
    int code = COMPAT_OK;
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return compat_fail_error(compat, error);
    CIB_EACH_TRANSIENT (pair, cib_node_state(root, request.node), "fail-count-") {
        const char *key = strstr(pair.suffix, prefix);

        intervals = hf_realloc(intervals, count + 1, sizeof(*intervals));
        if (key != NULL && hf_parse_int64(key + strlen(prefix), &intervals[count]) && intervals[count] > 0)
            count++;
    }
    for (size_t i = 0; code == COMPAT_OK && i < count; i++) {
        request.interval_ms = intervals[i];
        code = clear(compat, &request);
        compat_forget(compat);
    }
    return code;
}

static int take_option(struct compat *compat, void *context, int option)
{
    struct failcount_request *request = context;

    if (option == 'v' && strcmp(optarg, "0") != 0)
        return compat_fail(compat, COMPAT_USAGE, "a failcount can only be set to 0");
    if (option == 'I' && !sched_parse_interval(optarg, &request->interval_ms))
        return compat_fail(compat, COMPAT_USAGE, "invalid interval '%s'", optarg);
    if (strchr("GDv", option) != NULL)
        request->command = option;
    else if (option == 'r')
        request->resource = optarg;
    else if (option == 'n')
        request->operation = optarg;
    else if (option == 'N' || option == 'U')
        request->node = optarg;
    else if (option == 'q' || option == 'Q')
        request->quiet = true;
    return COMPAT_OK;
}

int compat_run_failcount(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"query", no_argument, NULL, 'G'},
        {"get-value", no_argument, NULL, 'G'},
        {"delete", no_argument, NULL, 'D'},
        {"delete-attr", no_argument, NULL, 'D'},
        {"resource", required_argument, NULL, 'r'},
        {"resource-id", required_argument, NULL, 'r'},
        {"node", required_argument, NULL, 'N'},
        {"uname", required_argument, NULL, 'N'},
        {"operation", required_argument, NULL, 'n'},
        {"interval", required_argument, NULL, 'I'},
        {"attr-value", required_argument, NULL, 'v'},
        {"lifetime", required_argument, NULL, 'l'}, /* Pacemaker also ignores this option and the next. */
        {"attr-id", required_argument, NULL, 'i'},
        {"quiet", no_argument, NULL, 'q'},
        {NULL, 0, NULL, 0},
    };
    const struct arguments arguments = {argc, argv, "GDr:N:U:n:I:v:l:i:qQ", known, take_option};
    struct failcount_request request = {.interval_ms = -1};
    HF_CLEANUP(hf_freep) char *here = NULL;
    int code;

    if (!arguments_read(compat, &arguments, &request, &code))
        return code;
    if (compat->result != NULL)
        return compat_fail(compat, COMPAT_USAGE, "XML output is not supported");
    if (request.command == 0 || request.resource == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--resource and either --query or --delete are required");
    if (request.node == NULL) {
        struct hf_error *error = compat_local_name(compat, &here);

        if (error != NULL)
            return compat_fail_error(compat, error);
        request.node = here;
    }
    if (request.command != 'G' && request.operation != NULL && request.interval_ms < 0)
        return clear_all_intervals(compat, request);
    return request.command == 'G' ? query(compat, &request) : clear(compat, &request);
}
