/* pattern.c - see pattern.h. */
#include "daemon/checkd/check/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "lib/alloc.h"

enum { STEPS_MOST = 1000000 };

struct pattern {
    char *text;
    pcre2_code *code;
    pcre2_match_data *match;
    pcre2_match_context *context;
};

struct hf_error *pattern_new(const char *expression, struct pattern **result)
{
    PCRE2_UCHAR why[128];
    PCRE2_SIZE at;
    int problem;
    pcre2_code *code = pcre2_compile((PCRE2_SPTR)expression, PCRE2_ZERO_TERMINATED, PCRE2_MATCH_INVALID_UTF,
                                     &problem, &at, NULL);
    struct pattern *pattern;

    *result = NULL;
    if (code == NULL) {
        pcre2_get_error_message(problem, why, sizeof(why));
        return hf_error_new(HF_USAGE, "expression '%s': %s at character %zu", expression, (char *)why,
                            at + 1);
    }
    pcre2_jit_compile(code, PCRE2_JIT_COMPLETE); /* on failure, the expression is interpreted */
    pattern = hf_calloc(1, sizeof(*pattern));
    *pattern = (struct pattern){.text = hf_strdup(expression),
                                .code = code,
                                .match = pcre2_match_data_create(1, NULL),
                                .context = pcre2_match_context_create(NULL)};
    if (pattern->match == NULL || pattern->context == NULL)
        abort();
    pcre2_set_match_limit(pattern->context, STEPS_MOST);
    *result = pattern;
    return NULL;
}

void pattern_free(struct pattern *pattern)
{
    if (pattern == NULL)
        return;
    pcre2_match_context_free(pattern->context);
    pcre2_match_data_free(pattern->match);
    pcre2_code_free(pattern->code);
    free(pattern->text);
    free(pattern);
}

const char *pattern_text(const struct pattern *pattern)
{
    return pattern->text;
}

enum pattern_result pattern_search(const struct pattern *pattern, const char *bytes, size_t length)
{
    int found = pcre2_match(pattern->code, (PCRE2_SPTR)bytes, length, 0, 0, pattern->match, pattern->context);

    return found >= 0 ? PATTERN_FOUND : found == PCRE2_ERROR_NOMATCH ? PATTERN_ABSENT : PATTERN_TOO_MUCH;
}
