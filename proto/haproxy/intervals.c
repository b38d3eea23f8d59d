/* intervals.c - see intervals.h. */
#include "proto/haproxy/intervals.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/duration.h"
#include "proto/haproxy/words.h"

enum {
    DEFAULT_MS = 2000, /* of `inter' and `agent-inter' */
    TRACKS_MAX = 8,    /* in a chain of servers that track each other */
};

struct haproxy_interval {
    char *server;  /* BACKEND/NAME; for a template, the name is its prefix */
    char *tracked; /* likewise, the server whose checks it uses; or NULL */
    int64_t check_ms, agent_ms;
};

struct section {
    bool is_defaults;
    const char *backend; /* NULL in any other section */
    int64_t check_ms, agent_ms;
};

/* Returns the argument of `track', or NULL. */
static const char *read_settings(char *rest, int64_t *check_ms, int64_t *agent_ms)
{
    const char *tracked = NULL;

    for (const char *word; *(word = haproxy_next_word(&rest)) != '\0';) {
        if (strcmp(word, "inter") == 0)
            hf_duration_ms(haproxy_next_word(&rest), HF_BARE_MS, check_ms);
        else if (strcmp(word, "agent-inter") == 0)
            hf_duration_ms(haproxy_next_word(&rest), HF_BARE_MS, agent_ms);
        else if (strcmp(word, "track") == 0)
            tracked = haproxy_next_word(&rest);
    }
    return tracked;
}

static void add_server(struct haproxy_intervals *intervals, const struct section *section, char *rest)
{
    struct haproxy_interval entry = {.server =
                                         hf_asprintf("%s/%s", section->backend, haproxy_next_word(&rest)),
                                     .check_ms = section->check_ms,
                                     .agent_ms = section->agent_ms};
    const char *tracked = read_settings(rest, &entry.check_ms, &entry.agent_ms);

    if (tracked != NULL)
        entry.tracked = strchr(tracked, '/') != NULL ? hf_strdup(tracked)
                                                     : hf_asprintf("%s/%s", section->backend, tracked);
    hf_grow(&intervals->at, &intervals->capacity, intervals->count + 1, sizeof(entry));
    intervals->at[intervals->count++] = entry;
}

static void inherit_settings(struct section *section, const char *lines)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(lines);

    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;)
        read_settings(line, &section->check_ms, &section->agent_ms);
}

static void read_line(struct haproxy_intervals *intervals, struct section *section, char *rest)
{
    HF_CLEANUP(hf_freep) char *line = hf_strdup(rest);
    const char *keyword = haproxy_next_word(&rest);

    if (strcmp(keyword, "defaults") == 0) {
        *section = (struct section){.is_defaults = true};
        haproxy_defaults_begin(&intervals->defaults, line);
    } else if (strcmp(keyword, "backend") == 0 || strcmp(keyword, "listen") == 0) {
        *section = (struct section){
            .backend = haproxy_next_word(&rest), .check_ms = DEFAULT_MS, .agent_ms = DEFAULT_MS};
        inherit_settings(section, haproxy_defaults_of(&intervals->defaults, line));
    } else if (strcmp(keyword, "peers") == 0 || strcmp(keyword, "ring") == 0) {
        *section = (struct section){0}; /* These have server lines too. */
    } else if (strcmp(keyword, "default-server") == 0 && section->is_defaults) {
        haproxy_defaults_add(&intervals->defaults, line);
    } else if (strcmp(keyword, "default-server") == 0) {
        read_settings(rest, &section->check_ms, &section->agent_ms);
    } else if ((strcmp(keyword, "server") == 0 || strcmp(keyword, "server-template") == 0) &&
               section->backend != NULL) {
        add_server(intervals, section, rest);
    }
}

static int interval_compare(const void *one, const void *other)
{
    return strcmp(((const struct haproxy_interval *)one)->server,
                  ((const struct haproxy_interval *)other)->server);
}

void haproxy_intervals_add(struct haproxy_intervals *intervals, const char *configuration)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(configuration);
    struct section section = {0};

    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        line[strcspn(line, "#")] = '\0';
        read_line(intervals, &section, line);
    }
    if (intervals->count > 0)
        qsort(intervals->at, intervals->count, sizeof(*intervals->at), interval_compare);
}

/* The servers of a template are named by its prefix and a number. */
static const struct haproxy_interval *intervals_look_up(const struct haproxy_intervals *intervals,
                                                        const char *server)
{
    HF_CLEANUP(hf_freep) char *name = hf_strdup(server);
    const struct haproxy_interval key = {.server = name};

    for (size_t length = strlen(name); length > 0 && intervals->count > 0; name[--length] = '\0') {
        const struct haproxy_interval *found =
            bsearch(&key, intervals->at, intervals->count, sizeof(key), interval_compare);

        if (found != NULL || !isdigit((unsigned char)name[length - 1]))
            return found;
    }
    return NULL;
}

int64_t haproxy_intervals_find(const struct haproxy_intervals *intervals, const char *server, bool of_agent)
{
    const struct haproxy_interval *entry = intervals_look_up(intervals, server);

    for (int i = 0; !of_agent && entry != NULL && entry->tracked != NULL && i < TRACKS_MAX; i++)
        entry = intervals_look_up(intervals, entry->tracked);
    return entry == NULL ? 0 : of_agent ? entry->agent_ms : entry->check_ms;
}

void haproxy_intervals_clear(struct haproxy_intervals *intervals)
{
    for (size_t i = 0; i < intervals->count; i++) {
        free(intervals->at[i].server);
        free(intervals->at[i].tracked);
    }
    free(intervals->at);
    haproxy_defaults_clear(&intervals->defaults);
    *intervals = (struct haproxy_intervals){0};
}
