/* summary.h - describes a configuration change to the user who made it. */
#ifndef HF_CLI_SESSION_SUMMARY_H
#define HF_CLI_SESSION_SUMMARY_H

#include <libxml/tree.h>

#include "lib/buf.h"

/* Appends at least one sentence about two <configuration> elements that differ, one sentence per line.
 * Secret values are omitted, and long lists are shortened. */
void summary_write(const xmlNode *before, const xmlNode *after, struct hf_buf *out);

#endif
