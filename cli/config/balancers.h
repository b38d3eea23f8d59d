/* balancers.h - services of the load balancer (ocf:holdfast:IPVS) in the configuration. */
#ifndef HF_CLI_CONFIG_BALANCERS_H
#define HF_CLI_CONFIG_BALANCERS_H

#include "proto/checkd/key.h"
#include "cli/config/addresses.h"
#include "cli/crm/edit.h"

/* Whether the element is an ocf:holdfast:IPVS primitive. */
bool balancer_is(const xmlNode *element);
/* Returns "" if the parameter is not set. */
const char *balancer_parameter(const xmlNode *primitive, const char *name);

/* An index of the services below an element, by their keys. */
xmlHashTable *balancers_index(const xmlNode *resources);
void balancers_index_freep(xmlHashTable **index);
/* Returns the id of the primitive that provides the service, or NULL. */
const char *balancers_owner(xmlHashTable *index, const struct service_key *key);

/* A parsed `configure ipvs' command. */
struct balancer {
    char *id;          /* of the resource */
    bool named;        /* the user gave the id; otherwise it is looked up or generated */
    char **parameters; /* "real_servers 10.0.0.21, 10.0.0.22", ...; NULL-terminated */
    struct service_key key;
    /* Results of balancer_edit(), owned by the caller. */
    char *clone, *vip;    /* vip: the resource that has the address, NULL if there is none */
    char *attribute;      /* the node attribute that shows whether enough servers are up */
    bool is_new, follows; /* follows: the VIP leaves a node where too few servers are up */
};

/* Parses the command's arguments: [id=NAME] and a statement. */
struct hf_error *balancer_read(struct balancer *balancer, int count, char *const *words) HF_MUST_CHECK;
/* Returns HF_USAGE, with the reason, if the statement is invalid. */
struct hf_error *balancer_try(const char *statement) HF_MUST_CHECK;
void balancer_clear(struct balancer *balancer);
/* A session_editor that creates or updates the resource and its clone, and makes the VIP track it. */
struct hf_error *balancer_edit(struct crm_edit *edit, void *balancer) HF_MUST_CHECK;
/* The same for a caller that adds many services, and keeps indexes.  The service is added to the first. */
struct hf_error *balancer_edit_among(struct crm_edit *edit, struct balancer *balancer, xmlHashTable *services,
                                     const struct addresses *addresses) HF_MUST_CHECK;

/* Lists the node attributes that services set, for balancers_untrack(). The caller frees the result. */
char *balancers_attributes(const struct crm_edit *edit);
/* Stops VIPs from tracking the attributes in `before' that no service sets any more. These would stay down on
 * every node and hide the health of the other services. */
void balancers_untrack(struct crm_edit *edit, const char *before);

#endif
