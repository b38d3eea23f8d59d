/* settings.h - what all nodes' holdfast-webd have in common, in two sets of the cluster's properties.
 *
 *     holdfast-web-tokens     NAME = "ROLE END SHA256"     END in seconds since 1970; the token itself is
 * kept nowhere holdfast-web-zones      NAME = "NETWORK/PREFIX ..."
 *
 * A name has WEB_SETTING before it, so that it is never a cluster option's. */
#ifndef WEB_SETTINGS_H
#define WEB_SETTINGS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#define WEB_TOKENS "holdfast-web-tokens"
#define WEB_ZONES "holdfast-web-zones"
#define WEB_SETTING "web."

enum { WEB_DIGEST_TEXT = 65 };

struct web_token {
    bool operates; /* else it only reads */
    int64_t end;
    const char *digest; /* borrowed */
};

/* One of the two sets in a <configuration>; NULL. */
xmlNode *web_settings(const xmlNode *configuration, const char *set);
/* The name of an <nvpair> there, borrowed. */
const char *web_setting_name(const xmlNode *pair);

bool web_token_parse(const char *value, struct web_token *token);
/* What is kept of a secret. */
void web_digest(const char *secret, char digest[WEB_DIGEST_TEXT]);

/* The length of the prefix of the narrowest of networks that has address, as of IPv6; -1 if none has. */
int web_networks_match(const char *networks, const char *address);

#endif
