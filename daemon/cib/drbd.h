/* drbd.h - what DRBD's own scripts store in the CIB. */
#ifndef HF_DAEMON_CIB_DRBD_H
#define HF_DAEMON_CIB_DRBD_H

/* crm-fence-peer.sh creates a location constraint whose id has this prefix.  The constraint may be the only
 * record that a node's data is outdated, so deleting it can lose acknowledged writes. */
#define DRBD_CONSTRAINT_PREFIX "drbd-fence-by-handler-"

#endif
