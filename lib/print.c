/* print.c - see print.h. */
#include "lib/print.h"

#include <stdio.h>
#include <unistd.h>

#include "lib/secret.h"
#include "lib/utf8.h"

void hf_print_message(const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL, *masked = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    masked = hf_secret_masked(text);
    fputs(hf_utf8_clean(masked, HF_CHARS_LINES), stderr);
}

void hf_print_data(const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    fputs(isatty(STDOUT_FILENO) ? hf_utf8_clean(text, HF_CHARS_LINES) : text, stdout);
}
