/* thresholds.c - see thresholds.h. */
#include "proto/haproxy/thresholds.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "proto/haproxy/words.h"

enum { SERVERS_MAX = 1000000 };

struct haproxy_threshold {
    char *backend;
    long servers;
};

/* Reads the words after the sample, such as "lt 2" or "-m int le 1".  Returns 0 if they set no threshold. */
static long read_comparison(char **rest)
{
    const char *comparison = haproxy_next_word(rest);
    long number;

    if (strcmp(comparison, "-m") == 0 && strcmp(haproxy_next_word(rest), "int") == 0)
        comparison = haproxy_next_word(rest);
    number = strtol(haproxy_next_word(rest), NULL, 10);
    if (number < 0 || number > SERVERS_MAX)
        return 0;
    if (strcmp(comparison, "lt") == 0 || strcmp(comparison, "ge") == 0)
        return number;
    return strcmp(comparison, "le") == 0 || strcmp(comparison, "gt") == 0 ? number + 1 : 0;
}

/* Returns the backend that the word counts, or NULL.  The caller frees the result. */
static char *counted_backend(const char *word, const char *section)
{
    size_t length = strlen("nbsrv(");

    if (strcmp(word, "nbsrv") == 0 || strcmp(word, "nbsrv()") == 0)
        return hf_strdup(section);
    if (strncmp(word, "nbsrv(", length) != 0 || word[strlen(word) - 1] != ')')
        return NULL;
    return hf_strndup(word + length, strlen(word) - length - 1);
}

static void read_rule(struct haproxy_thresholds *thresholds, const char *section, char *rest)
{
    for (const char *word; *(word = haproxy_next_word(&rest)) != '\0';) {
        HF_CLEANUP(hf_freep) char *backend = counted_backend(word, section);
        long servers = backend != NULL ? read_comparison(&rest) : 0;

        if (servers < 2)
            continue;
        hf_grow(&thresholds->at, &thresholds->capacity, thresholds->count + 1, sizeof(*thresholds->at));
        thresholds->at[thresholds->count++] = (struct haproxy_threshold){HF_STEAL(backend), servers};
    }
}

static int backend_compare(const void *one, const void *other)
{
    return strcmp(((const struct haproxy_threshold *)one)->backend,
                  ((const struct haproxy_threshold *)other)->backend);
}

static int threshold_compare(const void *one, const void *other)
{
    const struct haproxy_threshold *x = one, *y = other;
    int order = backend_compare(x, y);

    return order != 0 ? order : (x->servers > y->servers) - (x->servers < y->servers);
}

void haproxy_thresholds_add(struct haproxy_thresholds *thresholds, const char *configuration)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(configuration);
    const char *section = NULL;

    for (char *lines = text, *line; (line = strsep(&lines, "\n")) != NULL;) {
        const char *keyword;

        line[strcspn(line, "#")] = '\0';
        keyword = haproxy_next_word(&line);
        if (strcmp(keyword, "backend") == 0 || strcmp(keyword, "listen") == 0)
            section = haproxy_next_word(&line);
        else if (strcmp(keyword, "frontend") == 0 || strcmp(keyword, "defaults") == 0)
            section = NULL;
        else
            read_rule(thresholds, section, line);
    }
    if (thresholds->count > 0)
        qsort(thresholds->at, thresholds->count, sizeof(*thresholds->at), threshold_compare);
}

long haproxy_thresholds_find(const struct haproxy_thresholds *thresholds, const char *backend)
{
    const struct haproxy_threshold key = {.backend = (char *)backend}, *found = NULL;

    if (thresholds->count > 0)
        found = bsearch(&key, thresholds->at, thresholds->count, sizeof(key), backend_compare);
    while (found != NULL && found > thresholds->at && backend_compare(found - 1, found) == 0)
        found--;
    return found != NULL ? found->servers : 0;
}

void haproxy_thresholds_clear(struct haproxy_thresholds *thresholds)
{
    for (size_t i = 0; i < thresholds->count; i++)
        free(thresholds->at[i].backend);
    free(thresholds->at);
    *thresholds = (struct haproxy_thresholds){0};
}
