/* json.h - strings in JSON. */
#ifndef HF_LIB_JSON_H
#define HF_LIB_JSON_H

#include "lib/buf.h"

/* Appends a string with its quotes.  Control characters are escaped, and each byte that is not UTF-8 becomes
 * '?'. */
void hf_buf_json(struct hf_buf *buf, const char *text);

#endif
