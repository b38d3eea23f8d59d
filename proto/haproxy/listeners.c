/* listeners.c - see listeners.h. */
#include "proto/haproxy/listeners.h"

#include <string.h>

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
