/* hex.c - see hex.h. */
#include "lib/hex.h"

#include <string.h>

#include "lib/alloc.h"

char *hex_put(char *text, const void *bytes, size_t length)
{
    static const char digits[] = "0123456789abcdef";

    for (const uint8_t *byte = bytes; length > 0; byte++, length--) {
        *text++ = digits[*byte >> 4];
        *text++ = digits[*byte & 15];
    }
    *text = '\0';
    return text;
}

void hex_append(struct hf_buf *text, const void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        char pair[3];

        hex_put(pair, (const uint8_t *)bytes + i, 1);
        hf_buf_puts(text, pair);
    }
}

char *hex_write(const void *bytes, size_t length)
{
    char *text = hf_calloc(1, 2 * length + 1);

    hex_put(text, bytes, length);
    return text;
}

int hex_digit(char letter)
{
    if (letter >= '0' && letter <= '9')
        return letter - '0';
    if (letter >= 'A' && letter <= 'F')
        return letter - 'A' + 10;
    return letter >= 'a' && letter <= 'f' ? letter - 'a' + 10 : -1;
}

bool hex_get(const char *text, void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        int high = hex_digit(text[2 * i]), low = high < 0 ? -1 : hex_digit(text[2 * i + 1]);

        if (low < 0)
            return false;
        ((uint8_t *)bytes)[i] = (uint8_t)(high << 4 | low);
    }
    return true;
}

char *hex_read(const char *text, size_t *length)
{
    char *bytes;

    *length = strlen(text) / 2;
    bytes = hf_calloc(1, *length + 1);
    if (hex_get(text, bytes, *length))
        return bytes;
    free(bytes);
    *length = 0;
    return NULL;
}
