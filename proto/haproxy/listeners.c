/* listeners.c - see listeners.h. */
#include "proto/haproxy/listeners.h"

#include <string.h>

#include "lib/alloc.h"

#define BLANKS " \t"

void haproxy_listeners_add(struct hf_buf *list, const char *configuration)
{
    for (const char *line = configuration; *line != '\0'; line += strcspn(line, "\n")) {
        line += strspn(line, BLANKS "\n");
        if (strncmp(line, "bind", strlen("bind")) != 0 || strspn(line + strlen("bind"), BLANKS) == 0)
            continue;
        line += strlen("bind") + strspn(line + strlen("bind"), BLANKS);
        hf_buf_printf(list, "%.*s ", (int)strcspn(line, BLANKS "\r\n"), line);
    }
}

static bool begins_with_any(const char *line, const char *const words[])
{
    size_t length = strcspn(line, BLANKS "\r\n");

    for (; *words != NULL; words++)
        if (strlen(*words) == length && strncmp(line, *words, length) == 0)
            return true;
    return false;
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + strspn(line, BLANKS "\r\n");
}

static bool serves_clients(const char *section)
{
    static const char *const off[] = {"disabled", NULL}, *const stats[] = {"stats", NULL};
    static const char *const routes[] = {"default_backend", "use_backend", "server", "server-template", NULL};
    bool has_stats = strstr(section, "prometheus-exporter") != NULL, has_route = false;

    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        if (begins_with_any(line, off))
            return false;
        has_stats = has_stats || begins_with_any(line, stats);
        has_route = has_route || begins_with_any(line, routes);
    }
    return has_route || !has_stats;
}

int haproxy_listeners_add_for_clients(struct hf_buf *list, const char *configuration)
{
    static const char *const proxies[] = {"frontend", "listen", NULL};
    static const char *const heads[] = {"frontend", "listen", "backend", "defaults", "global", "peers", NULL};
    int left_out = 0;

    for (const char *at = configuration + strspn(configuration, BLANKS "\r\n"), *end; *at != '\0'; at = end) {
        HF_CLEANUP(hf_freep) char *section = NULL;

        for (end = next_line(at); *end != '\0' && !begins_with_any(end, heads);)
            end = next_line(end);
        section = hf_strndup(at, (size_t)(end - at));
        if (begins_with_any(section, proxies) && !serves_clients(section))
            left_out++;
        else
            haproxy_listeners_add(list, section);
    }
    return left_out;
}
