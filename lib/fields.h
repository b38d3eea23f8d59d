/* fields.h - writes and reads lines of tab-separated fields. */
#ifndef HF_LIB_FIELDS_H
#define HF_LIB_FIELDS_H

#include <string.h>

#include "lib/buf.h"

/* Appends text with each control character replaced by a space, so that it cannot end a field or a line. */
static inline void hf_field_text(struct hf_buf *out, const char *text)
{
    for (const char *c = text; c != NULL && *c != '\0'; c++)
        hf_buf_putc(out, (unsigned char)*c < ' ' || *c == 0x7f ? (char)' ' : *c);
}

/* Appends a tab and a field. NULL gives an empty field. */
static inline void hf_field_put(struct hf_buf *out, const char *text)
{
    hf_buf_putc(out, '\t');
    hf_field_text(out, text);
}

/* Splits off the next field in place. Returns "" after the last one. */
static inline const char *hf_field_next(char **line)
{
    const char *field = strsep(line, "\t");

    return field == NULL ? "" : field;
}

#endif
