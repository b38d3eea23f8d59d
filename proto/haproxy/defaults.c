/* defaults.c - see defaults.h. */
#include "proto/haproxy/defaults.h"

#include <stdlib.h>

#include "lib/alloc.h"
#include "proto/haproxy/words.h"

enum { LINES_MAX = 4096 }; /* bytes; a chain of sections would otherwise take quadratic space */

struct haproxy_defaults_section {
    char *name;
    struct hf_buf lines;
};

/* The first line of a section is `KEYWORD [NAME] [from PARENT]'. */
struct head {
    char *text; /* which the others point into */
    const char *name, *parent;
};

static void head_clear(struct head *head)
{
    free(head->text);
}

static struct head head_read(const char *line)
{
    struct head head = {.text = hf_strndup(line, strcspn(line, "#\n")), .parent = ""};
    char *rest = head.text;

    haproxy_next_word(&rest);
    head.name = haproxy_next_word(&rest);
    if (strcmp(head.name, "from") == 0) {
        head.name = "";
        head.parent = haproxy_next_word(&rest);
    } else if (strcmp(haproxy_next_word(&rest), "from") == 0) {
        head.parent = haproxy_next_word(&rest);
    }
    return head;
}

/* The empty name stands for the last section. */
static const char *defaults_find(const struct haproxy_defaults *defaults, const char *name)
{
    for (size_t i = defaults->count; i-- > 0;)
        if (*name == '\0' || strcmp(defaults->at[i].name, name) == 0)
            return hf_buf_text(&defaults->at[i].lines);
    return "";
}

void haproxy_defaults_begin(struct haproxy_defaults *defaults, const char *line)
{
    HF_CLEANUP(head_clear) struct head head = head_read(line);
    struct haproxy_defaults_section section = {.name = hf_strdup(head.name)};

    if (*head.parent != '\0')
        hf_buf_puts(&section.lines, defaults_find(defaults, head.parent));
    hf_grow(&defaults->at, &defaults->capacity, defaults->count + 1, sizeof(section));
    defaults->at[defaults->count++] = section;
}

void haproxy_defaults_add(struct haproxy_defaults *defaults, const char *line)
{
    struct hf_buf *lines = &defaults->at[defaults->count - 1].lines;
    size_t length = strcspn(line, "\n");

    if (lines->length + length < LINES_MAX)
        hf_buf_printf(lines, "%.*s\n", (int)length, line);
}

const char *haproxy_defaults_of(const struct haproxy_defaults *defaults, const char *line)
{
    HF_CLEANUP(head_clear) struct head head = head_read(line);

    return defaults_find(defaults, head.parent);
}

void haproxy_defaults_clear(struct haproxy_defaults *defaults)
{
    for (size_t i = 0; i < defaults->count; i++) {
        free(defaults->at[i].name);
        hf_buf_free(&defaults->at[i].lines);
    }
    free(defaults->at);
    *defaults = (struct haproxy_defaults){0};
}
