/* database.c - see database.h. */
#include "proto/database.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/fields.h"
#include "lib/utf8.h"

const char *database_problem_name(enum database_problem problem)
{
    static const char *const names[] = {
#define X(symbol, name) name,
        DATABASE_PROBLEMS(X)
#undef X
    };

    return names[problem];
}

char *database_request(bool is_privileged, const char *node, const char *id, const char *question)
{
    HF_CLEANUP(hf_freep)
    char *what = hf_asprintf("%spostgres %s %s %s", is_privileged ? "write-" : "", node != NULL ? node : "*",
                             id, question);
    struct hf_buf request = {0};

    hf_buf_puts(&request, "<ask what=\"");
    hf_buf_xml(&request, what);
    hf_buf_puts(&request, "\"/>");
    return hf_buf_take(&request);
}

void database_answer_put(struct hf_buf *answer, const char *key, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *value = NULL;
    va_list arguments;

    va_start(arguments, format);
    value = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_buf_puts(answer, key);
    hf_field_put(answer, hf_utf8_clean(value, HF_CHARS_XML));
    hf_buf_putc(answer, '\n');
}

char *database_answer_get(const char *answer, const char *key)
{
    size_t length = strlen(key);

    for (const char *line = answer; line != NULL; line = strchr(line, '\n')) {
        line += *line == '\n';
        if (strncmp(line, key, length) == 0 && line[length] == '\t')
            return hf_strndup(line + length + 1, strcspn(line + length + 1, "\n"));
    }
    return NULL;
}

char *database_distribution_unit(const char *pgdata, const char *config)
{
    char version[8], name[128];

    if (config != NULL && sscanf(config, "/etc/postgresql/%7[0-9]/%127[^/]", version, name) == 2)
        return hf_asprintf("postgresql@%s-%s", version, name);
    if (sscanf(pgdata, "/var/lib/pgsql/%7[0-9]/%127[^/]", version, name) == 2 && strcmp(name, "data") == 0)
        return hf_asprintf("postgresql-%s", version);
    if (sscanf(pgdata, "/var/lib/pgsql/%127[^/]", name) == 1 && strcmp(name, "data") == 0)
        return hf_strdup("postgresql");
    return NULL;
}
