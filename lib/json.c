/* json.c - see json.h. */
#include "lib/json.h"

#include "lib/utf8.h"

void hf_buf_json(struct hf_buf *buf, const char *text)
{
    hf_buf_putc(buf, '"');
    while (*text != '\0') {
        uint32_t code;
        size_t length = hf_utf8_decode(text, SIZE_MAX, &code);

        if (length == 0)
            hf_buf_putc(buf, '?');
        else if (code == '"' || code == '\\')
            hf_buf_printf(buf, "\\%c", *text);
        else if (code == '\n' || code == '\t')
            hf_buf_puts(buf, code == '\n' ? "\\n" : "\\t");
        else if (!hf_utf8_allows(HF_CHARS_LINE, code))
            hf_buf_printf(buf, "\\u%04x", (unsigned)code);
        else
            hf_buf_add(buf, text, length);
        text += length > 0 ? length : 1;
    }
    hf_buf_putc(buf, '"');
}
