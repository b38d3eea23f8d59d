/* print.h - printing text that may contain secrets or control characters, where there is no hf_writer. */
#ifndef HF_PRINT_H
#define HF_PRINT_H

#include "lib/alloc.h"

/* Prints an error or a warning on standard error, without secrets and control characters. */
void hf_print_message(const char *format, ...) HF_PRINTF(1, 2);
/* Prints requested data on standard output, including its secrets.  A pipe or a file receives the exact
 * bytes, and a terminal receives '?' for each control character. */
void hf_print_data(const char *format, ...) HF_PRINTF(1, 2);

#endif
