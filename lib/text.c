/* text.c - see text.h. */
#include "lib/text.h"

#include <errno.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

enum encoding { UTF_8, UTF_16_LITTLE, UTF_16_BIG, UTF_32 };

static bool begins(const struct hf_buf *text, const char *bytes, size_t length)
{
    return text->length >= length && memcmp(text->data, bytes, length) == 0;
}

/* Detects the encoding from a byte-order mark (*mark is its length), or from the zero bytes of UTF-16. */
static enum encoding encoding_of(const struct hf_buf *text, size_t *mark)
{
    const char *data = text->data;

    *mark = 0;
    if (begins(text, "\xff\xfe\0\0", 4) || begins(text, "\0\0\xfe\xff", 4))
        return UTF_32;
    if (begins(text, "\xef\xbb\xbf", 3)) {
        *mark = 3;
        return UTF_8;
    }
    if (begins(text, "\xff\xfe", 2) || begins(text, "\xfe\xff", 2)) {
        *mark = 2;
        return data[0] == '\xff' ? UTF_16_LITTLE : UTF_16_BIG;
    }
    if (text->length < 4 || text->length % 2 != 0)
        return UTF_8;
    if (data[0] != '\0' && data[1] == '\0' && data[2] != '\0' && data[3] == '\0')
        return UTF_16_LITTLE;
    return data[0] == '\0' && data[1] != '\0' && data[2] == '\0' && data[3] != '\0' ? UTF_16_BIG : UTF_8;
}

static void put_character(struct hf_buf *text, uint32_t c)
{
    if (c < 0x80) {
        hf_buf_putc(text, (char)c);
        return;
    }
    if (c < 0x800) {
        hf_buf_putc(text, (char)(0xc0 | c >> 6));
    } else if (c < 0x10000) {
        hf_buf_putc(text, (char)(0xe0 | c >> 12));
        hf_buf_putc(text, (char)(0x80 | (c >> 6 & 0x3f)));
    } else {
        hf_buf_putc(text, (char)(0xf0 | c >> 18));
        hf_buf_putc(text, (char)(0x80 | (c >> 12 & 0x3f)));
        hf_buf_putc(text, (char)(0x80 | (c >> 6 & 0x3f)));
    }
    hf_buf_putc(text, (char)(0x80 | (c & 0x3f)));
}

static uint32_t unit_at(const struct hf_buf *text, size_t at, bool big)
{
    const unsigned char *bytes = (const unsigned char *)text->data + at;

    return big ? (uint32_t)bytes[0] << 8 | bytes[1] : (uint32_t)bytes[1] << 8 | bytes[0];
}

static void wipe(struct hf_buf *text)
{
    if (text->data != NULL)
        explicit_bzero(text->data, text->length);
    hf_buf_free(text);
}

/* False if it is not well-formed. */
static bool convert(struct hf_buf *text, size_t at, bool big)
{
    struct hf_buf plain = {0};
    bool fine = (text->length - at) % 2 == 0;

    hf_grow(&plain.data, &plain.capacity, text->length * 3 / 2 + 8, 1); /* no realloc may leave a copy */
    plain.data[0] = '\0';                                               /* the text may be only the mark */
    for (; fine && at < text->length; at += 2) {
        uint32_t c = unit_at(text, at, big);

        if (c >= 0xd800 && c < 0xdc00 && at + 4 <= text->length) {
            uint32_t low = unit_at(text, at + 2, big);

            fine = low >= 0xdc00 && low < 0xe000;
            c = 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00);
            at += 2;
        } else {
            fine = c < 0xd800 || c >= 0xe000;
        }
        put_character(&plain, c);
    }
    wipe(text);
    *text = plain;
    return fine;
}

/* Blanks out the encoding in an XML declaration, which is wrong after the conversion. */
static void forget_declared_encoding(const struct hf_buf *text)
{
    char *end, *name;

    if (!begins(text, "<?xml", 5) || (end = strstr(text->data, "?>")) == NULL)
        return;
    name = strstr(text->data, "encoding");
    if (name == NULL || name > end)
        return;
    for (int quotes = 0; name < end && quotes < 2; name++) {
        quotes += *name == '"' || *name == '\'';
        *name = ' ';
    }
}

/* Converts line endings only if the whole text uses CRLF or CR.  Otherwise a '\r' is part of a value, or
 * whitespace to the parser. */
static void plain_line_ends(struct hf_buf *text)
{
    size_t lines = 0, dos = 0, returns = 0, kept = 0;

    for (size_t i = 0; i < text->length; i++) {
        lines += text->data[i] == '\n';
        returns += text->data[i] == '\r';
        dos += text->data[i] == '\n' && i > 0 && text->data[i - 1] == '\r';
    }
    if (returns == 0 || dos != lines)
        return;
    for (size_t i = 0; i < text->length; i++) {
        if (text->data[i] == '\r' && lines == 0)
            text->data[kept++] = '\n';
        else if (text->data[i] != '\r' || text->data[i + 1] != '\n')
            text->data[kept++] = text->data[i];
    }
    text->length = kept;
    text->data[kept] = '\0';
}

struct hf_error *hf_text_make_plain(struct hf_buf *text, const char *source)
{
    size_t mark;
    enum encoding encoding = text->length == 0 ? UTF_8 : encoding_of(text, &mark);

    if (text->length == 0)
        return NULL;
    if (encoding == UTF_32)
        return hf_error_new(HF_REFUSED,
                            "%s is UTF-32, which is not supported\n"
                            "hint: save it as UTF-8",
                            source);
    if (encoding != UTF_8) {
        if (!convert(text, mark, encoding == UTF_16_BIG))
            return hf_error_new(HF_REFUSED,
                                "%s starts like UTF-16 but is not valid UTF-16\n"
                                "hint: save it as UTF-8",
                                source);
        forget_declared_encoding(text);
    } else if (mark > 0) {
        text->length -= mark;
        memmove(text->data, text->data + mark, text->length + 1);
    }
    plain_line_ends(text);
    while (text->length > 0 && text->data[text->length - 1] == 0x1a) /* the end of a file in DOS */
        text->data[--text->length] = '\0';
    return NULL;
}

struct hf_error *hf_text_read(int fd, size_t limit, const char *source, struct hf_buf *text)
{
    struct hf_error *error = NULL;
    char chunk[65536];
    ssize_t got = 0, used = 0; /* used: bytes of chunk to wipe */

    *text = (struct hf_buf){0};
    while (text->length <= limit &&
           ((got = read(fd, chunk, sizeof(chunk))) > 0 || (got < 0 && errno == EINTR)))
        if (got > 0) {
            used = got > used ? got : used;
            hf_buf_add(text, chunk, (size_t)got);
        }
    if (got < 0)
        error = hf_error_errno(errno, "cannot read %s", source);
    else if (text->length > limit)
        error = hf_error_new(HF_REFUSED, "%s: larger than the limit of %zu bytes", source, limit);
    else
        error = hf_text_make_plain(text, source);
    explicit_bzero(chunk, (size_t)used);
    if (error != NULL)
        wipe(text);
    return error;
}
