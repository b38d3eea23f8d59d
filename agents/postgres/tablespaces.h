/* tablespaces.h - notices tablespaces whose volumes are missing, or were missing while the server ran.
 *
 * A recovery recreates a missing directory, and writes only the changed pages there.  From then on, neither
 * that directory nor the original one is complete. */
#ifndef HF_AGENTS_POSTGRES_TABLESPACES_H
#define HF_AGENTS_POSTGRES_TABLESPACES_H

#include "agents/postgres/instance.h"

/* Fails if a tablespace is missing or damaged.  Only regular calls can notice the damage. */
struct hf_error *tablespaces_check(const struct instance *pg) HF_MUST_CHECK;
/* The same, but stops the server before it can make a checkpoint without that tablespace. */
struct hf_error *tablespaces_protect(const struct instance *pg) HF_MUST_CHECK;

#endif
