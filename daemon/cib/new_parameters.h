/* new_parameters.h - VIP parameters that an older node would ignore, although ignoring them is unsafe.
 *
 * The agent of an older version does not see parameters that it does not know.  The command line therefore
 * refuses them while such a node is a member, and the coordinator bans the VIP from one that joins later. */
#ifndef HF_CIB_NEW_PARAMETERS_H
#define HF_CIB_NEW_PARAMETERS_H

#include <libxml/tree.h>
#include <stdbool.h>

/* The first version that knows all of them. */
#define CIB_NEW_PARAMETERS_VERSION "0.3.0"

/* A VIP that uses such a parameter.  The members are borrowed from the configuration. */
struct cib_new_parameter {
    const xmlNode *vip;
    const xmlNode *outermost; /* its clone, or the VIP itself */
    const char *name;
};

typedef void cib_new_parameter_visitor(void *context, const struct cib_new_parameter *use);

/* Visits each such VIP once. */
void cib_each_new_parameter(const xmlNode *configuration, cib_new_parameter_visitor *visit, void *context);
/* Whether a node of this version, such as "0.2.0", ignores them. */
bool cib_ignores_new_parameters(const char *version);

#endif
