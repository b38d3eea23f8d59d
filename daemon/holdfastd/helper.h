/* helper.h - a long-lived child that gets a list on its standard input, and prints what it observes in lines.
 */
#ifndef HF_HOLDFASTD_HELPER_H
#define HF_HOLDFASTD_HELPER_H

#include <qb/qbloop.h>
#include <stdbool.h>

struct helper;

struct helper_spec {
    const char *path, *argument;
    int hung_ms;        /* the program is killed if it prints nothing for this long */
    bool takes_updates; /* its standard input is a packet socket, with a packet for each list */
    void (*started)(void *context);
    /* The line has no newline, and may be modified. */
    void (*line)(void *context, char *line);
    /* failure is NULL if the program has exited with status 0.  This is not called for one that was replaced.
     */
    void (*ended)(void *context, const char *failure);
};

/* The spec is copied, and its strings are borrowed.  Its function `started' may be NULL. */
struct helper *helper_new(qb_loop_t *loop, const struct helper_spec *spec, void *context);
/* Gives the program this list, or ends it if the list is NULL.  Unless it takes updates, it is replaced.  A
 * series of calls causes few starts. */
void helper_run(struct helper *helper, const char *list);
/* Replaces or starts the program after a pause, with the same list. */
void helper_retry(struct helper *helper, int pause_ms);
/* NULL is fine. */
void helper_free(struct helper *helper);

#endif
