/* discarded_store.h - stores configurations that this node had to discard when it rejoined the others
 * (NODE_GIVE_UP).
 *
 * Shell.  Each is a snapshot (daemon/cib/log.h) in the CIB's directory.  Its file name, given-up.K, is also
 * its name for users.  The suffix .seen is added once a user has viewed it.  Only the latest few are kept.
 * All functions block. */
#ifndef HF_HOLDFASTD_DISCARDED_STORE_H
#define HF_HOLDFASTD_DISCARDED_STORE_H

#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"

#define GIVENUP_NAME "given-up."

/* Returns the K of "given-up.K", or 0 for any other name. */
uint64_t discarded_store_number(const char *name);
struct hf_error *discarded_store_keep(const char *directory, const void *bytes, size_t length) HF_MUST_CHECK;
/* Appends a <revision> for each, newest first. */
void discarded_store_list(const char *directory, struct hf_buf *out);
/* Appends the <configuration> of one. */
struct hf_error *discarded_store_read(const char *directory, uint64_t number,
                                      struct hf_buf *out) HF_MUST_CHECK;
/* Marks a configuration as viewed. */
void discarded_store_seen(const char *directory, uint64_t number);
/* Describes the oldest configuration that has not been viewed, or returns NULL.  The caller frees the
 * text. */
char *discarded_store_trouble(const char *directory);

#endif
