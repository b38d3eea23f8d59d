/* parameters.h - the agent's parameters and metadata. */
#ifndef HF_AGENTS_POSTGRES_PARAMETERS_H
#define HF_AGENTS_POSTGRES_PARAMETERS_H

#include "agents/postgres/instance.h"
#include "lib/buf.h"

/* Returns the value of a parameter, or NULL. */
typedef const char *parameter_source(const struct instance *pg, const void *context, const char *name);

/* Fills in the parameters, and takes on the database user's identity.  It accepts invalid values, because a
 * stop must work with them. */
void parameters_read(struct instance *pg, parameter_source *source, const void *context);
struct hf_error *parameters_validate(const struct instance *pg) HF_MUST_CHECK;
/* Returns all parameters in the format of a helper's answer, which parameters_from_text() can read. */
const char *parameters_text(const struct instance *pg);
parameter_source parameters_from_text;
void parameters_write_meta_data(struct hf_buf *xml);

#endif
