/* stat.c - see stat.h. */
#include "proto/haproxy/stat.h"

#include <string.h>

#include "lib/alloc.h"
#include "proto/phrases.h"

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
    static const char *const names[STAT_COLUMNS] = {"# pxname", "svname", "status", "weight",
                                                    "scur",     "rate",   "addr",   "check_status",
                                                    "last_chk", "bck",    "slim",   "type"};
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

char *haproxy_stat_reason(const char *const row[STAT_COLUMNS])
{
    static const char *const meanings[][2] = {{"SOCKERR", "the check could not open a socket"},
                                              {"L4TOUT", "the connection timed out"},
                                              {"L4CON", "the connection failed"},
                                              {"L6TOUT", "the TLS handshake timed out"},
                                              {"L6RSP", "the TLS handshake failed"},
                                              {"L7TOUT", "the answer did not come in time"},
                                              {"L7RSP", "the answer was invalid"},
                                              {"L7STS", "the answer had an error status"},
                                              {"HANA", "too many requests of clients have failed"},
                                              {"PROCERR", "the check's command failed"},
                                              {"PROCTOUT", "the check's command timed out"},
                                              {"L4OK", "it has just begun to answer"},
                                              {"L6OK", "it has just begun to answer"},
                                              {"L7OK", "it has just begun to answer"}};
    const char *words = row[STAT_CHECK], *detail = row[STAT_CHECK_TEXT];

    for (size_t i = 0; i < HF_ARRAY_LENGTH(meanings); i++)
        if (strcmp(row[STAT_CHECK], meanings[i][0]) == 0)
            words = meanings[i][1];
    return hf_asprintf("%s%s%s", words, *words != '\0' && *detail != '\0' ? ": " : "", detail);
}

/* Only the text tells an unreachable host from a closed port. */
bool haproxy_stat_is_silent(const char *const row[STAT_COLUMNS])
{
    HF_CLEANUP(hf_freep) char *result = hf_asprintf("%s %s", row[STAT_CHECK], row[STAT_CHECK_TEXT]);

    return phrase_decode(PHRASE_IN_CHECK_RESULT, result).code == PHRASE_SERVER_SILENT;
}

struct haproxy_stat haproxy_stat_begin(char *text)
{
    struct haproxy_stat stat = {0};

    stat_find_columns(strsep(&text, "\n"), stat.places);
    stat.rest = text;
    return stat;
}

enum stat_row haproxy_stat_next_row(struct haproxy_stat *stat, const char *row[STAT_COLUMNS])
{
    for (char *line; (line = strsep(&stat->rest, "\n")) != NULL;) {
        const char *fields[FIELDS_MOST];
        size_t count = stat_split(line, fields);

        for (enum stat_column column = 0; column < STAT_COLUMNS; column++)
            row[column] = stat->places[column] < count ? fields[stat->places[column]] : "";
        row[STAT_CHECK] += strspn(row[STAT_CHECK], "* "); /* '*' marks a check in progress */
        if (*row[STAT_SERVER] == '\0' || *row[STAT_BACKEND] == '\0')
            continue;
        if (strcmp(row[STAT_TYPE], "2") == 0) /* a server may have any name */
            return STAT_ROW_SERVER;
        if (strcmp(row[STAT_SERVER], "FRONTEND") == 0)
            return STAT_ROW_FRONTEND;
        return strcmp(row[STAT_SERVER], "BACKEND") == 0 ? STAT_ROW_BACKEND : STAT_ROW_SERVER;
    }
    return STAT_ROW_NONE;
}

bool haproxy_stat_next(struct haproxy_stat *stat, const char *row[STAT_COLUMNS])
{
    for (enum stat_row kind; (kind = haproxy_stat_next_row(stat, row)) != STAT_ROW_NONE;)
        if (kind == STAT_ROW_SERVER)
            return true;
    return false;
}
