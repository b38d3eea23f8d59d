/* services.h - a systemd unit that runs on the node that has a VIP (`configure service'). */
#ifndef HF_CLI_CONFIG_SERVICES_H
#define HF_CLI_CONFIG_SERVICES_H

#include "cli/crm/edit.h"

enum unit_gate { UNIT_GATE_UNSET, UNIT_GATE_ON, UNIT_GATE_OFF };

/* The const members are borrowed from the arguments.  An option that was not given is NULL. */
struct unit_service {
    char *unit; /* without ".service" */
    char *id;
    const char *vip; /* a resource or an address */
    const char *start_timeout, *stop_timeout, *requirement;
    const char *check; /* "" removes it */
    enum unit_gate gated;
    bool gate_by_default; /* the caller sets this to gate a new resource unless something speaks against it */
};

/* Parses UNIT with VIP [NAME=VALUE...].  The caller clears the service, even after an error. */
struct hf_error *unit_service_read(struct unit_service *service, int count, char *const *words) HF_MUST_CHECK;
void unit_service_clear(struct unit_service *service);
/* A session_editor that creates or updates the resource and its two constraints. */
struct hf_error *unit_service_edit(struct crm_edit *edit, void *service) HF_MUST_CHECK;
/* Removes the constraints that unit_service_edit() made for the resource, except those for the VIP `kept',
 * which may be NULL.  Returns the id of the VIP that they named, or NULL. */
const char *unit_service_detach(struct crm_edit *edit, const char *id, const char *kept);
/* Whether the resource has both meta attributes that the service gate needs. */
bool unit_service_is_gated(const xmlNode *primitive);
/* Tells what in the configuration speaks against gating the resource, in a clause that can follow "because".
 * Returns NULL if nothing does.  The caller frees the result. */
char *unit_service_gate_obstacle(const xmlNode *primitive);
/* Returns the timeout that the primitive sets for an operation, or NULL. */
const char *unit_service_timeout(const xmlNode *primitive, const char *operation);
/* Appends the ids of the constraints that tie the service to its VIP.  The caller frees them. */
void unit_service_objects(const struct crm_edit *edit, const char *id, char ***ids, size_t *count);

#endif
