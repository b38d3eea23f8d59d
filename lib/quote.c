/* quote.c - see quote.h. */
#include "lib/quote.h"

void hf_buf_quoted(struct hf_buf *buf, const char *word)
{
    hf_buf_putc(buf, '"');
    for (; *word != '\0'; word++) {
        if (*word == '"' || *word == '\\')
            hf_buf_putc(buf, '\\');
        hf_buf_putc(buf, *word);
    }
    hf_buf_putc(buf, '"');
}
