/* stat.c - see stat.h. */
#include "proto/haproxy/stat.h"

#include <string.h>

#include "lib/alloc.h"

enum { FIELDS_MOST = 512 };

/* Cuts a line of CSV into its fields, in place. */
static size_t stat_split(char *line, const char *fields[FIELDS_MOST])
{
    size_t count = 1;
    bool quoted = false;
    char *out = line;

    fields[0] = line;
    for (; *line != '\0' && count < FIELDS_MOST; line++) {
        if (*line == '"' && quoted && line[1] == '"') {
            *out++ = *++line;
        } else if (*line == '"') {
            quoted = !quoted;
        } else if (*line == ',' && !quoted) {
            *out++ = '\0';
            fields[count++] = out;
        } else {
            *out++ = *line;
        }
    }
    *out = '\0';
    return count;
}

static void stat_find_columns(char *head, size_t places[STAT_COLUMNS])
{
    static const char *const names[STAT_COLUMNS] = {"# pxname", "svname", "status",       "weight",   "scur",
                                                    "rate",     "addr",   "check_status", "last_chk", "bck"};
    const char *fields[FIELDS_MOST];
    size_t count = stat_split(head, fields);

    for (enum stat_column column = 0; column < STAT_COLUMNS; column++) {
        places[column] = FIELDS_MOST;
        for (size_t i = 0; i < count; i++)
            if (strcmp(fields[i], names[column]) == 0)
                places[column] = i;
    }
}

/* HAProxy calls a server up until its first check has failed. */
const char *haproxy_stat_state(const char *const row[STAT_COLUMNS])
{
    const char *status = row[STAT_STATUS];
    static const char *const states[][2] = {{"UP", "up"},
                                            {"no check", "up"},
                                            {"DRAIN", "draining"},
                                            {"NOLB", "draining"},
                                            {"MAINT", "maintenance"}};

    if (strncmp(status, "UP", 2) == 0 && strcmp(row[STAT_CHECK], "INI") == 0)
        return "checking";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++)
        if (strncmp(status, states[i][0], strlen(states[i][0])) == 0)
            return states[i][1];
    return "down";
}

struct haproxy_stat haproxy_stat_begin(char *text)
{
    struct haproxy_stat stat;

    stat_find_columns(strsep(&text, "\n"), stat.places);
    stat.rest = text;
    return stat;
}

bool haproxy_stat_next(struct haproxy_stat *stat, const char *row[STAT_COLUMNS])
{
    for (char *line; (line = strsep(&stat->rest, "\n")) != NULL;) {
        const char *fields[FIELDS_MOST];
        size_t count = stat_split(line, fields);

        for (enum stat_column column = 0; column < STAT_COLUMNS; column++)
            row[column] = stat->places[column] < count ? fields[stat->places[column]] : "";
        row[STAT_CHECK] += strspn(row[STAT_CHECK], "* "); /* '*' marks a check in progress */
        if (*row[STAT_SERVER] != '\0' && *row[STAT_BACKEND] != '\0')
            return true;
    }
    return false;
}
