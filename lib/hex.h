/* hex.h - hexadecimal encoding. */
#ifndef HF_LIB_HEX_H
#define HF_LIB_HEX_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/buf.h"

/* Writes 2 * length lower-case digits and a NUL.  Returns the position of the NUL. */
char *hex_put(char *text, const void *bytes, size_t length);
void hex_append(struct hf_buf *text, const void *bytes, size_t length);
/* The caller frees the result. */
char *hex_write(const void *bytes, size_t length);

/* Returns the value of a digit in either letter case, or -1. */
int hex_digit(char letter);
/* Decodes the first 2 * length characters of text.  Returns false if they are not all digits. */
bool hex_get(const char *text, void *bytes, size_t length);
/* Returns NULL and sets *length to 0 for invalid input. The caller frees the result. */
char *hex_read(const char *text, size_t *length);

#endif
