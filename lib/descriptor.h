/* descriptor.h - passing open sockets and files to a process that may not open them itself. */
#ifndef HF_DESCRIPTOR_H
#define HF_DESCRIPTOR_H

#include <stdbool.h>
#include <sys/types.h>

enum { HF_DESCRIPTORS_MAX = 4, HF_FILE_COPY_MAX = 16 * 1024 * 1024 };

struct hf_descriptors {
    int at[HF_DESCRIPTORS_MAX];
    size_t count;
};

/* Sends one message on a SOCK_SEQPACKET socket.  The descriptors stay open.  False, with errno, on failure.
 */
bool hf_descriptors_send(int channel, const void *bytes, size_t length, const struct hf_descriptors *fds);
/* Like recv().  Fewer descriptors arrive than were sent if this process has too many open files. */
ssize_t hf_descriptors_receive(int channel, void *bytes, size_t size, int flags, struct hf_descriptors *fds);
void hf_descriptors_close(struct hf_descriptors *fds);

/* A copy of an open file in memory, for functions that only accept a path.  Zero-initialised is none. */
struct hf_file_copy {
    int fd;
    char path[32];
};

/* The copy is world-readable if others have access to the original.  False, with errno, on failure. */
bool hf_file_copy_make(int original, struct hf_file_copy *copy);
void hf_file_copy_free(struct hf_file_copy *copy);

#endif
