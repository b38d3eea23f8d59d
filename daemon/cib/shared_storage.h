/* shared_storage.h - finds the shared storage that a resource runs with.
 *
 * The service gate blocks only network packets.  A gated process on a lost node can still write to a disk
 * that other nodes use, so the gate alone does not make the takeover of such a resource safe. */
#ifndef HF_CIB_SHARED_STORAGE_H
#define HF_CIB_SHARED_STORAGE_H

#include <libxml/tree.h>

/* Returns a <primitive> that is shared storage and that is the resource itself, or is grouped or colocated
 * with it (colocated.h).  Returns NULL if there is none, or if the resource does not exist. */
const xmlNode *shared_storage_of(const xmlNode *configuration, const char *resource_id);

#endif
