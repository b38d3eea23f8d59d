/* node_lease_file.c - see node_lease_file.h. */
#include "daemon/guardd/node_lease_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

/* Without the file, the agent runner would refuse every start, although the node has its lease. */
static void node_lease_file_forget_removed(struct node_lease_file *file)
{
    struct stat status;

    if (!file->is_open || fstat(file->fd, &status) != 0 || status.st_nlink > 0)
        return;
    close(file->fd);
    file->is_open = false;
}

struct hf_error *node_lease_file_save(struct node_lease_file *file, const struct node_lease *lease)
{
    node_lease_file_forget_removed(file);
    if (!file->is_open) {
        file->fd = open(NODE_LEASE_FILE, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
        file->is_open = file->fd >= 0;
    }
    hf_buf_reset(&file->bytes);
    node_lease_encode_file(lease, &file->bytes);
    if (!file->is_open || pwrite(file->fd, file->bytes.data, file->bytes.length, 0) < 0)
        return hf_error_errno(errno, "cannot write the node lease to " NODE_LEASE_FILE);
    return NULL;
}

void node_lease_file_close(struct node_lease_file *file)
{
    if (file->is_open)
        close(file->fd);
    hf_buf_free(&file->bytes);
    *file = (struct node_lease_file){0};
}
