/* adoption.h - prepares a machine for `holdfast configure postgres'.  The resource does not exist yet. */
#ifndef HF_AGENTS_POSTGRES_ADOPTION_H
#define HF_AGENTS_POSTGRES_ADOPTION_H

#include "agents/postgres/instance.h"
#include "lib/buf.h"

/* `given' has the parameters that the user has set, in the format of an answer. */
typedef struct hf_error *adoption_function(struct instance *pg, const char *given, struct hf_buf *answer);

/* Answers with the parameters of this machine's database, or with those for a new one. */
adoption_function adoption_discover;
/* Tells what the data directory contains.  `given' may name the major version that must be installed. */
adoption_function adoption_inspect;
/* Takes the database away from systemd and stops it, or creates it. */
adoption_function adoption_prepare_primary;
/* Does the same on another node, and sets its database aside unless it has the system identifier in `given'.
 */
adoption_function adoption_prepare_standby;

#endif
