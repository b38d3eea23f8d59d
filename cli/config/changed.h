/* changed.h - pairs the primitives of a new configuration with those of the old one. */
#ifndef HF_CLI_CONFIG_CHANGED_H
#define HF_CLI_CONFIG_CHANGED_H

#include <libxml/tree.h>

#include "lib/error.h"

/* old is NULL for a new primitive. */
typedef struct hf_error *changed_visitor(void *context, const xmlNode *old, const xmlNode *primitive);

/* Visits all primitives of the <configuration> `after', up to the first error.  It takes linear time. */
struct hf_error *changed_each_primitive(const xmlNode *before, const xmlNode *after, changed_visitor *visit,
                                        void *context) HF_MUST_CHECK;
/* Returns the primitive's parameter if it is not empty and differs from the old one, or else NULL. */
const char *changed_parameter(const xmlNode *old, const xmlNode *primitive, const char *name);

#endif
