/* store.h - a private directory with the versions of the managed files.
 *
 * File contents and manifests are objects, which are named by their SHA-256 digest. The file `current' holds
 * the stamp of the installed manifest. `store' is FILES_STORE, or a directory in a backup. */
#ifndef HF_CLI_FILES_STORE_H
#define HF_CLI_FILES_STORE_H

#include <stdbool.h>

#include "cli/files/manifest.h"
#include "proto/files.h"

#define FILES_REPLACED FILES_STORE "/replaced"

/* Writes a file of the store durably, and creates the store if necessary. */
struct hf_error *store_write(const char *store, const char *name, const struct hf_buf *bytes) HF_MUST_CHECK;
struct hf_error *store_put(const char *store, const struct hf_buf *bytes) HF_MUST_CHECK;
/* Stores the contents of a user's file. Refuses a manifest, because a stamp in the CIB could then select it,
 * and the file's author would choose what root installs and runs. */
struct hf_error *store_put_file(const char *store, const char *path,
                                const struct hf_buf *bytes) HF_MUST_CHECK;
/* Fails if the object is missing or damaged. */
struct hf_error *store_get(const char *store, const char *digest, struct hf_buf *bytes) HF_MUST_CHECK;
bool store_has(const char *store, const char *digest);

struct hf_error *store_put_manifest(const char *store, const struct manifest *manifest,
                                    struct stamp *stamp) HF_MUST_CHECK;
/* Returns HF_REFUSED if the object exists, but does not fit the stamp. */
struct hf_error *store_get_manifest(const char *store, const struct stamp *stamp,
                                    struct manifest *manifest) HF_MUST_CHECK;
/* Loads the installed manifest. A damaged store counts as empty, so that the node fetches everything again.
 */
struct stamp store_current(const char *store, struct manifest *manifest);
struct hf_error *store_set_current(const char *store, const struct stamp *stamp) HF_MUST_CHECK;
/* Deletes the objects that the installed manifest does not need. */
void store_collect_garbage(const char *store);

/* Writes the file to its path, unless it is already there. Overwritten contents that `known' does not have
 * are kept in FILES_REPLACED. If `known' is NULL, nothing is kept. */
struct hf_error *store_install(const char *store, const struct file_entry *entry,
                               const struct manifest *known) HF_MUST_CHECK;

#endif
