/* release.c - see release.h. */
#include "daemon/cib/release.h"

#include <stdlib.h>

/* A mark is a member of node 0.  Its process number has bit 30 set, above three numbers of ten bits each. */
enum { RELEASE_PARTS = 3, RELEASE_BITS = 10, RELEASE_PART_MAX = (1 << RELEASE_BITS) - 1 };

cib_member cib_release_mark(const char *version)
{
    cib_member mark = 1;

    for (int i = 0; i < RELEASE_PARTS; i++) {
        char *end;

        mark = mark << RELEASE_BITS | (strtoul(version, &end, 10) & RELEASE_PART_MAX);
        version = *end == '.' ? end + 1 : end;
    }
    return mark;
}

static void release_write(cib_member mark, char version[CIB_RELEASE_TEXT])
{
    char *at = version;

    for (int part = RELEASE_PARTS - 1; part >= 0; part--) {
        unsigned number = (unsigned)(mark >> (part * RELEASE_BITS)) & RELEASE_PART_MAX;

        for (unsigned unit = 1000; unit > 0; unit /= 10)
            if (number >= unit || unit == 1)
                *at++ = (char)('0' + number / unit % 10);
        *at++ = part > 0 ? '.' : '\0';
    }
}

static bool is_mark(cib_member entry)
{
    return entry >> (RELEASE_PARTS * RELEASE_BITS) == 1;
}

bool cib_release_is_at_least(const struct cib_hello *hello, const char *version)
{
    for (size_t i = 0; i < hello->seniority.count; i++)
        if (is_mark(hello->seniority.list[i]))
            return hello->seniority.list[i] >= cib_release_mark(version);
    return false;
}

/* Versions 0.1.0 and 0.2.0 send no mark, but only the second one sends CIB_TAKES_ABSENT. */
void cib_release_of(const struct cib_hello *hello, char version[CIB_RELEASE_TEXT])
{
    const char *unmarked = "0.1.0";

    for (size_t i = 0; i < hello->seniority.count; i++) {
        cib_member entry = hello->seniority.list[i];

        if (is_mark(entry)) {
            release_write(entry, version);
            return;
        }
        if (entry == CIB_TAKES_ABSENT)
            unmarked = "0.2.0";
    }
    release_write(cib_release_mark(unmarked), version);
}
