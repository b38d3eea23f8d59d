/* writer.c - see writer.h. */
#include "lib/writer.h"

#include <inttypes.h>
#include <string.h>

#include "lib/error_hint.h"
#include "lib/json.h"
#include "lib/secret.h"
#include "lib/utf8.h"

enum { DEPTH_MAX = 32, INDENT = 2 };

struct level {
    bool list, used;
};

struct hf_writer {
    enum hf_writer_format format;
    bool shows_secrets, terminal;
    struct hf_buf text;
    struct level level[DEPTH_MAX]; /* JSON: level[0] is the outermost object */
    int depth;                     /* levels open, besides level[0] */
};

struct hf_writer *hf_writer_new(enum hf_writer_format format)
{
    struct hf_writer *writer = hf_calloc(1, sizeof(*writer));

    writer->format = format;
    return writer;
}

void hf_writer_free(struct hf_writer *writer)
{
    if (writer == NULL)
        return;
    hf_buf_free(&writer->text);
    free(writer);
}

bool hf_writer_is_json(const struct hf_writer *writer)
{
    return writer->format == HF_WRITER_JSON;
}

bool hf_writer_is_empty(const struct hf_writer *writer)
{
    return writer->text.length == 0;
}

void hf_writer_show_secrets(struct hf_writer *writer)
{
    writer->shows_secrets = true;
}

void hf_writer_set_terminal(struct hf_writer *writer, bool terminal)
{
    writer->terminal = terminal;
}

static char *visible(const struct hf_writer *writer, const char *text)
{
    return writer->shows_secrets ? hf_strdup(text) : hf_secret_masked(text);
}

static void put_text(struct hf_writer *writer, const char *text, enum hf_charset charset)
{
    HF_CLEANUP(hf_freep) char *shown = visible(writer, text);
    HF_CLEANUP(hf_freep) char *joined = hf_hints_inline(shown, charset == HF_CHARS_LINE ? '\n' : '\r');

    hf_buf_puts(&writer->text, hf_utf8_clean(joined, charset));
}

/* What stands before a JSON value: comma, line end, indent, key. */
static void begin_value(struct hf_writer *writer, const char *key)
{
    struct level *level = &writer->level[writer->depth];

    if (writer->text.length == 0)
        hf_buf_putc(&writer->text, '{');
    hf_buf_puts(&writer->text, level->used ? ",\n" : "\n");
    level->used = true;
    hf_buf_printf(&writer->text, "%*s", (writer->depth + 1) * INDENT, "");
    if (level->list || key == NULL)
        return;
    hf_buf_json(&writer->text, key);
    hf_buf_puts(&writer->text, ": ");
}

static void begin_level(struct hf_writer *writer, const char *key, bool list)
{
    if (writer->format != HF_WRITER_JSON)
        return;
    if (writer->depth + 1 == DEPTH_MAX)
        abort();
    begin_value(writer, key);
    hf_buf_putc(&writer->text, list ? '[' : '{');
    writer->level[++writer->depth] = (struct level){.list = list};
}

void hf_write_object(struct hf_writer *writer, const char *key)
{
    begin_level(writer, key, false);
}

void hf_write_list(struct hf_writer *writer, const char *key)
{
    begin_level(writer, key, true);
}

void hf_write_answer(struct hf_writer *writer)
{
    if (writer->format == HF_WRITER_JSON && writer->text.length == 0)
        hf_buf_putc(&writer->text, '{');
}

void hf_write_end(struct hf_writer *writer)
{
    const struct level *level = &writer->level[writer->depth];

    if (writer->format != HF_WRITER_JSON)
        return;
    if (writer->depth == 0)
        abort();
    writer->depth--;
    if (level->used)
        hf_buf_printf(&writer->text, "\n%*s", (writer->depth + 1) * INDENT, "");
    hf_buf_putc(&writer->text, level->list ? ']' : '}');
}

void hf_write_string(struct hf_writer *writer, const char *key, const char *label, const char *value)
{
    if (writer->format == HF_WRITER_JSON) {
        HF_CLEANUP(hf_freep) char *shown = value != NULL ? visible(writer, value) : NULL;

        begin_value(writer, key);
        if (shown != NULL)
            hf_buf_json(&writer->text, shown);
        else
            hf_buf_puts(&writer->text, "null");
    } else if (label != NULL) {
        hf_write_line(writer, "%s: %s", label, value != NULL ? value : "-");
    }
}

void hf_write_int(struct hf_writer *writer, const char *key, const char *label, int64_t value)
{
    if (writer->format == HF_WRITER_JSON) {
        begin_value(writer, key);
        hf_buf_printf(&writer->text, "%" PRId64, value);
    } else if (label != NULL) {
        hf_buf_printf(&writer->text, "%s: %" PRId64 "\n", label, value);
    }
}

void hf_write_bool(struct hf_writer *writer, const char *key, const char *label, bool value)
{
    if (writer->format == HF_WRITER_JSON) {
        begin_value(writer, key);
        hf_buf_puts(&writer->text, value ? "true" : "false");
    } else if (label != NULL) {
        hf_buf_printf(&writer->text, "%s: %s\n", label, value ? "yes" : "no");
    }
}

/* Only the format may break a line.  A second pass without the format's line feeds finds those of the arguments. */
static HF_PRINTF(2, 0) void replace_foreign_breaks(char *line, const char *format, va_list arguments)
{
    HF_CLEANUP(hf_freep) char *flat = hf_strdup(format), *other = NULL;

    for (char *at = flat; (at = strchr(at, '\n')) != NULL;)
        *at = ' ';
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    other = hf_vasprintf(flat, arguments);
#pragma GCC diagnostic pop
    for (const char *at = other; (at = strchr(at, '\n')) != NULL; at++)
        line[at - other] = '\r'; /* still a blank for masking; put_text() replaces it */
}

void hf_write_line(struct hf_writer *writer, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *line = NULL;
    va_list arguments;

    if (writer->format != HF_WRITER_TEXT)
        return;
    va_start(arguments, format);
    line = hf_vasprintf(format, arguments);
    va_end(arguments);
    if (strchr(line, '\n') != NULL) {
        va_start(arguments, format);
        replace_foreign_breaks(line, format, arguments);
        va_end(arguments);
    }
    hf_write_lines(writer, line);
}

void hf_write_with_hint(struct hf_writer *writer, const char *indent, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_write_line(writer, "%.*s", hf_length_before_hint(text), text);
    if (hf_hint_of(text) != NULL)
        hf_write_line(writer, "%shint: %s", indent, hf_hint_of(text));
}

void hf_write_lines(struct hf_writer *writer, const char *text)
{
    if (writer->format != HF_WRITER_TEXT)
        return;
    put_text(writer, text, HF_CHARS_LINES);
    hf_buf_putc(&writer->text, '\n');
}

void hf_write_coloured(struct hf_writer *writer, const char *colour, const char *text)
{
    if (writer->format != HF_WRITER_TEXT)
        return;
    hf_buf_puts(&writer->text, colour != NULL ? colour : "");
    put_text(writer, text, HF_CHARS_LINE);
    hf_buf_puts(&writer->text, colour != NULL ? "\033[0m" : "");
}

void hf_write_raw(struct hf_writer *writer, const char *text)
{
    HF_CLEANUP(hf_freep) char *cleaned = NULL;

    if (writer->format != HF_WRITER_TEXT)
        return;
    if (writer->terminal)
        text = cleaned = hf_utf8_clean(hf_strdup(text), HF_CHARS_LINES);
    hf_buf_puts(&writer->text, text);
}

char *hf_writer_finish(struct hf_writer *writer)
{
    while (writer->format == HF_WRITER_JSON && writer->depth > 0)
        hf_write_end(writer);
    if (writer->format == HF_WRITER_JSON)
        hf_buf_puts(&writer->text, writer->text.length == 0 ? "{}\n"
                                   : writer->level[0].used  ? "\n}\n"
                                                            : "}\n");
    writer->level[0] = (struct level){0};
    return hf_buf_take(&writer->text);
}
