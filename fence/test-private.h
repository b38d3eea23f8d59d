/* test-private.h - the answers that test.c collects and test_report.c judges. */
#ifndef FENCE_TEST_PRIVATE_H
#define FENCE_TEST_PRIVATE_H

#include "fence/test.h"

struct answer {
    enum { ANSWER_NONE, ANSWER_GOOD, ANSWER_OFF, ANSWER_BAD } kind;
    const char *words; /* of one that is not good */
    bool timed_out;
    int64_t ms;
};

/* One device and one node. */
struct pairing {
    bool target;                  /* the configuration would have the device tried on the node */
    bool asks;                    /* the node is to log in */
    struct answer secrets, login; /* from the node */
    struct answer port;           /* about the node */
};

struct tested_device {
    struct fence_device *device;
    bool wanted;           /* there may be more to ask */
    struct pairing *nodes; /* one for each of the test's */
    struct answer metadata, list;
    const char *listed;     /* the output of "list" */
    struct answer *awaited; /* NULL: no agent runs */
    struct fence_update order;
    int64_t since;
};

struct fence_test {
    struct hf_arena *arena;
    struct fence_config *config;
    struct fence_test_node *nodes;
    size_t n_nodes, n_members;
    struct tested_device *devices; /* one for each of the configuration's */
    const struct fence_test_node *only_node;
    const struct fence_device *only_device;
};

/* How it is known whom the device can fence, after the answers so far. */
enum fence_host_check fence_test_check(const struct tested_device *tested);
/* Whether the device's own list leaves the node out. */
bool fence_test_unlisted(const struct fence_test *test, const struct tested_device *tested, size_t target);
/* The answer that keeps this member from using the device; NULL if there is none. */
const struct answer *fence_test_obstacle(const struct pairing *member);
/* The member by which a real fencing of target would reach the device; false if none would. */
bool fence_test_executor(const struct fence_test *test, const struct tested_device *tested, size_t target,
                         size_t *member);

#endif
