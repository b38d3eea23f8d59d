/* gateways.h - a stateful gateway (`configure gateway'): two VIPs in one sync group, conntrackd on their two
 * nodes, and the prepare step that commits the connection table before the gates open. */
#ifndef HF_CLI_CONFIG_GATEWAYS_H
#define HF_CLI_CONFIG_GATEWAYS_H

#include "cli/crm/edit.h"
#include "lib/buf.h"

#define GATEWAY_DEFAULT_ID "gateway"

/* The resources of a gateway.  Each has the id GATEWAY-PART, and a clone. */
enum gateway_part { GATEWAY_INSIDE, GATEWAY_OUTSIDE, GATEWAY_CONNTRACKD, GATEWAY_PARTS };

/* The arguments, all of the form NAME=VALUE.  They are borrowed. */
struct gateway {
    const char *id;
    char *const *words;
    int count;
};

/* Checks what can be checked without a configuration. */
struct hf_error *gateway_read(struct gateway *gateway, int count, char *const *words) HF_MUST_CHECK;
/* Creates the gateway, or changes the settings that the arguments name.  An empty value removes a setting. */
struct hf_error *gateway_edit(struct crm_edit *edit, const struct gateway *gateway) HF_MUST_CHECK;

/* The caller frees the result. */
char *gateway_part_id(const char *id, enum gateway_part part);
/* Returns the primitive, or NULL if it is missing or does not belong to this gateway. */
xmlNode *gateway_part(const struct crm_edit *edit, const char *id, enum gateway_part part);
/* Appends the ids of those objects of the gateway that exist.  The caller frees each id and the array. */
void gateway_objects(const struct crm_edit *edit, const char *id, char ***ids, size_t *count);
/* Appends the arguments with which gateway_edit() would create this gateway.  Returns false if a part is
 * missing. */
bool gateway_print(const struct crm_edit *edit, const char *id, struct hf_buf *line);

#endif
