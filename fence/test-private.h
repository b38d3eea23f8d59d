/* test-private.h - the answers that test.c collects and test_report.c judges. */
#ifndef FENCE_TEST_PRIVATE_H
#define FENCE_TEST_PRIVATE_H

#include "fence/test.h"

struct answer {
    enum { ANSWER_NONE, ANSWER_GOOD, ANSWER_OFF, ANSWER_BAD } kind;
    const char *words; /* the message, unless the answer is good */
    bool timed_out;
    int64_t ms;
};

/* One device and one node. */
struct pairing {
    bool target;                  /* the device is configured to fence the node */
    bool asks;                    /* the node must test its login */
    struct answer secrets, login; /* from the node */
    struct answer port;           /* about the node */
};

struct tested_device {
    struct fence_device *device;
    bool wanted;           /* there may be more to ask */
    struct pairing *nodes; /* parallel to fence_test.nodes */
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
    struct tested_device *devices; /* parallel to config->devices */
    const struct fence_test_node *only_node;
    const struct fence_device *only_device;
};

/* The method that determines which nodes the device can fence, given the answers so far. */
enum fence_host_check fence_test_check(const struct tested_device *tested);
/* Whether the device's own list leaves the node out. */
bool fence_test_unlisted(const struct fence_test *test, const struct tested_device *tested, size_t target);
/* The answer that keeps this member from using the device; NULL if there is none. */
const struct answer *fence_test_obstacle(const struct pairing *member);
/* The member by which a real fencing of target would reach the device; false if none would. */
bool fence_test_executor(const struct fence_test *test, const struct tested_device *tested, size_t target,
                         size_t *member);

#endif
