/* copies.h - the lock server's thread that stores the clusters' configurations.
 *
 * The thread owns the copy connections (copy_frame.h) and the files (copyfile.h), so a slow disk delays no
 * lock request.  Only the connection that opened a cluster's copy last may write it.
 *
 * A connection buffers one message or one answer, and only a cluster's writer may buffer a large one. */
#ifndef ARBITER_COPIES_H
#define ARBITER_COPIES_H

#include "proto/lock/tls.h"

struct copies;

/* Creates the directory if it is missing, and sets *first if so.  most is the limit in bytes for each
 * cluster. */
struct hf_error *copies_start(const char *folder, size_t most, bool *first,
                              struct copies **copies) HF_MUST_CHECK;
/* Ends all connections.  NULL is fine. */
void copies_stop(struct copies *copies);
/* Records that this server has never stored a copy for this cluster. */
void copies_begin(struct copies *copies, const char *cluster);
/* Passes ownership of a connection to the thread, after its TLS handshake. */
void copies_take(struct copies *copies, uint32_t number, int fd, SSL *ssl, const struct tls_peer *peer);
/* Returns the number of each connection once after it was closed; false if there is none. */
bool copies_next_closed(struct copies *copies, uint32_t *number);
/* Returns 0, or the errno value that a write to the directory or its parent would have met a moment ago. */
int copies_disk_failure(const struct copies *copies);
/* Closes all connections because keys or certificates have changed. */
void copies_drop(struct copies *copies);

#endif
