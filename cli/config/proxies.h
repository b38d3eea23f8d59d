/* proxies.h - finds proxy resources in a configuration, and the servers that a user names.
 *
 * A server's full name is BACKEND/SERVER, as HAProxy reports it.  In a generated configuration, that is
 * servers/ADDRESS:PORT without brackets.  A list is a string of words that white space separates. */
#ifndef HF_CLI_CONFIG_PROXIES_H
#define HF_CLI_CONFIG_PROXIES_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

#define PROXY_DEFAULT_FILE "/etc/haproxy/haproxy.cfg"

enum { PROXIES_MOST = 100 };

/* The parameters that describe a generated configuration.  The array ends with NULL. */
extern const char *const proxy_generated_parameters[];

/* Whether the HAProxy primitive has a list of servers instead of a file. */
bool proxy_is_generated(const xmlNode *proxy);
/* Collects up to PROXIES_MOST HAProxy primitives in the resource id, or in all resources if id is NULL. */
struct hf_error *proxies_named(const xmlDoc *cib, const char *id, const xmlNode **found,
                               size_t *count) HF_MUST_CHECK;
/* Finds the only one of those that has a generated configuration. */
struct hf_error *proxy_find_generated(const xmlDoc *cib, const char *id, const xmlNode **proxy) HF_MUST_CHECK;

/* The port of a server that is given without one. */
uint16_t proxy_default_port(const xmlNode *proxy);
/* Converts HOST[:PORT] or a full name to an entry of the parameter `servers'.  The caller frees *entry. */
struct hf_error *proxy_server_entry(const char *word, uint16_t default_port, char **entry) HF_MUST_CHECK;
/* Converts a list of such entries to a list of full names, which the caller frees. */
char *proxy_server_names(const xmlNode *proxy, const char *entries);
/* Finds [BACKEND/]SERVER or HOST[:PORT] in a list of full names, each of which may end in =WEIGHT.  The
 * caller frees *name, which is NULL if nothing matches.  Several matches are an error. */
struct hf_error *proxy_server_find(const char *names, const char *word, char **name) HF_MUST_CHECK;

/* The addresses that an HAProxy binds, separated by blanks.  Those in a file are known only where the proxy
 * runs.  The caller frees the result. */
char *proxy_listeners(const xmlNode *proxy);

#endif
