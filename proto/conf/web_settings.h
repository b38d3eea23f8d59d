/* web_settings.h - the cluster-wide settings of holdfast-webd, stored in two property sets.
 *
 *   holdfast-web-tokens   NAME = "ROLE END SHA256"
 *   holdfast-web-zones    NAME = "NETWORK/PREFIX ..."
 *
 * END is in epoch seconds. The token itself is never stored. Names have the prefix WEB_SETTING, so that they
 * cannot collide with cluster options. */
#ifndef HF_PROTO_CONF_WEB_SETTINGS_H
#define HF_PROTO_CONF_WEB_SETTINGS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/cib/acl.h"

#define WEB_TOKENS CIB_ACL_TOKENS
#define WEB_ZONES "holdfast-web-zones"
#define WEB_SETTING "web."

enum { WEB_DIGEST_TEXT = 65 };

struct web_token {
    bool operates; /* false for read-only access */
    int64_t end;
    const char *digest; /* borrowed */
};

/* Returns the named set in a <configuration>, or NULL. */
xmlNode *web_settings(const xmlNode *configuration, const char *set);
/* The name of an <nvpair> there, borrowed. */
const char *web_setting_name(const xmlNode *pair);

bool web_token_parse(const char *value, struct web_token *token);
/* Computes the digest that is stored instead of a secret. */
void web_digest(const char *secret, char digest[WEB_DIGEST_TEXT]);

/* Returns the longest prefix length among the networks that contain address, or -1. IPv4 prefixes count as
 * IPv4-mapped IPv6 prefixes. */
int web_networks_match(const char *networks, const char *address);

#endif
