/* peers.h - requests to holdfast-filesync on the nodes, and the stamp in the CIB. */
#ifndef HF_CLI_FILES_PEERS_H
#define HF_CLI_FILES_PEERS_H

#include <stdbool.h>

#include "cli/files/manifest.h"
#include "cli/session/session.h"

struct peer {
    char *name;
    bool is_self, online;
    bool answered; /* false for a version without managed files */
    struct stamp installed;
    bool in_trial; /* it has files of an unfinished push */
    bool pushing;
    struct stamp pushed;
    char *differences; /* "\nSTATE\tPATH" for each file that differs from `installed', and "\n" */
};

struct peers {
    struct peer *peer;
    size_t count;
    const struct peer *self;
    bool serving_alone;
};

#define PEERS_EACH(name, peers)                                                                              \
    for (const struct peer *(name) = (peers)->peer;                                                          \
         (name) != NULL && (name) < (peers)->peer + (peers)->count; (name)++)

/* Replaces the list with the state of all configured nodes. `compare' makes them read their files. */
struct hf_error *peers_read(struct session *session, bool compare, struct peers *peers) HF_MUST_CHECK;
void peers_clear(struct peers *peers);
/* Returns the result of disk_compare() on that node. */
const char *peer_difference(const struct peer *peer, const char *path);

/* Sends a request to one node. Returns the node's error, or sets *answer, which the caller frees. */
struct hf_error *peer_call(struct session *session, const char *node, const char *request,
                           char **answer) HF_MUST_CHECK;

/* Returns the stamp of a CIB. */
struct stamp peers_stamp(const xmlDoc *cib);
/* Changes the stamp in the CIB. Returns HF_CONFLICT unless it is `from'. */
struct hf_error *peers_commit(struct session *session, const struct stamp *from,
                              const struct stamp *to) HF_MUST_CHECK;

#endif
