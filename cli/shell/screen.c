/* screen.c - see screen.h. */
#include "cli/shell/screen.h"

#include <string.h>

/* Returns the length of the colour escape sequence at this position, or 0. */
static size_t colour_length(const char *at)
{
    size_t length;

    if (at[0] != '\033' || at[1] != '[')
        return 0;
    length = 2 + strspn(at + 2, "0123456789;");
    return at[length] == 'm' ? length + 1 : 0;
}

static void put_line(const char *line, size_t length, int columns, struct hf_buf *out)
{
    int column = 0;

    for (size_t i = 0; i < length;) {
        size_t colour = colour_length(line + i), end = i + 1;

        if (colour > 0) {
            hf_buf_add(out, line + i, colour);
            i += colour;
            continue;
        }
        while (end < length && ((unsigned char)line[end] & 0xC0) == 0x80)
            end++; /* UTF-8 continuation bytes */
        if (column++ < columns)
            hf_buf_add(out, line + i, end - i);
        i = end;
    }
    hf_buf_puts(out, "\033[0m\033[K");
}

void screen_fit(const char *text, int rows, int columns, struct hf_buf *out)
{
    int lines = 0, shown;

    for (const char *at = text; *at != '\0';
         at += at[strcspn(at, "\n")] == '\n' ? strcspn(at, "\n") + 1 : strlen(at))
        lines++;
    shown = lines > rows ? rows - 1 : lines;
    for (int i = 0; i < shown; i++) {
        size_t length = strcspn(text, "\n");

        put_line(text, length, columns, out);
        text += length + (text[length] == '\n');
        if (i + 1 < shown || lines > shown)
            hf_buf_putc(out, '\n');
    }
    if (lines > shown && rows > 0)
        hf_buf_printf(out, "... %d more lines\033[K", lines - shown);
}
