/* file_check.c - see file_check.h. */
#include "daemon/checkd/check/file_check.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

/* As in keepalived, a missing file and a file without a number both mean 0, and the number may be written in
 * hexadecimal or octal. */
static int64_t number_in(const char *text, int base)
{
    long long number = strtoll(text, NULL, base);

    return number < INT32_MIN ? INT32_MIN : number > INT32_MAX + 1LL ? INT32_MAX + 1LL : number;
}

char *file_check_judge(const struct check *check, const char *contents, int *weight)
{
    const char *text = contents == NULL ? "" : contents;
    int64_t added;
    bool good = true;

    if (strncmp(text, "\xef\xbb\xbf", 3) == 0)
        text += 3;
    *weight = -1;
    switch (check->file) {
    case FILE_EXISTS:
        good = contents != NULL;
        break;
    case FILE_MISSING:
        return contents == NULL ? NULL : hf_asprintf("file %s exists", check->argument);
    case FILE_ZERO:
    case FILE_NONZERO:
        good = (number_in(text, 10) == 0 && number_in(text, 0) == 0) == (check->file == FILE_ZERO);
        break;
    case FILE_WEIGHT:
        added = number_in(text, 0) * check->factor;
        good = added > INT32_MIN;
        *weight = !good ? 0 : added > INT32_MAX ? INT32_MAX : (int)added;
        break;
    }
    if (good)
        return NULL;
    if (contents == NULL)
        return hf_asprintf("file %s does not exist", check->argument);
    return hf_asprintf("%s has '%.*s'", check->argument, (int)strcspn(text, "\r\n"), text);
}
