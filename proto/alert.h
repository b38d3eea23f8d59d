/* alert.h - what holdfastd, its delivery programs, the report and the command line agree on about alerts. */
#ifndef HF_PROTO_ALERT_H
#define HF_PROTO_ALERT_H

#include <stdbool.h>
#include <string.h>
#include <strings.h>

/* The paths of the built-in alerts. Any other path names an alert agent. */
#define ALERT_MAIL_PATH "smtp"
#define ALERT_WEBHOOK_PATH "webhook"

/* Private node attributes; doc/internals/cib.md describes their values. */
#define ALERT_REPORTED_ATTRIBUTE "holdfast-private-alerts-reported"
#define ALERT_FAILING_ATTRIBUTE "holdfast-private-alerts-failing"

/* The longest time that one delivery of a test alert may take. */
enum { ALERT_TEST_MS = 60000 };

static inline bool alert_is_builtin(const char *path)
{
    return strcmp(path, ALERT_MAIL_PATH) == 0 || strcmp(path, ALERT_WEBHOOK_PATH) == 0;
}

static inline bool alert_is_url(const char *text)
{
    return strncasecmp(text, "http://", strlen("http://")) == 0 ||
           strncasecmp(text, "https://", strlen("https://")) == 0;
}

/* Distinguishes a webhook's own template from the name of a built-in one. */
static inline bool alert_is_document(const char *template)
{
    char first = template[strspn(template, " \t\r\n")];

    return first == '{' || first == '[';
}

#endif
