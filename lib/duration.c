/* duration.c - see duration.h. */
#include "lib/duration.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/alloc.h"

#define DIGITS "0123456789"

#define SECOND INT64_C(1000000)
#define MINUTE (60 * SECOND)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)

static bool duration_is_space(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static const char *duration_skip_space(const char *text)
{
    while (duration_is_space(*text))
        text++;
    return text;
}

/* Returns 0 for an unknown unit. */
static int64_t duration_unit(const char *name, size_t length)
{
    static const struct {
        char name[8];
        int64_t us;
    } units[] = {{"s", SECOND}, {"sec", SECOND}, {"ms", 1000}, {"msec", 1000}, {"us", 1},  {"usec", 1},
                 {"m", MINUTE}, {"min", MINUTE}, {"h", HOUR},  {"hr", HOUR},   {"d", DAY}, {"day", DAY}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(units); i++)
        if (strlen(units[i].name) == length && strncasecmp(name, units[i].name, length) == 0)
            return units[i].us;
    return 0;
}

/* Like strtod(), which is slow for the short integers that the scheduler reads in every run.  *end is text
 * if there is no number. */
static double duration_scan_value(const char *text, const char **end)
{
    enum { EXACT_DIGITS = 15 };
    const char *at = text;
    int64_t integer = 0;
    double number;
    char *rest;

    for (; *at >= '0' && *at <= '9' && at - text < EXACT_DIGITS; at++)
        integer = 10 * integer + (*at - '0');
    if (at > text && (*at == '\0' || *at == 's' || *at == 'm' || *at == 'h')) {
        *end = at;
        return (double)integer;
    }
    number = strtod(text, &rest);
    /* strtod() also accepts "inf" and "nan". */
    *end = strspn(text + strspn(text, "+-"), DIGITS ".") == 0 ? text : rest;
    return number;
}

/* Reads a number and its unit.  Returns the rest of the text, or NULL. */
static const char *duration_scan_number(const char *text, enum hf_bare_unit bare, bool lenient, double *us)
{
    const char *end;
    double number = duration_scan_value(text, &end);
    size_t length = 0;
    int64_t unit;

    if (end == text)
        return NULL;
    if (lenient && *end == '.') {
        number = (double)strtoll(text, NULL, 10);
        end += strspn(end, DIGITS ".");
    }
    text = duration_skip_space(end);
    while (text[length] != '\0' && !duration_is_space(text[length]))
        length++;
    unit = length == 0 ? bare : duration_unit(text, length);
    *us = number * (double)unit;
    return unit == 0 ? NULL : text + length;
}

/* Returns 0 for an unknown letter.  A year has 365 days, and a month has 30. */
static int64_t duration_designator(char letter, bool in_time)
{
    static const char letters[] = "YMWDHSymwdhs";
    const int64_t us[] = {365 * DAY, in_time ? MINUTE : 30 * DAY, 7 * DAY, DAY, HOUR, SECOND};
    const char *found = letter == '\0' ? NULL : strchr(letters, letter);

    return found == NULL ? 0 : us[(size_t)(found - letters) % HF_ARRAY_LENGTH(us)];
}

/* Reads the number of one component of a period, which may be negative or have a decimal comma. */
static const char *duration_scan_component(const char *text, double *number)
{
    char *end;
    double step = *duration_skip_space(text) == '-' ? -1 : 1;

    *number = (double)strtoll(text, &end, 10);
    if (end == text)
        return NULL;
    if (*end == '.' || *end == ',')
        for (end++; *end >= '0' && *end <= '9'; end++) {
            step /= 10;
            *number += step * (*end - '0');
        }
    return end;
}

/* Reads what follows the P of an ISO 8601 period.  Returns the rest of the text, or NULL. */
static const char *duration_scan_period(const char *text, double *us)
{
    bool in_time = false;

    *us = 0;
    do {
        double number;
        int64_t unit;

        if (*text == 'T' || *text == 't') {
            in_time = true;
            continue;
        }
        text = duration_scan_component(text, &number);
        unit = text == NULL ? 0 : duration_designator(*text, in_time);
        *us += number * (double)unit;
        if (unit == 0 || *us > (double)HF_DURATION_MAX_US)
            return NULL;
    } while (*duration_skip_space(++text) != '\0');
    return text;
}

static bool duration_parse(const char *text, enum hf_bare_unit bare, bool lenient, int64_t result_unit,
                           int64_t *result)
{
    double us;

    if (text == NULL)
        return false;
    text = duration_skip_space(text);
    if (*text == 'P' || *text == 'p')
        text = duration_scan_period(text + 1, &us);
    else
        text = duration_scan_number(text, bare, lenient, &us);
    if (text == NULL || us < 0 || (!lenient && *duration_skip_space(text) != '\0'))
        return false;
    us += 0.5;
    *result = (us < (double)HF_DURATION_MAX_US ? (int64_t)us : HF_DURATION_MAX_US) / result_unit;
    return true;
}

bool hf_duration_us(const char *text, enum hf_bare_unit bare, int64_t *us)
{
    return duration_parse(text, bare, false, 1, us);
}

bool hf_duration_ms(const char *text, enum hf_bare_unit bare, int64_t *ms)
{
    return duration_parse(text, bare, false, 1000, ms);
}

bool hf_duration_ms_lenient(const char *text, enum hf_bare_unit bare, int64_t *ms)
{
    return duration_parse(text, bare, true, 1000, ms);
}
