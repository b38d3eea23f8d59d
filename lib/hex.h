/* hex.h - hexadecimal encoding. */
#ifndef HF_LIB_HEX_H
#define HF_LIB_HEX_H

#include <stddef.h>

/* The caller frees the result. */
char *hex_write(const void *bytes, size_t length);
/* Returns NULL and sets *length to 0 for invalid input. The caller frees the result. */
char *hex_read(const char *text, size_t *length);

#endif
