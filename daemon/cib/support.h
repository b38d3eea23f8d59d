/* support.h - the features that a CIB may contain, but that a Holdfast cluster does not carry out.
 *
 * One table drives the warnings of all commands, the health report and the scheduler. doc/cib-features.md
 * has a row for each entry. */
#ifndef HF_CIB_SUPPORT_H
#define HF_CIB_SUPPORT_H

#include <libxml/tree.h>
#include <stdbool.h>

enum cib_unsupported_effect {
    CIB_SETTING_IGNORED,  /* the cluster works without the setting */
    CIB_NODE_UNUSED,      /* the node stays offline, and is never fenced */
    CIB_RESOURCE_NOT_RUN, /* the resource is not probed, started, monitored or stopped */
};

struct cib_unsupported {
    const char *problem; /* a sentence that contains "not supported" */
    const char *remedy;
    enum cib_unsupported_effect effect;
    bool hosts_resources; /* under Pacemaker, other resources may be running inside it */
};

/* One use of such a feature. The strings are valid during the visit. */
struct cib_unsupported_use {
    const struct cib_unsupported *feature;
    const xmlNode *element;
    const char *subject; /* the resource, node, constraint or cluster option */
    const char *message; /* the subject and the problem */
};

typedef void cib_unsupported_visitor(void *context, const struct cib_unsupported_use *use);

void cib_each_unsupported(const xmlNode *configuration, cib_unsupported_visitor *visit, void *context);
/* Tells why a resource cannot run, or returns NULL. The element may also be an <lrm_resource>. */
const struct cib_unsupported *cib_unsupported_resource(const xmlNode *resource);

#endif
