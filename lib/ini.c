/* ini.c - see ini.h. */
#include "lib/ini.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/duration.h"
#include "lib/text.h"

/* The no-break space that text copied from a page may have is a blank, too. */
static size_t blank_at(const char *text)
{
    return strncmp(text, "\xc2\xa0", 2) == 0 ? 2 : isspace((unsigned char)*text) ? 1 : 0;
}

static char *trim(char *text)
{
    char *end;

    while (blank_at(text) > 0)
        text += blank_at(text);
    for (end = text + strlen(text); end > text;)
        if (blank_at(end - 1) == 1)
            end--;
        else if (end - text > 1 && blank_at(end - 2) == 2)
            end -= 2;
        else
            break;
    *end = '\0';
    return text;
}

/* Takes a line apart; false if it says nothing. */
static struct hf_error *split(char *line, const char *expected, struct hf_ini_line *out, bool *says)
{
    char *equals;
    size_t length;

    line[strcspn(line, "#")] = '\0';
    line = trim(line);
    length = strlen(line);
    *says = length > 0;
    *out = (struct hf_ini_line){0};
    if (length == 0)
        return NULL;
    if (line[0] == '[') {
        if (line[length - 1] != ']')
            return hf_error_new(HF_REFUSED, "expected %s, found '%s'", expected, line);
        line[length - 1] = '\0';
        out->section = trim(line + 1);
        return NULL;
    }
    equals = strchr(line, '=');
    if (equals == NULL)
        return hf_error_new(HF_REFUSED, "expected %s, found '%s'", expected, line);
    *equals = '\0';
    out->name = trim(line);
    out->value = trim(equals + 1);
    if (out->value[0] == '\0')
        return hf_error_new(HF_REFUSED, "%s: expected a value", out->name);
    return NULL;
}

static struct hf_error *take_line(const char *text, size_t length, const char *expected, hf_ini_taker *take,
                                  void *context)
{
    HF_CLEANUP(hf_freep) char *line = NULL;
    struct hf_ini_line said;
    struct hf_error *error;
    bool says;

    if (length > HF_INI_LINE_MAX)
        return hf_error_new(HF_REFUSED, "a line is longer than %d bytes", HF_INI_LINE_MAX);
    line = hf_strndup(text, length);
    error = split(line, expected, &said, &says);
    return error == NULL && says ? take(context, &said) : error;
}

struct hf_error *hf_ini_parse(const char *text, const char *source, const char *expected, hf_ini_taker *take,
                              void *context)
{
    for (unsigned number = 1; *text != '\0'; number++) {
        size_t length = strcspn(text, "\n");
        struct hf_error *error = take_line(text, length, expected, take, context);

        if (error != NULL)
            return hf_error_wrap(error, "%s:%u", source, number);
        text += length + (text[length] == '\n');
    }
    return NULL;
}

struct hf_error *hf_ini_read(const char *path, size_t limit, char **text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf whole = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct hf_error *error;

    if (fd < 0)
        return hf_error_errno(errno, "cannot read %s", path);
    error = hf_text_read(fd, limit, path, &whole);
    close(fd);
    if (error != NULL)
        return error;
    if (memchr(hf_buf_text(&whole), '\0', whole.length) != NULL)
        return hf_error_new(HF_REFUSED, "%s is not a text file", path);
    *text = hf_buf_take(&whole);
    return NULL;
}

bool hf_ini_number(const char *text, bool duration, uint32_t least, uint32_t most, uint32_t *value)
{
    int64_t number;

    if (duration) {
        /* A fraction of a millisecond means that the unit was forgotten, as in "drain = 1.5". */
        if (!hf_duration_us(text, HF_BARE_MS, &number) || number % 1000 != 0)
            return false;
        number /= 1000;
    } else {
        char *end;

        number = strtoll(text, &end, 10);
        if (!isdigit((unsigned char)text[0]) || *end != '\0')
            return false;
    }
    if (number < least || number > most)
        return false;
    *value = (uint32_t)number;
    return true;
}
