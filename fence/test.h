/* test.h - finds out whether nodes could be fenced now, without fencing any.
 *
 * Pure.  Each device is asked one question at a time:
 *
 *   metadata --> can each member read the secrets? --> login (monitor) --> list --> each port (status)
 *
 * Logins are tested from the members that request.h would use, or from all members when a single device or
 * node is tested.  A device that refuses all logins gets no further questions. */
#ifndef FENCE_TEST_H
#define FENCE_TEST_H

#include "fence/request.h"

struct fence_test;

struct fence_test_node {
    const char *name;
    bool member;   /* it can run agents */
    bool running;  /* its machine is reachable */
    bool watchdog; /* it may have one */
};

struct fence_test_spec {
    struct fence_config *config;         /* the test takes ownership */
    const struct fence_test_node *nodes; /* the members first, in the order in which they would run agents */
    size_t n_nodes;
    const char *subject; /* a node, a device, or "" for all */
};

/* HF_REFUSED if the subject is neither a node nor a device. */
struct hf_error *fence_test_new(const struct fence_test_spec *spec, struct fence_test **made) HF_MUST_CHECK;
/* NULL is fine. */
void fence_test_free(struct fence_test *test);

/* Gets the next order, if any: FENCE_RUN with the id run, or FENCE_FORGET for an overdue agent.  The order's
 * strings are borrowed from the test. */
bool fence_test_next(struct fence_test *test, int64_t now, uint64_t run, struct fence_update *order);
/* A FENCE_RESULT. */
void fence_test_result(struct fence_test *test, const struct fence_event *result);
/* FENCE_FORGET for an agent that still runs; false if none does. */
bool fence_test_cancel(struct fence_test *test, struct fence_update *order);
/* When fence_test_next() is due again, once it has returned false.  INT64_MAX: the test is over. */
int64_t fence_test_deadline(const struct fence_test *test);
/* Returns the <fence-test> (doc/internals/control.md) of a finished test.  The caller frees it. */
xmlNode *fence_test_report(const struct fence_test *test) __attribute__((returns_nonnull));

#endif
