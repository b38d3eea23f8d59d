/* balancers.h - services of the load balancer (ocf:holdfast:IPVS) in the configuration. */
#ifndef HF_CLI_BALANCERS_H
#define HF_CLI_BALANCERS_H

#include "agents/ipvs/key.h"
#include "cli/crm/edit.h"

/* Whether an element is a primitive of that agent. */
bool balancer_is(const xmlNode *element);
/* A parameter of it; "" if it is not set. */
const char *balancer_parameter(const xmlNode *primitive, const char *name);

/* What `configure ipvs' says. */
struct balancer {
    char *id;          /* of the resource */
    bool named;        /* by who said it; else it is that which has the service, or a new one */
    char **parameters; /* "real_servers 10.0.0.21, 10.0.0.22", ...; NULL behind the last */
    struct service_key key;
    /* What came of it; the caller's. */
    char *clone, *vip;    /* vip: the resource that has the address, NULL if there is none */
    char *attribute;      /* of nodes: whether enough of its servers are up */
    bool is_new, follows; /* follows: the VIP leaves a node where too few servers are up */
};

/* Words as the shell has cut them: [id=NAME] and a statement. */
struct hf_error *balancer_read(struct balancer *balancer, int count, char *const *words) HF_MUST_CHECK;
/* HF_USAGE, with the reason, if the words of a statement are refused. */
struct hf_error *balancer_try(const char *statement) HF_MUST_CHECK;
void balancer_clear(struct balancer *balancer);
/* A session_editor: makes or changes the resource, its clone, and has the VIP's resource look at it. */
struct hf_error *balancer_edit(struct crm_edit *edit, void *balancer) HF_MUST_CHECK;

/* The node attributes that services set, for balancers_untrack(); the caller's. */
char *balancers_attributes(const struct crm_edit *edit);
/* VIPs stop tracking those of before that no service sets any more: they would be down on every node for
 * ever, and hide the health of the other services. */
void balancers_untrack(struct crm_edit *edit, const char *before);

#endif
