/* mon.c - crm_mon, which shows the cluster's state once or periodically, for agents such as ClusterMon; see
 * mon.h. */
#include "cli/pacemaker/mon.h"

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/sched/sched.h"
#include "lib/clock.h"
#include "lib/print.h"

enum { EVERY_MS = 5000, OPT_OUTPUT_AS = 256, OPT_OUTPUT_TO, OPT_TITLE, OPT_NODE, OPT_RESOURCE, OPT_IGNORED };

struct options {
    struct mon_view view;
    const char *output_to, *pid_file;
    int64_t interval_ms;
    bool once, daemon, version;
};

static const struct {
    const char *word;
    unsigned sections;
} words[] = {
    {"all", MON_ALL},
    {"default", MON_USUAL},
    {"attributes", MON_ATTRIBUTES},
    {"bans", MON_BANS},
    {"counts", MON_COUNTS},
    {"dc", MON_DC},
    {"failures", MON_FAILURES},
    {"failcounts", MON_FAILCOUNTS},
    {"fencing", MON_FENCING},
    {"fencing-failed", MON_FENCING_FAILED},
    {"fencing-pending", MON_FENCING_PENDING},
    {"fencing-succeeded", MON_FENCING_SUCCEEDED},
    {"maint-mode", MON_MAINTENANCE},
    {"nodes", MON_NODES},
    {"none", 0},
    {"operations", MON_OPERATIONS},
    {"options", MON_OPTIONS},
    {"resources", MON_RESOURCES},
    {"stack", MON_STACK},
    {"summary", (MON_SUMMARY & ~MON_OPTIONS) | MON_MAINTENANCE},
    {"tickets", MON_TICKETS},
    {"times", MON_TIMES},
};

/* Applies a list such as "none,nodes" from left to right. */
static bool choose(struct mon_view *view, const char *list, bool include)
{
    for (const char *at = list; *at != '\0'; at += *at == ',') {
        size_t length = strcspn(at, ","), i;

        for (i = 0; i < HF_ARRAY_LENGTH(words); i++)
            if (strlen(words[i].word) == length && strncmp(words[i].word, at, length) == 0)
                break;
        if (i == HF_ARRAY_LENGTH(words))
            return false;
        if (strcmp(words[i].word, "none") == 0)
            view->sections = include ? 0 : MON_ALL;
        else if (strcmp(words[i].word, "default") == 0 && include)
            view->sections = words[i].sections;
        else if (include)
            view->sections |= words[i].sections;
        else
            view->sections &= ~words[i].sections;
        at += length;
    }
    return true;
}

static bool parse_format(struct options *options, const char *name)
{
    static const struct {
        const char *name;
        enum mon_format format;
    } formats[] = {{"console", MON_TEXT}, {"text", MON_TEXT}, {"xml", MON_XML}, {"html", MON_HTML}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(formats); i++) {
        if (strcmp(formats[i].name, name) != 0)
            continue;
        options->view.format = formats[i].format;
        /* As in Pacemaker, formats other than console are written once, except with --daemonize. */
        options->once = options->once || strcmp(name, "console") != 0;
        return true;
    }
    return false;
}

static const struct option known[] = {
    {"output-as", required_argument, NULL, OPT_OUTPUT_AS},
    {"output-to", required_argument, NULL, OPT_OUTPUT_TO},
    {"html-title", required_argument, NULL, OPT_TITLE},
    {"text-fancy", no_argument, NULL, OPT_IGNORED},
    {"version", no_argument, NULL, '$'},
    {"pending", no_argument, NULL, 'j'},
    {"node", required_argument, NULL, OPT_NODE},
    {"resource", required_argument, NULL, OPT_RESOURCE},
    {"brief", no_argument, NULL, 'b'},
    {"include", required_argument, NULL, 'I'},
    {"exclude", required_argument, NULL, 'U'},
    {"group-by-node", no_argument, NULL, 'n'},
    {"inactive", no_argument, NULL, 'r'},
    {"failcounts", no_argument, NULL, 'f'},
    {"operations", no_argument, NULL, 'o'},
    {"timing-details", no_argument, NULL, 't'},
    {"tickets", no_argument, NULL, 'c'},
    {"fence-history", optional_argument, NULL, 'm'},
    {"neg-locations", optional_argument, NULL, 'L'},
    {"show-node-attributes", no_argument, NULL, 'A'},
    {"hide-headers", no_argument, NULL, 'D'},
    {"show-detail", no_argument, NULL, 'R'},
    {"simple-status", no_argument, NULL, 's'},
    {"interval", required_argument, NULL, 'i'},
    {"one-shot", no_argument, NULL, '1'},
    {"daemonize", no_argument, NULL, 'd'},
    {"pid-file", required_argument, NULL, 'p'},
    {"as-html", required_argument, NULL, 'h'},
    {"as-xml", no_argument, NULL, 'X'},
    {"xml-file", required_argument, NULL, 'x'},
    {"disable-ncurses", no_argument, NULL, 'N'},
    {"quiet", no_argument, NULL, 'Q'},
    {"verbose", no_argument, NULL, 'V'},
    {NULL, 0, NULL, 0},
};

/* Handles the options that select what is shown.  Returns false for any other option. */
static bool take_view_option(struct mon_view *view, int option)
{
    static const struct {
        char letter;
        unsigned sections;
    } adds[] = {{'f', MON_FAILCOUNTS},
                {'o', MON_OPERATIONS | MON_FAILCOUNTS},
                {'t', MON_OPERATIONS | MON_FAILCOUNTS},
                {'c', MON_TICKETS},
                {'A', MON_ATTRIBUTES},
                {'L', MON_BANS}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(adds); i++) {
        if (adds[i].letter != option)
            continue;
        view->sections |= adds[i].sections;
        if (option == 'L')
            view->ban_prefix = optarg;
        view->timing = view->timing || option == 't';
        return true;
    }
    if (option == 'n')
        view->by_node = true;
    else if (option == 'r')
        view->inactive = true;
    else if (option == 'b')
        view->brief = true;
    else if (option == OPT_NODE)
        view->node = optarg;
    else if (option == OPT_RESOURCE)
        view->resource = optarg;
    else if (option == 'R')
        view->detail = true;
    else if (option == 'D')
        view->sections &= ~(MON_SUMMARY | MON_MAINTENANCE);
    else if (option == 'Q')
        view->sections &= ~MON_TIMES;
    else
        return false;
    return true;
}

static int take_fence_level(const struct compat *compat, struct mon_view *view, const char *text)
{
    int64_t level = 2;

    if (text != NULL && (!hf_parse_int64(text, &level) || level < 0 || level > 3))
        return compat_fail(compat, COMPAT_USAGE, "--fence-history must be between 0 and 3");
    view->sections &= ~MON_FENCING;
    if (level > 0)
        view->sections |= level == 1 ? MON_FENCING_FAILED | MON_FENCING_PENDING : MON_FENCING;
    return COMPAT_OK;
}

/* COMPAT_OK, or the code to end with. */
static int take_option(struct compat *compat, struct options *options, int option)
{
    struct mon_view *view = &options->view;

    switch (option) {
    case 'I':
    case 'U':
        if (!choose(view, optarg, option == 'I'))
            return compat_fail(compat, COMPAT_USAGE,
                               "invalid section list '%s'\n"
                               "hint: use a list such as none,nodes,resources",
                               optarg);
        break;
    case OPT_OUTPUT_AS:
        if (!parse_format(options, optarg))
            return compat_fail(compat, COMPAT_ERROR, "Invalid output format: %s", optarg);
        break;
    case 'h':
        view->format = MON_HTML;
        options->output_to = optarg;
        break;
    case OPT_OUTPUT_TO:
        options->output_to = optarg;
        break;
    case OPT_TITLE:
        view->title = optarg;
        break;
    case 'X':
        view->format = MON_OLD_XML;
        options->once = true;
        break;
    case 's':
        view->format = MON_LINE;
        options->once = true;
        break;
    case 'x':
        setenv("CIB_file", optarg, 1);
        options->once = true;
        break;
    case '1':
        options->once = true;
        break;
    case 'i':
        if (!sched_parse_interval(optarg, &options->interval_ms) || options->interval_ms <= 0)
            return compat_fail(compat, COMPAT_USAGE, "invalid interval '%s'", optarg);
        break;
    case 'd':
        options->daemon = true;
        break;
    case 'p':
        options->pid_file = optarg;
        break;
    case 'm':
        return take_fence_level(compat, view, optarg);
    case 'j': /* pending operations are always shown */
    case 'N':
    case 'V':
    case OPT_IGNORED:
        break;
    default:
        return take_view_option(view, option) ? COMPAT_OK : compat_bad_option(compat);
    }
    return COMPAT_OK;
}

/* --- output --- */

/* A file that is refreshed is replaced, so that a web server never reads half of it. Links, pipes and devices
 * must stay what they are, and the caller of a single run may have the file open. */
static int write_file(const struct compat *compat, const struct options *options, const struct hf_buf *text)
{
    const char *path = options->output_to;
    struct stat old;
    bool in_place = (options->once && !options->daemon) || (lstat(path, &old) == 0 && !S_ISREG(old.st_mode));
    HF_CLEANUP(hf_freep) char *beside = hf_asprintf("%s.new", path);
    FILE *file = fopen(in_place ? path : beside, "we");
    bool written = file != NULL && fwrite(text->data, 1, text->length, file) == text->length;

    if (file != NULL && fclose(file) != 0)
        written = false;
    if (written && (in_place || rename(beside, path) == 0))
        return COMPAT_OK;
    return compat_fail(compat, COMPAT_ERROR, "cannot write %s: %s", path, strerror(errno));
}

static int show(struct compat *compat, const struct options *options)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int code = COMPAT_OK;
    struct hf_error *error = mon_print(compat, &options->view, &text, &code);

    if (error != NULL && options->view.format == MON_XML && !options->daemon)
        compat->result = xmlCopyNode(options->view.envelope, 1);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (options->output_to != NULL && strcmp(options->output_to, "-") != 0)
        return write_file(compat, options, &text);
    hf_print_data("%s", hf_buf_text(&text));
    fflush(stdout);
    return code;
}

static int write_pid(const struct compat *compat, const char *path)
{
    FILE *file = fopen(path, "we");

    if (file == NULL || fprintf(file, "%*d\n", 11, (int)getpid()) < 0 || fclose(file) != 0)
        return compat_fail(compat, COMPAT_ERROR, "cannot write %s: %s", path, strerror(errno));
    return COMPAT_OK;
}

/* Runs until a signal arrives.  Errors do not end the loop, because the daemon may come back. */
static _Noreturn void show_for_ever(struct compat *compat, const struct options *options)
{
    while (true) {
        show(compat, options);
        compat_forget(compat);
        hf_sleep_ms(options->interval_ms);
        if (!options->daemon && options->output_to == NULL && isatty(STDOUT_FILENO))
            fputs("\033[H\033[J", stdout);
    }
}

static int parse(struct compat *compat, struct options *options, int argc, char **argv)
{
    int option, code = COMPAT_OK;

    optind = 0;
    while (code == COMPAT_OK &&
           (option = getopt_long(argc, argv, "+I:U:nrfotcm::L::ADRbjsi:1dp:h:x:XNQV$", known, NULL)) != -1) {
        if (option == '$') {
            options->version = true;
            return COMPAT_OK;
        }
        /* Pacemaker also takes an optional value from the next word. */
        if ((option == 'm' || option == 'L') && optarg == NULL && optind < argc && argv[optind][0] != '-')
            optarg = argv[optind++];
        code = take_option(compat, options, option);
    }
    /* crmsh 4 passes a stray "2", which Pacemaker ignores. */
    if (code == COMPAT_OK && optind < argc && (optind + 1 < argc || strcmp(argv[optind], "2") != 0))
        return compat_fail(compat, COMPAT_USAGE, "unexpected argument '%s'", argv[optind]);
    return code;
}

int compat_run_mon(struct compat *compat, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *envelope = api_result_new(compat->name, argc, argv);
    struct options options = {.view = {.sections = MON_USUAL, .envelope = envelope}, .interval_ms = EVERY_MS};
    int code;

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    code = parse(compat, &options, argc, argv);
    if (options.version)
        return compat_print_version();
    /* XML starts with all sections, so the options must be applied again once the format is known. */
    if (code == COMPAT_OK && (options.view.format == MON_XML || options.view.format == MON_OLD_XML)) {
        options.view.sections = MON_ALL;
        code = parse(compat, &options, argc, argv);
    }
    if (code != COMPAT_OK)
        return code;
    if (options.daemon && options.output_to == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--daemonize requires --output-to");
    options.view.refresh_s = (int)(options.interval_ms / 1000);
    if (options.once && !options.daemon)
        return show(compat, &options);
    if (options.daemon && daemon(0, 0) != 0)
        return compat_fail(compat, COMPAT_ERROR, "cannot run in the background: %s", strerror(errno));
    if (options.pid_file != NULL)
        code = write_pid(compat, options.pid_file);
    if (code != COMPAT_OK)
        return code;
    show_for_ever(compat, &options);
}
