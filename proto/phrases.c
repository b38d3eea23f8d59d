/* phrases.c - see phrases.h. */
#include "proto/phrases.h"

#include <stdbool.h>
#include <string.h>

#include "lib/alloc.h"

/* The first matching row counts. */
static const struct {
    enum phrase_field field;
    enum phrase_code code;
    const char *words;
    bool at_start;
} phrases[] = {
    {PHRASE_IN_VIP_FAULT, PHRASE_TRACKED_DOWN, WORDS_TRACKED_DOWN, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_TRACKED_FLAPS, WORDS_TRACKED_FLAPS, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_NO_INTERFACE, WORDS_NO_INTERFACE, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_ADDRESS_IN_USE, WORDS_ADDRESS_IN_USE, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_NEEDS_LOCK_SERVERS, WORDS_NEEDS_LOCK_SERVERS, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_NO_SOURCE, WORDS_NO_SOURCE, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_INTERFACE_DOWN, WORDS_INTERFACE_DOWN, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_BGP_NO_DAEMON, WORDS_BGP_NO_DAEMON, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_BGP_NO_DAEMON, WORDS_BGP_NO_ANSWER, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_BGP_NO_SESSION, WORDS_BGP_NO_SESSION, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_BGP_NOT_EXPORTED, WORDS_BGP_NOT_EXPORTED, false},
    {PHRASE_IN_VIP_FAULT, PHRASE_BGP_WRONG_MED, WORDS_BGP_WRONG_MED, false},
    {PHRASE_IN_FENCE_RESULT, PHRASE_FENCE_TIMEOUT, " " WORDS_FENCE_TIMEOUT, true},
    {PHRASE_IN_EXIT_REASON, PHRASE_NO_RUNNER, WORDS_NO_RUNNER, true},
    {PHRASE_IN_FENCE_TEST, PHRASE_WATCHDOG_ONLY, WORDS_WATCHDOG_ONLY, false},
    {PHRASE_IN_FENCE_TEST, PHRASE_UNFENCEABLE, WORDS_UNFENCEABLE, false},
    {PHRASE_IN_LOCK_FAULT, PHRASE_LOCK_KEY_REFUSED, "does not accept this cluster's lock key", false},
    {PHRASE_IN_LOCK_FAULT, PHRASE_LOCK_SERVER_STOPPED, "start holdfast-arbiterd there", false},
    {PHRASE_IN_CHECK_RESULT, PHRASE_SERVER_SILENT, WORDS_CHECK_TIMEOUT, false},
    /* The C library's texts for ENETUNREACH and EHOSTUNREACH, and HAProxy's check codes */
    {PHRASE_IN_CHECK_RESULT, PHRASE_SERVER_SILENT, "nreachable", false},
    {PHRASE_IN_CHECK_RESULT, PHRASE_SERVER_SILENT, "No route", false},
    {PHRASE_IN_CHECK_RESULT, PHRASE_SERVER_SILENT, "TOUT", false},
    {PHRASE_IN_CHECK_RESULT, PHRASE_SERVER_SILENT, "SOCKERR", false},
};

struct phrase_match phrase_decode(enum phrase_field field, const char *text)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(phrases); i++) {
        const char *found = phrases[i].field == field ? strstr(text, phrases[i].words) : NULL;
        const char *subject = found;

        if (found == NULL || (phrases[i].at_start && found != text))
            continue;
        while (subject > text && subject[-1] != ' ')
            subject--;
        return (struct phrase_match){phrases[i].code, subject, (size_t)(found - subject)};
    }
    return (struct phrase_match){PHRASE_OTHER, text, 0};
}
