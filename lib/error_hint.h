/* error_hint.h - the remedy that follows a message on a "hint: " line.  Implemented in error.c.
 *
 * hf_error_wrap() and hf_error_errno() keep hints at the end of an error's text. */
#ifndef HF_ERROR_HINT_H
#define HF_ERROR_HINT_H

/* Returns a copy of text with "; " in place of the line_break before each hint, for destinations that take
 * a single line.  The caller frees the result. */
char *hf_hints_inline(const char *text, char line_break);

/* Reverses hf_hints_inline() for a line that another program wrote.  The caller frees the result. */
char *hf_hint_on_own_line(const char *line);

/* These two take a text apart again, whether its hint follows a line break or "; ".  The length is an int
 * for use with "%.*s".  The hint is borrowed from text, and is NULL if there is none. */
int hf_length_before_hint(const char *text);
const char *hf_hint_of(const char *text);

#endif
