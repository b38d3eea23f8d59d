/* pattern.h - a regular expression of a check (PCRE2, compiled to machine code). */
#ifndef HF_CHECKD_CHECK_PATTERN_H
#define HF_CHECKD_CHECK_PATTERN_H

#include <stddef.h>

#include "lib/error.h"

struct pattern;

/* HF_USAGE says what is wrong, and where. */
struct hf_error *pattern_new(const char *expression, struct pattern **pattern) HF_MUST_CHECK;
/* Accepts NULL. */
void pattern_free(struct pattern *pattern);
/* Returns the source text of the expression. */
const char *pattern_text(const struct pattern *pattern);

enum pattern_result { PATTERN_FOUND, PATTERN_ABSENT, PATTERN_TOO_MUCH /* the search hit a limit */ };

enum pattern_result pattern_search(const struct pattern *pattern, const char *bytes, size_t length);

#endif
