/* api.h - the conventions that all of Pacemaker's commands share: XML results, exit codes and help. */
#ifndef HF_CLI_PACEMAKER_API_H
#define HF_CLI_PACEMAKER_API_H

#include <getopt.h>

#include "lib/xml.h"

/* The release of Pacemaker whose commands these imitate. */
#define API_RELEASE "2.1.5"

/* Pacemaker's exit codes (crm_exit_t). */
enum compat_exit {
    COMPAT_OK = 0,
    COMPAT_ERROR = 1,
    COMPAT_INVALID = 2,
    COMPAT_UNIMPLEMENTED = 3,
    COMPAT_DENIED = 4,
    COMPAT_USAGE = 64,
    COMPAT_BAD_DATA = 65,
    COMPAT_NO_HOST = 68,
    COMPAT_CANNOT_CREATE = 73,
    COMPAT_CONFIG = 78,
    COMPAT_DISCONNECTED = 102,
    COMPAT_OLD = 103,
    COMPAT_NO_SUCH = 105,
    COMPAT_UNSAFE = 107,
    COMPAT_EXISTS = 108,
    COMPAT_EXPIRED = 110,
    COMPAT_NOT_YET = 111,
    COMPAT_NO_QUORUM = 115,
    COMPAT_TIMEOUT = 124,
};

enum { API_TIME_SIZE = 64 };

/* Returns an empty <pacemaker-result> for this command line. Free it with xmlFreeNode(). */
xmlNode *api_result_new(const char *name, int argc, char **argv);
/* Appends an element that contains text. */
xmlNode *api_add_text(xmlNode *parent, const char *name, const char *text);
/* Records an error message in the result's <status>. */
void api_result_error(xmlNode *result, const char *message);
/* Completes <status> and makes it the last element. */
void api_result_finish(xmlNode *result, int code);
/* Finishes the result and prints it on standard output. */
void api_result_print(xmlNode *result, int code);

/* Removes the attributes of resources that the installed schema would reject. */
void api_fit_status(xmlNode *parent);

/* The descriptions of a command's exit code, an agent's exit code and an operation's execution status. */
const char *api_exit_text(int code);
const char *api_agent_text(int rc);
const char *api_execution_text(int status);
/* These return text: local time in the format of ctime(), and UTC in ISO 8601. */
const char *api_time_text(int64_t when, char text[API_TIME_SIZE]);
const char *api_utc_text(int64_t when, char text[API_TIME_SIZE]);

/* Makes the program exit with COMPAT_TIMEOUT after this duration. NULL, 0 or an invalid duration cancels the
 * timeout. */
void api_set_timeout(const char *duration);

/* Prints the options and returns true if the first argument is --help or --help-TOPIC. pcs searches this
 * text to learn what a command supports. */
bool api_help(const char *name, int argc, char **argv, const struct option *options);

#endif
