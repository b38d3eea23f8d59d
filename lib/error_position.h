/* error_position.h - errors that point to a place in a text.  Implemented in error.c. */
#ifndef HF_ERROR_POSITION_H
#define HF_ERROR_POSITION_H

#include "lib/error.h"

/* Puts the line, and the column unless it is 0, before the error's text.  NULL stays NULL. */
struct hf_error *hf_error_at(int line, int column, struct hf_error *error) HF_MUST_CHECK;
/* Returns the error's text without a leading position from hf_error_at(). */
const char *hf_error_without_position(const struct hf_error *error);

#endif
