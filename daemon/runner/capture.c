/* capture.c - what an agent prints; see capture.h. */
#include "daemon/runner/capture.h"

#include <string.h>

#include "proto/runner/protocol.h"
#include "lib/buf.h"
#include "lib/utf8.h"

static const char prefix[] = RUNNER_REASON_PREFIX;

enum { PREFIX_LENGTH = sizeof(prefix) - 1, RING_MIN = 512 };

void runner_capture_init(struct runner_capture *capture, size_t limit)
{
    *capture = (struct runner_capture){.limit = limit};
}

void runner_capture_clear(struct runner_capture *capture)
{
    free(capture->tail);
    free(capture->reason);
    *capture = (struct runner_capture){0};
}

bool runner_capture_empty(const struct runner_capture *capture)
{
    return capture->length == 0;
}

/* The ring's content in order, at out. */
static void unroll(const struct runner_capture *capture, char *out)
{
    size_t first = capture->capacity - capture->start;

    if (first > capture->length)
        first = capture->length;
    if (capture->length == 0)
        return;
    memcpy(out, capture->tail + capture->start, first);
    memcpy(out + first, capture->tail, capture->length - first);
}

static void make_room(struct runner_capture *capture, size_t wanted)
{
    size_t capacity = capture->capacity == 0 ? RING_MIN : capture->capacity;

    if (wanted > capture->limit)
        wanted = capture->limit;
    while (capacity < wanted)
        capacity *= 2;
    if (capacity > capture->limit)
        capacity = capture->limit;
    if (capacity <= capture->capacity)
        return;

    char *ring = hf_calloc(capacity, 1);

    unroll(capture, ring);
    free(capture->tail);
    capture->tail = ring;
    capture->capacity = capacity;
    capture->start = 0;
}

static void keep(struct runner_capture *capture, const char *bytes, size_t length)
{
    if (length > capture->limit) {
        bytes += length - capture->limit;
        /* Two beginnings make the same tail: one byte more than fits says that something was cut. */
        length = capture->limit;
    }
    make_room(capture, capture->length + length);
    for (size_t i = 0; i < length; i++) {
        size_t at = (capture->start + capture->length) % capture->capacity;

        capture->tail[at] = bytes[i];
        if (capture->length < capture->capacity)
            capture->length++;
        else
            capture->start = (capture->start + 1) % capture->capacity;
    }
}

/* How much of the prefix ends at this byte, given how much ended at the byte before. */
static size_t match(size_t matched, char c)
{
    while (true) {
        if (c == prefix[matched])
            return matched + 1;
        if (matched == 0)
            return 0;
        /* The longest shorter beginning of the prefix that ends here too. */
        size_t shorter = matched - 1;

        while (shorter > 0 && memcmp(prefix, prefix + matched - shorter, shorter) != 0)
            shorter--;
        matched = shorter;
    }
}

static void scan(struct runner_capture *capture, char c)
{
    capture->matched = match(capture->matched, c);
    if (capture->matched == PREFIX_LENGTH) {
        capture->matched = 0;
        capture->in_reason = true;
        capture->reason_length = 0;
        if (capture->reason == NULL)
            capture->reason = hf_calloc(RUNNER_REASON_MAX, 1);
        return;
    }
    if (c == '\n')
        capture->in_reason = false;
    else if (capture->in_reason && capture->reason_length < RUNNER_REASON_MAX)
        capture->reason[capture->reason_length++] = c;
}

void runner_capture_add(struct runner_capture *capture, const char *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        scan(capture, bytes[i]);
    keep(capture, bytes, length);
}

char *runner_clean_text(const char *bytes, size_t length)
{
    struct hf_buf text = {0};
    size_t at = 0;

    while (at < length) {
        size_t good = hf_utf8_length(bytes + at, length - at, HF_CHARS_LINES);

        if (good == 0)
            hf_buf_putc(&text, '?');
        else
            hf_buf_add(&text, bytes + at, good);
        at += good == 0 ? 1 : good;
    }
    return hf_buf_take(&text);
}

char *runner_capture_text(const struct runner_capture *capture)
{
    HF_CLEANUP(hf_freep) char *bytes = hf_calloc(capture->length + 1, 1);
    size_t from = 0;

    unroll(capture, bytes);
    if (capture->length == capture->limit) {
        const char *line = memchr(bytes, '\n', capture->length);

        if (line != NULL && line + 1 < bytes + capture->length)
            from = (size_t)(line + 1 - bytes);
    }
    return runner_clean_text(bytes + from, capture->length - from);
}

char *runner_capture_reason(const struct runner_capture *capture)
{
    size_t length = capture->reason_length;

    if (capture->reason == NULL)
        return hf_strdup("");
    /* Do not cut a character in two. */
    while (length == RUNNER_REASON_MAX && length > 0 && (capture->reason[length - 1] & 0xc0) == 0x80)
        length--;
    if (capture->reason_length == RUNNER_REASON_MAX && length > 0 &&
        (capture->reason[length - 1] & 0x80) != 0)
        length--;
    return runner_clean_text(capture->reason, length);
}
