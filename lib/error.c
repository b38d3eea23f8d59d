/* error.c - see error.h. */
#include "lib/error.h"

#include <string.h>

#include "lib/error_hint.h"
#include "lib/error_position.h"

#define HINT "hint: "

struct hf_error {
    enum hf_error_kind kind;
    char *text;
    size_t position_length; /* of the prefix that hf_error_at() added */
};

static const char *const names[] = {
    [HF_OK] = "ok",
    [HF_FAILED] = "failed",
    [HF_USAGE] = "usage",
    [HF_REFUSED] = "refused",
    [HF_NO_QUORUM] = "no-quorum",
    [HF_TIMED_OUT] = "timed-out",
    [HF_CONFLICT] = "conflict",
};

static struct hf_error *make(enum hf_error_kind kind, char *text)
{
    struct hf_error *error = hf_calloc(1, sizeof(*error));

    error->kind = kind;
    error->text = text;
    return error;
}

/* Returns "context: cause", followed by the hints of the context. */
static char *join(const char *context, const char *cause)
{
    const char *hints = strstr(context, "\n" HINT);

    if (hints == NULL)
        hints = context + strlen(context);
    return hf_asprintf("%.*s: %s%s", (int)(hints - context), context, cause, hints);
}

char *hf_hints_inline(const char *text, char line_break)
{
    size_t length = strlen(text);
    char *result = hf_calloc(length + length / strlen(HINT) + 1, 1), *out = result;

    for (; *text != '\0'; text++) {
        if (*text == line_break && strncmp(text + 1, HINT, strlen(HINT)) == 0)
            out = stpcpy(out, "; ");
        else
            *out++ = *text;
    }
    return result;
}

int hf_length_before_hint(const char *text)
{
    const char *at = text;

    while (*at != '\0' && strncmp(at, "\n" HINT, strlen("\n" HINT)) != 0 &&
           strncmp(at, "; " HINT, strlen("; " HINT)) != 0)
        at++;
    return (int)(at - text);
}

const char *hf_hint_of(const char *text)
{
    const char *hint = strstr(text + hf_length_before_hint(text), HINT);

    return hint == NULL ? NULL : hint + strlen(HINT);
}

char *hf_hint_on_own_line(const char *line)
{
    const char *hint = hf_hint_of(line);

    return hint == NULL ? hf_strdup(line)
                        : hf_asprintf("%.*s\n" HINT "%s", hf_length_before_hint(line), line, hint);
}

struct hf_error *hf_error_new(enum hf_error_kind kind, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    char *text = hf_vasprintf(format, arguments);
    va_end(arguments);
    return make(kind, text);
}

struct hf_error *hf_error_errno(int number, const char *format, ...)
{
    va_list arguments;
    HF_CLEANUP(hf_freep) char *text = NULL;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    return make(HF_FAILED, join(text, strerror(number)));
}

struct hf_error *hf_error_wrap(struct hf_error *error, const char *format, ...)
{
    va_list arguments;
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(hf_freep) char *old = NULL;

    if (error == NULL)
        return NULL;
    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    old = error->text;
    error->text = join(text, old);
    error->position_length = 0;
    return error;
}

struct hf_error *hf_error_at(int line, int column, struct hf_error *error)
{
    size_t length = strlen(hf_error_text(error));

    error = column > 0 ? hf_error_wrap(error, "line %d, column %d", line, column)
                       : hf_error_wrap(error, "line %d", line);
    if (error != NULL)
        error->position_length = strlen(error->text) - length;
    return error;
}

const char *hf_error_without_position(const struct hf_error *error)
{
    return error == NULL ? "" : error->text + error->position_length;
}

enum hf_error_kind hf_error_kind(const struct hf_error *error)
{
    return error == NULL ? HF_OK : error->kind;
}

const char *hf_error_text(const struct hf_error *error)
{
    return error == NULL ? "" : error->text;
}

void hf_error_free(struct hf_error *error)
{
    if (error == NULL)
        return;
    free(error->text);
    free(error);
}

void hf_error_freep(struct hf_error **error)
{
    hf_error_free(*error);
    *error = NULL;
}

const char *hf_error_kind_name(enum hf_error_kind kind)
{
    return kind < HF_ARRAY_LENGTH(names) ? names[kind] : "failed";
}

enum hf_error_kind hf_error_kind_parse(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (name != NULL && strcmp(name, names[i]) == 0)
            return (enum hf_error_kind)i;
    return HF_FAILED;
}
