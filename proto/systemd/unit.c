/* unit.c - see unit.h. */
#include "proto/systemd/unit.h"

#include <ctype.h>
#include <string.h>

#include "lib/alloc.h"

enum { NAME_MAX_BYTES = 240 }; /* leaves room for a suffix in a file name */

char *unit_name(const char *agent)
{
    static const char *const suffixes[] = {".service", ".socket", ".mount",     ".timer", ".path",
                                           ".target",  ".slice",  ".automount", ".scope", ".swap"};
    const char *dot = strrchr(agent, '.');

    for (size_t i = 0; dot != NULL && i < HF_ARRAY_LENGTH(suffixes); i++)
        if (strcmp(dot, suffixes[i]) == 0)
            return hf_strdup(agent);
    return hf_asprintf("%s.service", agent);
}

bool unit_name_is_valid(const char *name)
{
    for (const char *at = name; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at) && strchr(":_.@\\-", *at) == NULL)
            return false;
    return *name != '\0' && *name != '.' && strlen(name) <= NAME_MAX_BYTES;
}

static bool unit_has_suffix(const char *unit, const char *suffix)
{
    const char *dot = strrchr(unit, '.');

    return dot != NULL && strcmp(dot, suffix) == 0;
}

bool unit_is_service(const char *unit)
{
    return unit_has_suffix(unit, ".service");
}

bool unit_is_target(const char *unit)
{
    return unit_has_suffix(unit, ".target");
}

bool unit_is_trigger(const char *unit)
{
    return unit_has_suffix(unit, ".socket") || unit_has_suffix(unit, ".timer") ||
           unit_has_suffix(unit, ".path");
}
