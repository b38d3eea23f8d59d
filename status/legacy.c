/* legacy.c - see legacy.h. */
#include "status/legacy.h"

#include <string.h>

#include "lib/alloc.h"

enum legacy_code legacy_code_of(const char *text)
{
    /* These are copies of what was released. They stay as they are when a message is reworded. */
    static const struct {
        const char *phrase;
        enum legacy_code code;
    } phrases[] = {
        {"can be fenced only by its watchdog: ", LEGACY_WATCHDOG_ONLY},
        {"cannot be fenced: ", LEGACY_UNFENCEABLE},
        {"does not accept this cluster's lock key", LEGACY_LOCK_KEY_REFUSED},
        {"start holdfast-arbiterd there", LEGACY_LOCK_SERVER_STOPPED},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(phrases); i++)
        if (strstr(text, phrases[i].phrase) != NULL)
            return phrases[i].code;
    return LEGACY_UNKNOWN;
}
