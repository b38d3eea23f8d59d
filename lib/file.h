/* file.h - reading and writing all bytes of a file.
 *
 * The functions return 0 or an errno value.  See text.h for files that users write, and durable.h for
 * replacing a file atomically. */
#ifndef HF_LIB_FILE_H
#define HF_LIB_FILE_H

#include <stddef.h>

#include "lib/buf.h"

/* Appends the rest of fd to bytes.  Returns EFBIG as soon as the buffer is longer than limit.  After an
 * error, the buffer keeps what was read. */
int hf_read_all(int fd, size_t limit, struct hf_buf *bytes);
/* hf_read_all() for a path. */
int hf_read_file(const char *path, size_t limit, struct hf_buf *bytes);

/* Continues after partial and interrupted writes. */
int hf_write_all(int fd, const void *bytes, size_t length);

#endif
