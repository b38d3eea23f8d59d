/* utf8.h - makes arbitrary bytes safe for XML, JSON, logs and terminals.
 *
 * Servers, agents and files may use any encoding.  Each byte that is not valid UTF-8 becomes one '?'. */
#ifndef HF_UTF8_H
#define HF_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Which characters a destination accepts. */
enum hf_charset {
    HF_CHARS_ANY,   /* all of Unicode */
    HF_CHARS_XML,   /* those that XML 1.0 can represent */
    HF_CHARS_LINES, /* printable characters, tabs and line feeds */
    HF_CHARS_LINE,  /* printable characters and tabs */
};

/* Decodes one character from at most `left' bytes, and never reads past a NUL.  Returns the length of the
 * character, or 0 if the bytes are not valid UTF-8. */
size_t hf_utf8_decode(const char *text, size_t left, uint32_t *code);
bool hf_utf8_allows(enum hf_charset charset, uint32_t code);
/* Returns the length of the first character if the set has it, and otherwise 0. */
size_t hf_utf8_length(const char *text, size_t left, enum hf_charset charset);
bool hf_utf8_is_valid(const char *text, enum hf_charset charset);
/* Replaces invalid bytes, and characters outside the set, with '?' in place.  Returns text. */
char *hf_utf8_clean(char *text, enum hf_charset charset);

#endif
