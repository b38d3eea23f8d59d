/* notice.c - see notice.h. */
#include "proto/lock/notice.h"

#include <stdio.h>
#include <string.h>

#include "lib/wire.h"

enum { TYPE_AT = 3, SEQ_AT = 4, SESSION_AT = 8 };

/* Nodes of every version ignore an unsolicited answer about a lock that they do not use. */
void notice_write(struct frame_writer *writer, const uint8_t header[FRAME_HEADER], enum lock_notice notice,
                  bool applies)
{
    static const char *const locks[LOCK_NOTICES] = {
        [LOCK_NOTICE_OVERLOAD] = "server:load", [LOCK_NOTICE_DISK] = "server:disk"};
    struct hf_reader session = hf_reader(header + SESSION_AT, sizeof(uint64_t));
    struct frame_item item = {.op = FRAME_LIMIT, .term = applies};

    snprintf(item.lock, sizeof(item.lock), "%s", locks[notice]);
    frame_begin(writer, FRAME_REPLY, hf_get_u64(&session), 0);
    frame_add(writer, &item);
}

bool notice_read(const uint8_t *bytes, size_t length, bool applies[LOCK_NOTICES])
{
    static const uint8_t unsolicited[sizeof(uint32_t)];
    struct frame_writer expected;

    if (length < FRAME_HEADER || bytes[TYPE_AT] != FRAME_REPLY ||
        memcmp(bytes + SEQ_AT, unsolicited, sizeof(unsolicited)) != 0)
        return false;
    for (enum lock_notice notice = 0; notice < LOCK_NOTICES; notice++)
        for (int value = 0; value <= 1; value++) {
            notice_write(&expected, bytes, notice, value);
            if (expected.length == length && memcmp(expected.bytes, bytes, length) == 0) {
                applies[notice] = value;
                return true;
            }
        }
    return false;
}
