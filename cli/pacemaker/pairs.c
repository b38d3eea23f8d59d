/* pairs.c - changes pairs in the configuration, and expands increments; see compat.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "daemon/cib/pairs.h"

struct hf_error *compat_change_pair(struct compat *compat, const struct cib_pair_place *pair,
                                    const char *value)
{
    HF_CLEANUP(hf_freep) char *change = cib_pair_change(pair, value, compat->name);

    return change == NULL ? NULL : compat_call(compat, change, NULL);
}

/* Parses "100", "-5" or "INFINITY".  Invalid text counts as 0. */
static int64_t score_of(const char *text)
{
    enum { MOST = 1000000 };
    int64_t number = 0;
    const char *unsigned_text = text == NULL ? "" : text + (text[0] == '-' || text[0] == '+');

    if (strcmp(unsigned_text, "INFINITY") == 0)
        return text[0] == '-' ? -MOST : MOST;
    if (text == NULL || !hf_parse_int64(text, &number))
        return 0;
    return number > MOST ? MOST : number < -MOST ? -MOST : number;
}

char *compat_expand(const char *value, const char *now)
{
    enum { MOST = 1000000 };
    static const char self[] = "value";
    const char *rest = value + strlen(self);
    int64_t sum;

    if (strncmp(value, self, strlen(self)) != 0 || (strcmp(rest, "++") != 0 && strncmp(rest, "+=", 2) != 0))
        return hf_strdup(value);
    sum = score_of(now) + (rest[1] == '+' ? 1 : score_of(rest + 2));
    if (sum >= MOST || sum <= -MOST)
        return hf_strdup(sum > 0 ? "INFINITY" : "-INFINITY");
    return hf_asprintf("%lld", (long long)sum);
}
