/* writable.h - whether files could be written in a directory, judged without writing any. */
#ifndef HOLDFAST_LIB_WRITABLE_H
#define HOLDFAST_LIB_WRITABLE_H

/* Returns 0, or the errno value that this process would get.  A file system that is nearly full counts as
 * full, because its last blocks come and go with other programs' temporary files. */
int hf_check_writable(const char *directory);

#endif
