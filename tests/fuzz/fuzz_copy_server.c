/* fuzz_copy_server.c - the lock server's end of the copy protocol, with real files.
 *
 * The input is a series of messages, each after a byte that selects one of three connections.  Each accepted
 * message gets one answer, a cluster has at most one writer, and its copy stays within the limit.
 *
 * Links: arbiter/copy_session.o arbiter/copyfile.o proto/lock/copy_frame.o libholdfast.a */
#include <assert.h>
#include <ftw.h>
#include <stdio.h>

#include "arbiter/copy_session.h"
#include "proto/lock/copy_frame.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { LIMIT = 64, PART_HEAD = 4 };

static int remove_file(const char *path, const struct stat *status, int type, struct FTW *place)
{
    return remove(path);
}

static void deliver(struct copybook *book, struct copy_session *talk, const uint8_t *bytes, size_t length)
{
    HF_CLEANUP(hf_freep) char *message = hf_memdup(bytes, length);
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};

    if (!copy_session_take(book, talk, message, length, &answer)) {
        copy_session_end(book, talk);
        return;
    }
    assert(answer.length > 0 && copy_size(answer.data, answer.length) == (int64_t)answer.length);
    assert(talk->trouble == NULL);
    assert(!talk->writes || copyfile_size(talk->file) <= LIMIT + PART_HEAD);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char directory[] = "/dev/shm/holdfast-fuzz.XXXXXX";
    struct copybook book = {.folder = mkdtemp(directory), .most = LIMIT};
    struct copy_session talks[] = {{.cluster = "web"}, {.cluster = "web"}, {.cluster = "db"}};
    int64_t length;

    assert(book.folder != NULL);
    while (size > 0 && (length = copy_size(data + 1, size - 1)) > 0 && (size_t)length < size) {
        deliver(&book, &talks[data[0] % HF_ARRAY_LENGTH(talks)], data + 1 + COPY_HEAD,
                (size_t)length - COPY_HEAD);
        assert(!talks[0].writes || !talks[1].writes);
        data += 1 + length;
        size -= 1 + (size_t)length;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(talks); i++)
        copy_session_end(&book, &talks[i]);
    assert(book.open == NULL);
    nftw(directory, remove_file, 1, FTW_DEPTH | FTW_PHYS);
    return 0;
}
