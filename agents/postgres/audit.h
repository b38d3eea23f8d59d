/* audit.h - finds risks in an instance's disks, files, slots and settings. */
#ifndef HF_AGENTS_POSTGRES_AUDIT_H
#define HF_AGENTS_POSTGRES_AUDIT_H

#include "agents/postgres/observation.h"

void audit_instance(struct observation *seen, bool is_standby);

#endif
