/* server_paths.c - lists of addresses; see server_paths.h. */
#include "proto/conf/server_paths.h"

#include <string.h>

#include "lib/buf.h"

#define BLANKS " \t"

bool server_paths_have(const struct server_paths *paths, const char *address)
{
    for (unsigned i = 0; i < paths->count; i++)
        if (strcmp(paths->addresses[i], address) == 0)
            return true;
    return false;
}

void server_paths_free(struct server_paths *paths)
{
    for (unsigned i = 0; i < paths->count; i++)
        free(paths->addresses[i]);
    *paths = (struct server_paths){0};
}

struct hf_error *server_paths_parse(const char *text, struct server_paths *paths)
{
    *paths = (struct server_paths){0};
    for (const char *at = text;; at++) {
        const char *word = at + strspn(at, BLANKS);
        size_t length = strcspn(word, "," BLANKS);
        char *address HF_CLEANUP(hf_freep) = hf_strndup(word, length);

        at = word + length + strspn(word + length, BLANKS);
        if (length == 0 || (*at != ',' && *at != '\0'))
            return hf_error_new(HF_REFUSED, "expected ADDRESS[:PORT] or a comma-separated list, found '%s'",
                                text);
        if (server_paths_have(paths, address))
            return hf_error_new(HF_REFUSED, "%s is listed twice", address);
        if (paths->count == PATHS_MAX)
            return hf_error_new(HF_REFUSED, "a lock server can have at most %d addresses", PATHS_MAX);
        paths->addresses[paths->count++] = HF_STEAL(address);
        if (*at == '\0')
            return NULL;
    }
}

char *server_paths_join(const struct server_paths *paths, unsigned first)
{
    struct hf_buf text = {0};

    for (unsigned i = first; i < paths->count; i++)
        hf_buf_printf(&text, "%s%s", i == first ? "" : ",", paths->addresses[i]);
    return text.length == 0 ? NULL : hf_buf_take(&text);
}
