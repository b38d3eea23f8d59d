/* legacy.h - maps the phrases of released versions to codes.
 *
 * Versions 0.1.0 and 0.2.0 report some conditions only as English text. No other code may match that text. */
#ifndef HF_STATUS_LEGACY_H
#define HF_STATUS_LEGACY_H

enum legacy_code {
    LEGACY_UNKNOWN,
    LEGACY_UNFENCEABLE,
    LEGACY_WATCHDOG_ONLY,
    LEGACY_LOCK_KEY_REFUSED,
    LEGACY_LOCK_SERVER_STOPPED,
};

enum legacy_code legacy_code_of(const char *text);

#endif
