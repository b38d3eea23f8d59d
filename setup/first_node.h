/* first_node.h - `holdfast setup': the first node of a cluster, and tokens for the others. */
#ifndef SETUP_FIRST_NODE_H
#define SETUP_FIRST_NODE_H

#include "setup/token.h"

struct setup_wish {
    const char *cluster;   /* NULL for the existing cluster */
    const char *arbiter;   /* comma-separated addresses; NULL for none or unchanged */
    const char *addresses; /* where joiners connect, comma-separated; NULL for the link addresses */
    uint32_t nodes;        /* the planned number; 0 for two, or for the current number */
    uint32_t lease_ms;     /* 0 for the default or the current lease */
    uint32_t port;         /* 0 for unchanged */
    const char *replaced;  /* a lost node that another machine will replace, or NULL */
    bool rekeys;           /* replace all keys */
    const char *moved_to;  /* the arbiter's new addresses, comma-separated, or NULL */
};

enum { SETUP_TOKENS_MAX = 33 };

/* The state of the cluster, and the tokens to use on other machines. */
struct setup_state {
    char *cluster, *arbiter; /* arbiter: "" for none */
    char *nodes;             /* names, with ", " between them */
    bool made;               /* this call created the cluster */
    bool has_corosync_key, has_lock_key;
    struct {
        enum setup_role role;
        char *on; /* a node's or the arbiter's name; NULL: any machine */
        char *token;
    } joins[SETUP_TOKENS_MAX];
    size_t count;
};

struct hf_error *setup_begin(const struct setup_wish *wish, struct setup_state *state) HF_MUST_CHECK;
/* Frees the members, but not the struct. */
void setup_state_free(struct setup_state *state);

#endif
