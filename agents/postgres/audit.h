/* audit.h - finds risks in an instance's disks, files, slots and settings. */
#ifndef HF_AGENTS_POSTGRES_AUDIT_H
#define HF_AGENTS_POSTGRES_AUDIT_H

#include "agents/postgres/observation.h"

/* Fails if the server could not work as a primary, because files are inaccessible or missing. */
struct hf_error *audit_check_files(struct sql *sql) HF_MUST_CHECK;
void audit_instance(struct observation *seen, bool is_standby);

#endif
