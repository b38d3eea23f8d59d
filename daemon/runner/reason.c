/* reason.c - why an agent failed, in its own words; see reason.h. */
#include "daemon/runner/reason.h"

#include <string.h>
#include <strings.h>

#include "lib/buf.h"
#include "lib/secret.h"

enum { DETAIL_MAX = 300 };

bool runner_reason_wanted(int rc)
{
    static const int well[] = {0, 8, 190, 191}; /* running, promoted, and their degraded forms */

    for (size_t i = 0; i < HF_ARRAY_LENGTH(well); i++)
        if (rc == well[i])
            return false;
    return true;
}

/* Returns the TEXT of a log line "DATE AGENT(RESOURCE)[PID]: ERROR: TEXT", or NULL if it is not an error. */
static const char *error_in(const char *line, size_t length)
{
    static const char *const levels[] = {"ERROR: ", "CRIT: "};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(levels); i++) {
        const char *found = memmem(line, length, levels[i], strlen(levels[i]));

        if (found != NULL)
            return found + strlen(levels[i]);
    }
    return NULL;
}

/* The first error that does not only repeat the exit reason. */
static char *first_error(const char *log, const char *reason)
{
    for (const char *line = log; *line != '\0';) {
        size_t length = strcspn(line, "\n");
        const char *text = error_in(line, length);
        size_t left = text == NULL ? 0 : length - (size_t)(text - line);

        while (left > 0 && text[left - 1] == ' ')
            left--;
        if (left > 0 && (reason[0] == '\0' || memmem(text, left, reason, strlen(reason)) == NULL))
            return hf_strndup(text, left);
        line += length + (line[length] == '\n');
    }
    return NULL;
}

static char *last_line(const char *printed)
{
    size_t end = strlen(printed), begin;

    while (end > 0 && strchr(" \t\n", printed[end - 1]) != NULL)
        end--;
    for (begin = end; begin > 0 && printed[begin - 1] != '\n';)
        begin--;
    return hf_strndup(printed + begin, end - begin);
}

/* Truncates at a UTF-8 character boundary. */
static void shorten(char *text)
{
    size_t length = strlen(text);

    if (length <= DETAIL_MAX)
        return;
    length = DETAIL_MAX;
    while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80)
        length--;
    text[length] = '\0';
}

/* As long as nobody knows what the agent calls private, what it was given is, other than paths. */
static bool is_private(const char *list, const struct operation_param *param)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", param->name);

    if (strcmp(list, RUNNER_PRIVATE_UNKNOWN) == 0)
        return param->value[0] != '/' && strncmp(param->name, "CRM_meta_", strlen("CRM_meta_")) != 0;
    return strstr(list, word) != NULL;
}

void runner_erase_secrets(const struct operation *call, char *text)
{
    const char *list = "";

    for (size_t i = 0; i < call->n_params; i++)
        if (strcmp(call->params[i].name, RUNNER_PRIVATE_PARAM) == 0)
            list = call->params[i].value;
    for (size_t i = 0; i < call->n_params; i++) {
        if (is_private(list, &call->params[i]))
            hf_secret_erase(text, call->params[i].value);
        hf_secret_erase_parameter(text, call->params[i].name, call->params[i].value);
    }
}

char *runner_reason_full(const char *reason, const char *log, const char *printed,
                         const struct operation *call)
{
    HF_CLEANUP(hf_freep) char *detail = first_error(log, reason);
    struct hf_buf text = {0};

    if (detail == NULL && reason[0] == '\0')
        detail = last_line(printed);
    if (detail == NULL || detail[0] == '\0')
        return hf_strdup(reason);
    runner_erase_secrets(call, detail);
    shorten(detail);
    if (reason[0] != '\0')
        hf_buf_printf(&text, "%s (", reason);
    hf_buf_puts(&text, detail);
    if (reason[0] != '\0')
        hf_buf_putc(&text, ')');
    return hf_buf_take(&text);
}
