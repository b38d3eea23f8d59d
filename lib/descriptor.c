/* descriptor.c - see descriptor.h. */
#include "lib/descriptor.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

union control {
    char bytes[CMSG_SPACE(HF_DESCRIPTORS_MAX * sizeof(int))];
    struct cmsghdr alignment;
};

bool hf_descriptors_send(int channel, const void *bytes, size_t length, const struct hf_descriptors *fds)
{
    union control control = {{0}};
    struct iovec data = {(void *)bytes, length};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1};

    if (fds->count > 0) {
        struct cmsghdr *header = &control.alignment;

        message.msg_control = control.bytes;
        message.msg_controllen = CMSG_SPACE(fds->count * sizeof(int));
        header->cmsg_level = SOL_SOCKET;
        header->cmsg_type = SCM_RIGHTS;
        header->cmsg_len = CMSG_LEN(fds->count * sizeof(int));
        memcpy(control.bytes + CMSG_LEN(0), fds->at, fds->count * sizeof(int));
    }
    return TEMP_FAILURE_RETRY(sendmsg(channel, &message, MSG_NOSIGNAL)) >= 0;
}

ssize_t hf_descriptors_receive(int channel, void *bytes, size_t size, int flags, struct hf_descriptors *fds)
{
    union control control = {{0}};
    struct iovec data = {bytes, size};
    struct msghdr message = {
        .msg_iov = &data, .msg_iovlen = 1, .msg_control = control.bytes, .msg_controllen = sizeof(control)};
    ssize_t got = TEMP_FAILURE_RETRY(recvmsg(channel, &message, flags | MSG_CMSG_CLOEXEC));
    const struct cmsghdr *header = got < 0 ? NULL : CMSG_FIRSTHDR(&message);

    fds->count = 0;
    if (header != NULL && header->cmsg_level == SOL_SOCKET && header->cmsg_type == SCM_RIGHTS) {
        fds->count = (header->cmsg_len - CMSG_LEN(0)) / sizeof(int);
        memcpy(fds->at, control.bytes + CMSG_LEN(0), fds->count * sizeof(int));
    }
    return got;
}

void hf_descriptors_close(struct hf_descriptors *fds)
{
    while (fds->count > 0)
        close(fds->at[--fds->count]);
}

static bool descriptor_copy(int from, int to)
{
    char bytes[4096];

    for (size_t total = 0; total <= HF_FILE_COPY_MAX;) {
        ssize_t got = read(from, bytes, sizeof(bytes));

        if (got <= 0 || write(to, bytes, (size_t)got) != got)
            return got == 0;
        total += (size_t)got;
    }
    errno = EFBIG;
    return false;
}

bool hf_file_copy_make(int original, struct hf_file_copy *copy)
{
    struct stat status;
    int error;

    *copy = (struct hf_file_copy){.fd = memfd_create("copy", MFD_CLOEXEC)};
    if (copy->fd < 0)
        return false;
    snprintf(copy->path, sizeof(copy->path), "/proc/self/fd/%d", copy->fd);
    if (fstat(original, &status) == 0 && descriptor_copy(original, copy->fd) &&
        fchmod(copy->fd, (status.st_mode & S_IRWXO) != 0 ? 0444 : 0400) == 0)
        return true;
    error = errno;
    hf_file_copy_free(copy);
    errno = error;
    return false;
}

void hf_file_copy_free(struct hf_file_copy *copy)
{
    if (copy->path[0] != '\0')
        close(copy->fd);
    *copy = (struct hf_file_copy){0};
}
