/* copykeys.h - the file of keys that encrypt the configuration's copy on the lock servers.
 *
 * It has one key on each line, newest first (proto/copy/seal.h).  Each node generates a key, and the
 * coordinator distributes its keys, so that any node that continues alone can read the copy. */
#ifndef HF_COPYKEYS_H
#define HF_COPYKEYS_H

/* Returns the text of the key file in this directory, creating the file if necessary.  The caller frees the
 * text. */
char *copykeys_load(const char *folder);
/* Durable when it returns. */
void copykeys_keep(const char *folder, const char *text);

#endif
