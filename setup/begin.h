/* begin.h - `holdfast setup': the first node of a cluster, and tokens for the others. */
#ifndef SETUP_BEGIN_H
#define SETUP_BEGIN_H

#include "setup/token.h"

struct setup_wish {
    const char *cluster;   /* NULL: the one that is there */
    const char *arbiter;   /* its addresses, with commas; NULL: none, or the one that is there */
    const char *addresses; /* to ask this machine at, with commas; NULL: those of its links */
    uint32_t nodes;        /* how many there are to be; 0: two, or as many as there are */
    uint32_t lease_ms;     /* 0: the usual one, or the one that is there */
    uint32_t port;         /* 0: as it is */
    const char *replaced;  /* a node that is gone, whose place another machine is to take; NULL: none */
    bool rekeys;           /* new keys for all */
    const char *moved_to;  /* the arbiter's addresses from now on, with commas; NULL: none */
};

enum { SETUP_TOKENS_MAX = 33 };

/* What there is, and what is to be typed on which machines. */
struct setup_state {
    char *cluster, *arbiter; /* arbiter: "" for none */
    char *nodes;             /* names, with ", " between them */
    bool made;               /* by this call */
    struct {
        enum setup_role role;
        char *on; /* a node's or the arbiter's name; NULL: any machine */
        char *token;
    } joins[SETUP_TOKENS_MAX];
    size_t count;
};

struct hf_error *setup_begin(const struct setup_wish *wish, struct setup_state *state) HF_MUST_CHECK;
/* Frees what is in it. */
void setup_state_free(struct setup_state *state);

#endif
