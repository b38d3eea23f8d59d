/* secrets.h - finds secret values in a configuration, to keep them out of records and output.
 *
 * A value is secret if its name matches lib/secret.h, or if the agent's meta-data marks it as private. */
#ifndef HF_CLI_CONFIG_SECRETS_H
#define HF_CLI_CONFIG_SECRETS_H

#include <libxml/tree.h>
#include <stddef.h>

#include "lib/buf.h"

struct secrets {
    char **values;
    size_t count, capacity;
    struct hf_buf carriers;       /* values that contain a secret, such as URLs, each followed by a NUL */
    struct secrets_agent *agents; /* cache of agent meta-data */
    size_t n_agents, agents_capacity;
};

/* Collects the secrets in element and its descendants. If text is not NULL, only those that occur in it are
 * collected. If a parameter's name is not conclusive, its agent is run once for its meta-data. */
void secrets_find(struct secrets *secrets, const xmlNode *element, const char *text);
/* Masks the secrets in text, in place. */
void secrets_erase(const struct secrets *secrets, char *text);
void secrets_free(struct secrets *secrets);

#endif
