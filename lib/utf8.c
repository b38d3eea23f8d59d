/* utf8.c - see utf8.h. */
#include "lib/utf8.h"

#include <string.h>

size_t hf_utf8_decode(const char *text, size_t left, uint32_t *code)
{
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    const unsigned char *bytes = (const unsigned char *)text;
    size_t length = bytes[0] < 0xe0 ? 2 : bytes[0] < 0xf0 ? 3 : 4;

    *code = bytes[0];
    if (bytes[0] < 0x80)
        return 1;
    if (bytes[0] < 0xc2 || bytes[0] > 0xf4 || length > left)
        return 0;
    *code &= 0xffU >> (length + 1);
    for (size_t i = 1; i < length; i++) {
        if ((bytes[i] & 0xc0) != 0x80)
            return 0;
        *code = *code << 6 | (bytes[i] & 0x3fU);
    }
    /* Overlong forms and surrogates are invalid. */
    return *code < least[length] || *code > 0x10ffff || (*code >= 0xd800 && *code < 0xe000) ? 0 : length;
}

/* DEL, the C1 controls, Unicode's line separators, and the controls that reverse the direction of text. */
static bool is_high_control(uint32_t code)
{
    return (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

bool hf_utf8_allows(enum hf_charset charset, uint32_t code)
{
    if (charset == HF_CHARS_ANY || code == '\t')
        return true;
    if (code == '\n')
        return charset != HF_CHARS_LINE;
    if (code == '\r' || is_high_control(code))
        return charset == HF_CHARS_XML;
    return code >= ' ' && code != 0xfffe && code != 0xffff;
}

size_t hf_utf8_length(const char *text, size_t left, enum hf_charset charset)
{
    uint32_t code;
    size_t length = hf_utf8_decode(text, left, &code);

    return hf_utf8_allows(charset, code) ? length : 0;
}

bool hf_utf8_is_valid(const char *text, enum hf_charset charset)
{
    for (size_t length; *text != '\0'; text += length) {
        length = *text >= ' ' && *text <= '~' ? 1 : hf_utf8_length(text, SIZE_MAX, charset);
        if (length == 0)
            return false;
    }
    return true;
}

char *hf_utf8_clean(char *text, enum hf_charset charset)
{
    char *out = text;

    if (hf_utf8_is_valid(text, charset))
        return text;
    for (const char *in = text; *in != '\0';) {
        uint32_t code;
        size_t length = hf_utf8_decode(in, SIZE_MAX, &code);

        if (length > 0 && hf_utf8_allows(charset, code)) {
            memmove(out, in, length);
            out += length;
        } else {
            *out++ = '?';
        }
        in += length > 0 ? length : 1;
    }
    *out = '\0';
    return text;
}
