/* addresses.h - an index of IP addresses, and of the resources or machines that have them.
 *
 * A resource has the addresses in its parameter `ip'. */
#ifndef HF_CLI_CONFIG_ADDRESSES_H
#define HF_CLI_CONFIG_ADDRESSES_H

#include <libxml/tree.h>

struct addresses;

/* Indexes the primitives below an element, which may be NULL. */
struct addresses *addresses_new(const xmlNode *resources);
/* Indexes the addresses by which this node reaches the other nodes and the lock servers, and its own.  The
 * owners are phrases such as "node a". */
struct addresses *addresses_of_machines(void);
/* Indexes the first few addresses that each VIP's owner reports, which differ from the configuration while a
 * change has not taken effect.  cib may be NULL. */
struct addresses *addresses_in_service(const xmlNode *cib);
void addresses_freep(struct addresses **index);
void addresses_add(struct addresses *index, const xmlNode *primitive);

/* Returns the id of the first owner of ADDRESS[/PREFIX], or NULL.  An interface narrows the search for a
 * link-local address; it may be NULL. */
const char *addresses_owner(const struct addresses *index, const char *word, const char *interface);
/* Returns the owner of the first address of the primitive that somebody else has and `except' does not, or
 * NULL. except may be NULL.  The caller frees *address. */
const char *addresses_rival(const struct addresses *index, const xmlNode *primitive,
                            const struct addresses *except, char **address);
/* Returns the value of nic= among a command's arguments, or NULL. */
const char *addresses_interface_in(int count, char *const *words);

#endif
