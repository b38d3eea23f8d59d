/* api.c - XML results, exit codes and help in Pacemaker's format; see api.h. */
#include "cli/pacemaker/api.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/duration.h"
#include "lib/print.h"
#include "lib/secret.h"
#include "lib/utf8.h"

xmlNode *api_result_new(const char *name, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    HF_CLEANUP(hf_freep) char *masked = NULL;
    xmlNode *result = xmlNewNode(NULL, (const xmlChar *)"pacemaker-result");

    hf_buf_puts(&line, name);
    for (int i = 1; i < argc; i++)
        hf_buf_printf(&line, " %s", argv[i]);
    masked = hf_secret_masked(hf_buf_text(&line));
    hf_xml_set(result, "api-version", "2.30");
    hf_xml_set(result, "request", hf_utf8_clean(masked, HF_CHARS_LINE));
    return result;
}

xmlNode *api_add_text(xmlNode *parent, const char *name, const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    xmlNode *element = hf_xml_add(parent, name);

    xmlNodeAddContent(element, (const xmlChar *)hf_utf8_clean(copy, HF_CHARS_XML));
    return element;
}

void api_result_error(xmlNode *result, const char *message)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(message);

    api_add_text(hf_xml_ensure(hf_xml_ensure(result, "status"), "errors"), "error", masked);
}

void api_result_finish(xmlNode *result, int code)
{
    xmlNode *status = hf_xml_ensure(result, "status");

    hf_xml_setf(status, "code", "%d", code);
    hf_xml_set(status, "message", api_exit_text(code));
    xmlUnlinkNode(status);
    xmlAddChild(result, status);
}

void api_result_print(xmlNode *result, int code)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    api_result_finish(result, code);
    text = hf_xml_text(result, true);
    hf_print_data("%s\n", text);
}

static void remove_newer_attributes(xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!hf_xml_is(child, "node")) {
            hf_xml_set(child, "maintenance", NULL);
            hf_xml_set(child, "description", NULL);
        }
        remove_newer_attributes(child);
    }
}

/* pcs validates each result, and the schema of Pacemaker 2.1.5 lacks two attributes that later ones have. */
void api_fit_status(xmlNode *parent)
{
    if (access("/usr/share/pacemaker/api/resources-2.29.rng", F_OK) != 0)
        remove_newer_attributes(parent);
}

const char *api_exit_text(int code)
{
    static const char *const texts[] = {
        [0] = "OK",
        [2] = "Invalid parameter",
        [3] = "Unimplemented",
        [4] = "Insufficient privileges",
        [5] = "Not installed",
        [6] = "Not configured",
        [7] = "Not running",
        [8] = "Promoted",
        [9] = "Failed in promoted role",
        [64] = "Incorrect usage",
        [65] = "Invalid data given",
        [66] = "Input file not available",
        [69] = "Necessary service unavailable",
        [78] = "Invalid configuration",
        [102] = "Not connected",
        [103] = "Update was older than existing configuration",
        [105] = "No such object",
        [107] = "Operation not safe",
        [108] = "Requested item already exists",
        [109] = "Multiple items match request",
        [110] = "Requested item has expired",
        [111] = "Requested item is not yet in effect",
        [112] = "Could not determine status",
        [113] = "Not applicable under current conditions",
        [124] = "Timeout occurred",
    };
    bool known = code >= 0 && code < (int)HF_ARRAY_LENGTH(texts) && texts[code] != NULL;

    return known ? texts[code] : "Error occurred";
}

const char *api_agent_text(int rc)
{
    static const char *const texts[] = {"ok",
                                        "error",
                                        "invalid parameter",
                                        "unimplemented feature",
                                        "insufficient privileges",
                                        "not installed",
                                        "not configured",
                                        "not running",
                                        "promoted",
                                        "promoted (failed)"};

    return rc >= 0 && rc < (int)HF_ARRAY_LENGTH(texts) ? texts[rc] : "unknown";
}

const char *api_execution_text(int status)
{
    static const char *const texts[] = {"pending",           "complete",
                                        "Cancelled",         "Timed Out",
                                        "Not supported",     "Error",
                                        "Hard error",        "Fatal error",
                                        "Not installed",     "Internal communication failure",
                                        "Cannot execute now"};

    return status >= -1 && status < (int)HF_ARRAY_LENGTH(texts) - 1 ? texts[status + 1] : "unknown";
}

const char *api_time_text(int64_t when, char text[API_TIME_SIZE])
{
    time_t seconds = (time_t)when;
    struct tm parts;

    if (localtime_r(&seconds, &parts) == NULL ||
        strftime(text, API_TIME_SIZE, "%a %b %e %H:%M:%S %Y", &parts) == 0)
        text[0] = '\0';
    return text;
}

const char *api_utc_text(int64_t when, char text[API_TIME_SIZE])
{
    time_t seconds = (time_t)when;
    struct tm parts;

    if (gmtime_r(&seconds, &parts) == NULL ||
        strftime(text, API_TIME_SIZE, "%Y-%m-%d %H:%M:%SZ", &parts) == 0)
        text[0] = '\0';
    return text;
}

static void exit_on_timeout(int number)
{
    static const char message[] = "holdfastd did not answer within the timeout\n"
                                  "hint: a requested change may still take effect\n";
    ssize_t written = write(STDERR_FILENO, message, sizeof(message) - 1);

    (void)written;
    _exit(COMPAT_TIMEOUT);
}

void api_set_timeout(const char *duration)
{
    int64_t ms = 0;

    if (hf_duration_ms(duration, HF_BARE_SECONDS, &ms))
        sigaction(SIGALRM, &(struct sigaction){.sa_handler = exit_on_timeout}, NULL);
    alarm(ms < INT_MAX ? (unsigned)((ms + 999) / 1000) : 0);
}

bool api_help(const char *name, int argc, char **argv, const struct option *options)
{
    static const char *const values[] = {
        [no_argument] = "", [required_argument] = "=VALUE", [optional_argument] = "[=VALUE]"};

    if (argc < 2 || (strcmp(argv[1], "--help") != 0 && strncmp(argv[1], "--help-", 7) != 0))
        return false;
    printf("Usage: %s [OPTION...]\n\nHoldfast supports these options of Pacemaker's command:\n", name);
    for (const struct option *option = options; option->name != NULL; option++)
        printf("  --%s%s\n", option->name, values[option->has_arg]);
    return true;
}
