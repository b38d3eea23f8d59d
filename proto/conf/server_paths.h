/* server_paths.h - finds all addresses of a lock server.
 *
 * They come from two places.  guard.conf may list several for a server or for the arbiter.  In addition, a
 * server on a cluster node is reachable on each of that node's corosync links, which holdfastd writes to
 * GUARD_NETWORKS: one line per node, with IP addresses separated by spaces. */
#ifndef HF_PROTO_CONF_SERVER_PATHS_H
#define HF_PROTO_CONF_SERVER_PATHS_H

#include "proto/conf/guard_conf.h"
#include "daemon/lease/paths.h"

#define GUARD_NETWORKS HF_RUNDIR "/networks"

struct server_paths {
    char *addresses[PATHS_MAX]; /* ADDRESS[:PORT] */
    unsigned count;
};

/* Splits "ADDRESS[:PORT],ADDRESS[:PORT],...".  Blanks around the commas are ignored.  HF_REFUSED for an empty
 * or repeated address, or for too many.  The caller frees *paths, even after an error. */
struct hf_error *server_paths_parse(const char *text, struct server_paths *paths) HF_MUST_CHECK;
/* Returns the addresses from index `first' on, separated by commas; NULL if there are none. */
char *server_paths_join(const struct server_paths *paths, unsigned first);
bool server_paths_have(const struct server_paths *paths, const char *address);
void server_paths_free(struct server_paths *paths);

/* Returns the text of GUARD_NETWORKS, or an empty string.  The caller frees it. */
char *server_paths_read_networks(void);
/* Returns the addresses of a server, the configured ones first.  Names must have been resolved already. */
struct server_paths server_paths_find(const struct guard_config *config, unsigned server,
                                      const char *networks);

#endif
