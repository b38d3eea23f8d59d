/* copy_session.c - see copy_session.h. */
#include "arbiter/copy_session.h"

#include <string.h>

#include "proto/lock/copy_frame.h"
#include "daemon/lease/mutant.h"
#include "lib/alloc.h"

static void answer(struct hf_buf *out, enum copy_type type, enum copy_answer what, uint64_t number)
{
    size_t begin = copy_begin(out, type);

    hf_put_u8(out, (uint8_t)what);
    hf_put_u64(out, number);
    if (type == COPY_HAVE)
        hf_put_u32(out, 0);
    copy_end(out, begin);
}

static enum copy_answer disk_failed(struct copy_session *talk, struct hf_error *error)
{
    hf_error_free(talk->trouble);
    talk->trouble = error;
    return COPY_DISK;
}

void copy_session_end(struct copybook *book, struct copy_session *talk)
{
    for (struct copy_session **at = &book->open; *at != NULL; at = &(*at)->next)
        if (*at == talk) {
            *at = talk->next;
            break;
        }
    talk->writes = false;
    copyfile_close(HF_STEAL(talk->file));
    hf_error_free(HF_STEAL(talk->trouble));
}

/* Revokes write access from the cluster's other connections. */
static void take_from_others(struct copybook *book, const struct copy_session *talk)
{
    for (struct copy_session *other = book->open, *next; other != NULL; other = next) {
        next = other->next;
        if (other != talk && strcmp(other->cluster, talk->cluster) == 0 && !HF_MUTANT(MUTANT_COPY_OLD_WRITER))
            copy_session_end(book, other);
    }
}

static struct hf_error *open_file(struct copybook *book, struct copy_session *talk)
{
    struct hf_error *error;

    if (talk->file != NULL)
        return NULL;
    error = copyfile_open(book->folder, talk->cluster, &talk->file);
    if (error != NULL)
        return error;
    talk->next = book->open;
    book->open = talk;
    return NULL;
}

static void open_copy(struct copybook *book, struct copy_session *talk, uint64_t opening, struct hf_buf *out)
{
    struct hf_error *error;
    uint64_t before;
    size_t begin;

    talk->writes = talk->whole = false;
    error = open_file(book, talk);
    if (error != NULL) {
        answer(out, COPY_HAVE, disk_failed(talk, error), 0);
        return;
    }
    before = copyfile_opening(talk->file);
    if (opening < before && !HF_MUTANT(MUTANT_COPY_ANY_OPENING)) {
        answer(out, COPY_HAVE, COPY_TAKEN, before);
        copy_session_end(book, talk);
        return;
    }
    take_from_others(book, talk);
    error = copyfile_set_opening(talk->file, opening);
    if (error != NULL) {
        answer(out, COPY_HAVE, disk_failed(talk, error), before);
        return;
    }
    begin = copy_begin(out, COPY_HAVE);
    hf_put_u8(out, copyfile_blank(talk->file) ? COPY_BLANK : COPY_DONE);
    hf_put_u64(out, before);
    error = copyfile_read(talk->file, out);
    if (error != NULL) {
        out->length = begin;
        answer(out, COPY_HAVE, disk_failed(talk, error), before);
        return;
    }
    copy_end(out, begin);
    talk->writes = true;
}

static enum copy_answer put(const struct copybook *book, struct copy_session *talk, bool whole,
                            const void *part, size_t length)
{
    struct hf_error *error;

    if (!talk->writes || (!whole && !talk->whole))
        return COPY_TAKEN;
    if (length + (whole ? 0 : copyfile_size(talk->file)) > book->most)
        return COPY_LIMIT;
    error = copyfile_add(talk->file, whole, part, length);
    if (error != NULL) {
        talk->whole = false; /* further parts would leave a gap */
        return disk_failed(talk, error);
    }
    talk->whole = true;
    return COPY_DONE;
}

bool copy_session_take(struct copybook *book, struct copy_session *talk, const void *message, size_t length,
                       struct hf_buf *out)
{
    struct hf_reader body = hf_reader(message, length);
    enum copy_type type = hf_get_u8(&body);
    uint64_t number = hf_get_u64(&body);
    const void *part;
    size_t size;

    if (type == COPY_OPEN) {
        if (!hf_reader_done(&body))
            return false;
        open_copy(book, talk, number, out);
        return true;
    }
    part = hf_get_bytes(&body, &size);
    if ((type != COPY_PUT && type != COPY_WHOLE) || !hf_reader_done(&body))
        return false;
    answer(out, COPY_KEPT, put(book, talk, type == COPY_WHOLE, part, size), number);
    return true;
}

bool copy_session_wants(const struct copybook *book, const struct copy_session *talk, size_t length)
{
    return length <= COPY_PUT_FIELDS + (talk->writes ? book->most : 0);
}

bool copy_session_refuse(const struct copy_session *talk, const void *fields, size_t length,
                         struct hf_buf *out)
{
    struct hf_reader body = hf_reader(fields, COPY_PUT_FIELDS);
    enum copy_type type = hf_get_u8(&body);
    uint64_t number = hf_get_u64(&body);

    if ((type != COPY_PUT && type != COPY_WHOLE) || hf_get_u32(&body) != length - COPY_PUT_FIELDS)
        return false;
    answer(out, COPY_KEPT, talk->writes && (talk->whole || type == COPY_WHOLE) ? COPY_LIMIT : COPY_TAKEN,
           number);
    return true;
}
