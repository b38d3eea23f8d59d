/* stat.c - see stat.h. */
#include "proto/haproxy/stat.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"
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
                                                    "last_chk", "bck",    "slim"};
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

static bool stat_is_backend(const char *const row[STAT_COLUMNS])
{
    return strcmp(row[STAT_SERVER], "BACKEND") == 0;
}

static void stat_count_frontend(struct haproxy_stat *stat, const char *const row[STAT_COLUMNS])
{
    HF_CLEANUP(hf_freep) char *name = stat->ignored != NULL ? hf_asprintf(" %s ", row[STAT_BACKEND]) : NULL;

    if (name != NULL && strstr(stat->ignored, name) != NULL)
        return;
    stat->frontends.all++;
    stat->frontends.paused += strcmp(row[STAT_STATUS], "PAUSED") == 0 ||
                              strcmp(row[STAT_STATUS], "STOP") == 0 || strcmp(row[STAT_LIMIT], "0") == 0;
}

/* Reads the next server or backend.  A backend follows its servers. */
static bool stat_next_row(struct haproxy_stat *stat, const char *row[STAT_COLUMNS])
{
    for (char *line; (line = strsep(&stat->rest, "\n")) != NULL;) {
        const char *fields[FIELDS_MOST];
        size_t count = stat_split(line, fields);

        for (enum stat_column column = 0; column < STAT_COLUMNS; column++)
            row[column] = stat->places[column] < count ? fields[stat->places[column]] : "";
        row[STAT_CHECK] += strspn(row[STAT_CHECK], "* "); /* '*' marks a check in progress */
        if (strcmp(row[STAT_SERVER], "FRONTEND") == 0)
            stat_count_frontend(stat, row);
        else if (*row[STAT_SERVER] != '\0' && *row[STAT_BACKEND] != '\0')
            return true;
    }
    return false;
}

bool haproxy_stat_next(struct haproxy_stat *stat, const char *row[STAT_COLUMNS])
{
    while (stat_next_row(stat, row))
        if (!stat_is_backend(row))
            return true;
    return false;
}

struct haproxy_backends haproxy_count_backends(const char *text, char **known)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text), *before = *known;
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    struct haproxy_stat reader = haproxy_stat_begin(copy);
    const char *row[STAT_COLUMNS];
    struct haproxy_backends count = {0};

    for (bool has_server = false; stat_next_row(&reader, row); has_server = !stat_is_backend(row)) {
        HF_CLEANUP(hf_freep)
        char *name = stat_is_backend(row) ? hf_asprintf(" %s ", row[STAT_BACKEND]) : NULL;
        bool is_stripped = name != NULL && !has_server && before != NULL && strstr(before, name) != NULL;

        count.all += name != NULL;
        count.bare += name != NULL && !has_server;
        count.stripped += is_stripped;
        if (name != NULL && (has_server || is_stripped))
            hf_buf_puts(&names, name);
    }
    *known = hf_strdup(hf_buf_text(&names));
    return count;
}

struct haproxy_frontends haproxy_count_frontends(const char *text, const char *ignored)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    struct haproxy_stat reader = haproxy_stat_begin(copy);
    const char *row[STAT_COLUMNS];

    reader.ignored = ignored;
    while (haproxy_stat_next(&reader, row))
        continue;
    return reader.frontends;
}

/* --- backends without a working server --- */

enum stat_health { HEALTH_IGNORED, HEALTH_FAILED, HEALTH_DOUBTFUL, HEALTH_WORKING };

/* "UP 2/3" has two of three failures left before it is down, and "DOWN 1/2" has passed one of two checks. */
static enum stat_health stat_health_of(const char *const row[STAT_COLUMNS])
{
    const char *state = haproxy_stat_state(row), *status = row[STAT_STATUS];
    char *slash;
    long left = strtol(status + strcspn(status, " "), &slash, 10);
    long failures = *slash == '/' ? strtol(slash + 1, NULL, 10) - left : 0;

    if (strcmp(status, "MAINT (resolution)") == 0)
        return HEALTH_FAILED;
    /* With `observe', the errors of clients count.  A node without clients would always look better. */
    if (strcmp(row[STAT_CHECK], "HANA") == 0 && strcmp(state, "maintenance") != 0)
        return HEALTH_DOUBTFUL;
    if (strcmp(state, "down") == 0)
        return *slash == '/' ? HEALTH_DOUBTFUL : HEALTH_FAILED;
    if (strcmp(state, "checking") == 0)
        return HEALTH_DOUBTFUL;
    if (strcmp(state, "up") != 0 || strcmp(row[STAT_WEIGHT], "0") == 0)
        return HEALTH_IGNORED;
    /* A server that passes its first check after a start or a recovery is still short of full health. */
    if (failures == 0 || strstr(row[STAT_CHECK], "OK") != NULL)
        return HEALTH_WORKING;
    return failures == 1 ? HEALTH_DOUBTFUL : HEALTH_FAILED;
}

static void stat_count(enum stat_health health, int *failed, int *doubtful)
{
    *failed += health == HEALTH_FAILED;
    *doubtful += health == HEALTH_FAILED || health == HEALTH_DOUBTFUL;
}

int haproxy_count_empty(char *text, int *failed, int *doubtful)
{
    struct haproxy_stat reader = haproxy_stat_begin(text);
    const char *row[STAT_COLUMNS];
    bool more = haproxy_stat_next(&reader, row);
    int working = 0, disabled = 0;

    *failed = *doubtful = 0;
    while (more) {
        const char *backend = row[STAT_BACKEND];
        enum stat_health regular = HEALTH_IGNORED, backup = HEALTH_IGNORED, best;

        for (; more && strcmp(backend, row[STAT_BACKEND]) == 0; more = haproxy_stat_next(&reader, row)) {
            enum stat_health *tier = strcmp(row[STAT_BACKUP], "1") == 0 ? &backup : &regular;

            *tier = stat_health_of(row) > *tier ? stat_health_of(row) : *tier;
        }
        best = regular > backup ? regular : backup;
        stat_count(best, failed, doubtful);
        if (backup != HEALTH_IGNORED)
            stat_count(regular, failed, doubtful);
        working += best == HEALTH_WORKING;
        disabled += best == HEALTH_IGNORED;
    }
    *failed += working == 0 ? disabled : 0;
    *doubtful += working == 0 ? disabled : 0;
    return working;
}
