/* hex.c - see hex.h. */
#include "lib/hex.h"

#include <string.h>

#include "lib/alloc.h"

char *hex_write(const void *bytes, size_t length)
{
    static const char digits[] = "0123456789abcdef";
    char *text = hf_calloc(1, 2 * length + 1);

    for (size_t i = 0; i < length; i++) {
        text[2 * i] = digits[((const unsigned char *)bytes)[i] >> 4];
        text[2 * i + 1] = digits[((const unsigned char *)bytes)[i] & 15];
    }
    return text;
}

static int digit(char letter)
{
    return letter >= '0' && letter <= '9'   ? letter - '0'
           : letter >= 'a' && letter <= 'f' ? letter - 'a' + 10
                                            : -1;
}

char *hex_read(const char *text, size_t *length)
{
    size_t count = strlen(text) / 2;
    char *bytes = hf_calloc(1, count + 1);

    *length = 0;
    for (size_t i = 0; i < count; i++) {
        int high = digit(text[2 * i]), low = digit(text[2 * i + 1]);

        if (high < 0 || low < 0) {
            free(bytes);
            return NULL;
        }
        bytes[i] = (char)(high << 4 | low);
    }
    *length = count;
    return bytes;
}
