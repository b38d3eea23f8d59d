/* increment.c - expands increments; see increment.h. */
#include "cli/pacemaker/increment.h"

#include <string.h>

#include "lib/xml.h"

enum { MOST = 1000000 };

/* Parses "100", "-5" or "INFINITY".  Invalid text counts as 0. */
static int64_t score_of(const char *text)
{
    int64_t number = 0;
    const char *unsigned_text = text == NULL ? "" : text + (text[0] == '-' || text[0] == '+');

    if (strcmp(unsigned_text, "INFINITY") == 0)
        return text[0] == '-' ? -MOST : MOST;
    if (text == NULL || !hf_parse_int64(text, &number))
        return 0;
    return number > MOST ? MOST : number < -MOST ? -MOST : number;
}

char *increment_expand(const char *name, const char *value, const char *now)
{
    const char *rest = strncmp(value, name, strlen(name)) == 0 ? value + strlen(name) : "";
    int64_t sum;

    if (strcmp(rest, "++") != 0 && strncmp(rest, "+=", 2) != 0)
        return hf_strdup(value);
    sum = score_of(now) + (rest[1] == '+' ? 1 : score_of(rest + 2));
    if (sum >= MOST || sum <= -MOST)
        return hf_strdup(sum > 0 ? "INFINITY" : "-INFINITY");
    return hf_asprintf("%lld", (long long)sum);
}
