/* view.h - the report, with facts that the database's nodes have just sent. */
#ifndef HF_CLI_POSTGRES_VIEW_H
#define HF_CLI_POSTGRES_VIEW_H

#include "cli/check/answers.h"
#include "cli/session/snapshot.h"

struct postgres_view {
    struct session *session;
    char *id;
    struct check_answers answers;
    struct snapshot snapshot;
    const struct status_database *database; /* valid until the next refresh */
};

/* id may be NULL if the choice is obvious.  The caller clears the view, even after an error. */
struct hf_error *postgres_view_open(struct postgres_view *view, struct session *session,
                                    const char *id) HF_MUST_CHECK;
struct hf_error *postgres_view_refresh(struct postgres_view *view) HF_MUST_CHECK;
void postgres_view_clear(struct postgres_view *view);

struct hf_error *postgres_view_node(const struct postgres_view *view, const char *name,
                                    const struct status_database_node **node) HF_MUST_CHECK;
/* Refuses unless the cluster manages a running primary. */
struct hf_error *postgres_view_need_primary(const struct postgres_view *view) HF_MUST_CHECK;
/* The same, after it has given a standby that has just connected a few seconds to be verified. */
struct hf_error *postgres_view_settle(struct postgres_view *view) HF_MUST_CHECK;

enum postgres_goal {
    POSTGRES_SERVED,    /* this node or any other is the primary, and accepts connections */
    POSTGRES_PRIMARY,   /* the node is the primary, and accepts connections */
    POSTGRES_STREAMING, /* the node streams, and some standby has every commit */
    POSTGRES_SUCCESSOR, /* the node has every commit */
};

/* Refreshes the view until the goal is reached.  --wait overrides the limit.  The node's name must not belong
 * to the view. */
struct hf_error *postgres_view_await(struct postgres_view *view, const char *node, enum postgres_goal goal,
                                     int64_t limit_ms) HF_MUST_CHECK;

#endif
