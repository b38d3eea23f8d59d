/* databases.h - finds the primitives of the agent ocf:holdfast:postgres. */
#ifndef HF_DAEMON_CIB_DATABASES_H
#define HF_DAEMON_CIB_DATABASES_H

#include "daemon/cib/query.h"

#define CIB_EACH_DATABASE(primitive, cib)                                                                    \
    for (const xmlNode *(primitive) = cib_next_database((cib), NULL); (primitive) != NULL;                   \
         (primitive) = cib_next_database((cib), (primitive)))

/* `after' is NULL for the first one. */
const xmlNode *cib_next_database(const xmlNode *cib, const xmlNode *after);
/* Returns NULL if the id names neither such a primitive nor its clone. */
const xmlNode *cib_database(const xmlNode *cib, const char *id);
/* Returns the id of the primitive's outermost container, or its own. */
const char *cib_database_clone(const xmlNode *primitive);
/* Whether the parameter `nodes' lists the node. */
bool cib_database_has_node(const xmlNode *primitive, const char *node);

#endif
