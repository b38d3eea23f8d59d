/* transfer.h - copies objects of the store between nodes.
 *
 * Corosync may run without encryption, and delivers every message to all nodes. Each chunk is therefore
 * encrypted with a key from a new X25519 exchange. */
#ifndef HF_CLI_FILES_TRANSFER_H
#define HF_CLI_FILES_TRANSFER_H

#include "cli/files/peers.h"

/* Makes sure that the local store has the object. Returns HF_REFUSED only if every configured node has said
 * that it lacks the object. `peers' is read on first use. */
struct hf_error *transfer_fetch(struct session *session, struct peers *peers,
                                const char *digest) HF_MUST_CHECK;
/* Answers the request "get DIGEST OFFSET KEY". */
struct hf_error *transfer_serve(char *arguments, struct hf_buf *answer) HF_MUST_CHECK;

#endif
