/* hosts.h - resolves host names in resource parameters that need addresses.
 *
 * Names are resolved when they are configured, and the configuration stores the address. A failover must
 * never wait for a name service. */
#ifndef HF_CLI_CONFIG_HOSTS_H
#define HF_CLI_CONFIG_HOSTS_H

#include <libxml/tree.h>
#include <net/if.h>
#include <stdbool.h>

#include "lib/error.h"

/* Replaces the name in HOST, HOST:PORT or HOST/PREFIX with its address, and reports that on standard error. A
 * numeric address is unchanged. Returns HF_REFUSED for an unknown name. The caller frees *address. */
struct hf_error *hosts_address(const char *text, char **address) HF_MUST_CHECK;
/* Resolves the names in a parameter's value. The caller frees *changed, which is NULL if there are no
 * names. */
struct hf_error *hosts_value(const char *provider, const char *type, const char *parameter, const char *value,
                             char **changed) HF_MUST_CHECK;
/* Resolves the names in a resource and its members. If lenient is set, unknown names are kept. */
struct hf_error *hosts_resource(xmlNode *resource, bool lenient) HF_MUST_CHECK;
/* Resolves the names at the start of a `configure ipvs' statement and after `to' and `sorry'. The caller
 * frees *changed. */
struct hf_error *hosts_statement(const char *statement, char **changed) HF_MUST_CHECK;

/* Whether this machine has the numeric address, and on which interface. */
bool hosts_interface(const char *address, char interface[IFNAMSIZ]);

#endif
