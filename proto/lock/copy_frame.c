/* copy_frame.c - see copy_frame.h. */
#include "proto/lock/copy_frame.h"

size_t copy_begin(struct hf_buf *out, enum copy_type type)
{
    size_t begin = out->length;

    hf_put_u32(out, 0);
    hf_put_u8(out, (uint8_t)type);
    return begin;
}

void copy_end(struct hf_buf *out, size_t begin)
{
    size_t length = out->length - begin - COPY_HEAD;

    for (int i = 0; i < COPY_HEAD; i++)
        out->data[begin + (size_t)i] = (char)(length >> (8 * (COPY_HEAD - 1 - i)));
}

int64_t copy_size(const void *bytes, size_t length)
{
    struct hf_reader reader = hf_reader(bytes, length);
    uint32_t size = hf_get_u32(&reader);

    if (reader.failed)
        return 0;
    return size == 0 || size > COPY_MESSAGE_MAX ? -1 : (int64_t)size + COPY_HEAD;
}
