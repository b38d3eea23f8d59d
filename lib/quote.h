/* quote.h - double quotes around a word of a crm or IPVS statement. */
#ifndef HF_LIB_QUOTE_H
#define HF_LIB_QUOTE_H

#include "lib/buf.h"

/* Appends the word in double quotes, with a backslash before each quote and backslash in it. */
void hf_buf_quoted(struct hf_buf *buf, const char *word);

#endif
