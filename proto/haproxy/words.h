/* words.h - splits a line of HAProxy's configuration into words. */
#ifndef HF_PROTO_HAPROXY_WORDS_H
#define HF_PROTO_HAPROXY_WORDS_H

#include <string.h>

/* Terminates the next word in place, and advances *rest.  Returns "" at the end of the line. */
static inline const char *haproxy_next_word(char **rest)
{
    static const char blanks[] = " \t\r";

    if (*rest == NULL)
        return "";
    *rest += strspn(*rest, blanks);
    return strsep(rest, blanks);
}

#endif
