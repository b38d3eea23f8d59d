/* api.h - the conventions that all of Pacemaker's commands share: XML results, exit codes and help. */
#ifndef HF_CLI_PACEMAKER_API_H
#define HF_CLI_PACEMAKER_API_H

#include <getopt.h>

#include "lib/xml.h"

/* The release of Pacemaker whose commands these imitate. */
#define API_RELEASE "2.1.5"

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

/* The description of an exit code. */
const char *api_exit_text(int code);

/* Prints the options and returns true if the first argument is --help or --help-TOPIC. pcs searches this
 * text to learn what a command supports. */
bool api_help(const char *name, int argc, char **argv, const struct option *options);

#endif
