/* copy_session.h - the server side of the copy protocol.  Only the last connection to open a copy may write
 * it.
 *
 * The module turns requests into replies (copy_frame.h).  Its only I/O is the file (copyfile.h). */
#ifndef HF_ARBITER_COPY_SESSION_H
#define HF_ARBITER_COPY_SESSION_H

#include "arbiter/copyfile.h"

/* A connection. */
struct copy_session {
    const char *cluster; /* borrowed */
    struct copy_session *next;
    struct copyfile *file;    /* NULL: not opened, or since opened by another connection */
    bool writes;              /* this connection opened the copy last */
    bool whole;               /* it has stored a whole configuration since then */
    struct hf_error *trouble; /* disk error from the last message; the caller may take it */
};

/* The open copies of one server. */
struct copybook {
    const char *folder; /* borrowed */
    size_t most;        /* limit in bytes for each cluster */
    struct copy_session *open;
};

/* Handles a message without its length prefix and appends the reply.  Returns false if it is malformed. */
bool copy_session_take(struct copybook *book, struct copy_session *talk, const void *message, size_t length,
                       struct hf_buf *out);
/* Whether the part in a message of this length could be stored.  If not, it need not be buffered. */
bool copy_session_wants(const struct copybook *book, const struct copy_session *talk, size_t length);
/* Like copy_session_take() for an unwanted message, of which only the first COPY_PUT_FIELDS bytes are given.
 */
bool copy_session_refuse(const struct copy_session *talk, const void *fields, size_t length,
                         struct hf_buf *out);
/* The connection is over. */
void copy_session_end(struct copybook *book, struct copy_session *talk);

#endif
