/* shorten.h - prints a configuration as a description for `holdfast apply' (`configure show --short'). */
#ifndef HF_CLI_APPLY_SHORTEN_H
#define HF_CLI_APPLY_SHORTEN_H

#include <libxml/tree.h>

/* The text has no operational state, and uses short forms where they mean the same.  The caller frees it. */
char *shorten_configuration(const xmlNode *configuration);

#endif
