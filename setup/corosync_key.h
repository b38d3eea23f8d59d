/* corosync_key.h - whether a corosync.conf uses a key, and where that key is.
 *
 * Pure. */
#ifndef SETUP_COROSYNC_KEY_H
#define SETUP_COROSYNC_KEY_H

#include <stdbool.h>

#include "lib/error.h"

#define COROSYNC_KEY "/etc/corosync/authkey" /* unless totem.keyfile names another */

/* Whether the configuration enables encryption or authentication of corosync's messages. */
bool corosync_key_is_used(const char *conf);
/* The path of the key file, which the caller frees. */
char *corosync_key_file(const char *conf);
/* HF_REFUSED if writing that file would not replace the key that corosync uses. */
struct hf_error *corosync_key_check(const char *conf) HF_MUST_CHECK;

#endif
