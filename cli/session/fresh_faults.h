/* fresh_faults.h - lets a repair show before a cleanup acts on a VIP's tracked items. */
#ifndef HF_CLI_SESSION_FRESH_FAULTS_H
#define HF_CLI_SESSION_FRESH_FAULTS_H

#include "cli/session/session.h"

/* A failure on a backup may be all that keeps a VIP on an owner whose tracked item is down.  If the
 * administrator has just repaired that item, a cleanup would move the VIP for a fault that no longer exists.
 * This waits until the owner reports no fault, but only for as long as a check normally needs to pass. */
void fresh_faults_await(struct session *session);

#endif
