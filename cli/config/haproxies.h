/* haproxies.h - generates the statements for `configure haproxy`. */
#ifndef HF_CLI_CONFIG_HAPROXIES_H
#define HF_CLI_CONFIG_HAPROXIES_H

#include <libxml/tree.h>

#include "cli/config/addresses.h"
#include "cli/crm/edit.h"
#include "cli/crm/parse.h"

/* What a caller that adds many proxies knows already. */
struct haproxy_batch {
    const struct addresses *taken;
    const char *id; /* for a new proxy */
};

/* Generates the statements for a VIP with HAProxy from these arguments:
 *
 *   ADDRESS[/PREFIX] [ADDRESS[/PREFIX]] [to SERVER[:PORT]...] [port=N] [mode=http|tcp] [id=NAME]
 *   [certificate=FILE] [check=/PATH] [timeout[_client|_server|_connect]=DURATION]
 *
 * Without servers, HAProxy uses its configuration file, and an existing resource for that file is reused.
 * Without a batch, a running proxy whose own file binds the address is preferred.
 * Fencing is disabled unless it has been configured. The first statement is the VIP's primitive, and *proxy
 * is the id of HAProxy's clone. The caller frees *proxy and the statements, which are empty on error. See
 * vips_statements() for the errors. batch may be NULL. */
struct hf_error *haproxies_statements(const xmlNode *configuration, const struct haproxy_batch *batch,
                                      int count, char *const *words, struct crm_statements *statements,
                                      char **proxy) HF_MUST_CHECK;

/* Whether the configuration already has the VIP and the proxy that these arguments describe. If so, the two
 * ids are set, and borrowed from the configuration. */
bool haproxies_exist(const xmlNode *configuration, int count, char *const *words, const char **vip_id,
                     const char **proxy_id);

/* Whether the arguments describe a VIP and a generated proxy that exist, but have other options. */
bool haproxies_add_options(const xmlNode *configuration, int count, char *const *words);
/* Gives that proxy the options.  It keeps those that the arguments omit. */
void haproxies_set_options(struct crm_edit *edit, int count, char *const *words);
/* If the VIP exists with another generated proxy, returns the commands that would make that proxy the
 * described one, each after a newline.  Otherwise returns NULL.  The caller frees the result. */
char *haproxies_changes(const xmlNode *configuration, int count, char *const *words);

/* Returns the one of a VIP's new addresses that replaces the listener's, or NULL.  The caller frees the
 * result. */
char *haproxies_new_address(const char *listener, const char *old_addresses, const char *new_addresses);
/* Makes the proxies that listen on a VIP's addresses listen on its new ones.  Call it before the VIP is
 * changed. */
void haproxies_follow_vip(struct crm_edit *edit, const char *vip, const char *addresses);

#endif
