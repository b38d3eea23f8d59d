/* text.h - normalises text files to UTF-8, without a byte-order mark and with '\n' line endings.
 *
 * Every file that a user writes is read through this module.  Tools on other systems add a byte-order mark,
 * write UTF-16, end lines with "\r\n" or '\r', or append Control-Z.  All of these can be detected without
 * guessing. */
#ifndef HF_TEXT_H
#define HF_TEXT_H

#include "lib/buf.h"
#include "lib/error.h"

/* Normalises text; source names it in errors.  HF_REFUSED names an unsupported encoding.  A replaced buffer
 * is wiped, because it may contain a key. */
struct hf_error *hf_text_make_plain(struct hf_buf *text, const char *source) HF_MUST_CHECK;
/* Reads what is left of fd, at most limit bytes, as plain text.  HF_REFUSED if there is more. */
struct hf_error *hf_text_read(int fd, size_t limit, const char *source, struct hf_buf *text) HF_MUST_CHECK;

#endif
