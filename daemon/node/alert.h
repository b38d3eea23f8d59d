/* alert.h - who is told of an event, and in which words: the <alerts> of the CIB.
 *
 * Pure.  An event is what the alert agents of Pacemaker know: a node came or went, a node was fenced, a
 * resource's operation ended, a node's attribute changed.  alert_calls() makes of it one call for each
 * recipient of each alert that wants such events: the agent's environment (CRM_alert_*, and the alert's
 * instance attributes by their names), or, where the path is the word "smtp", a line of a mail
 * (daemon/node/mailbox.h). */
#ifndef HF_NODE_ALERT_H
#define HF_NODE_ALERT_H

#include <libxml/tree.h>

#include "daemon/node/message.h"

#define ALERT_MAIL_PATH "smtp"

enum alert_kind { ALERT_NODE, ALERT_FENCING, ALERT_RESOURCE, ALERT_ATTRIBUTE };

/* Everything is borrowed; what does not belong to the kind is not read. */
struct alert_event {
    enum alert_kind kind;
    const char *node;    /* its name */
    const char *node_id; /* NODE, ATTRIBUTE */
    const char *desc; /* NODE: "member" or "lost"; FENCING: a summary; RESOURCE: the result, if it is not that
                         of an operation */
    const char *task; /* FENCING, RESOURCE: "reboot", "start" */
    const char *resource; /* RESOURCE, and what is below it */
    int64_t rc;           /* FENCING too: 0 if it was done */
    int64_t status, target_rc, interval_ms, exec_time_ms;
    const char *name, *value; /* ATTRIBUTE; value NULL: removed */
};

struct alert_variable {
    char *name, *value;
};

/* One run of an agent, or one line of a mail. */
struct alert_call {
    char *alert;     /* the <alert>'s id */
    char *path;      /* the agent, or ALERT_MAIL_PATH */
    char *recipient; /* of a mail: all of them, one behind the other with a blank between; "" for none */
    char *timestamp_format; /* as date(1) has it, and %N with a number of digits */
    uint32_t timeout_ms;
    struct alert_variable *env; /* without what only the shell knows: the time, the sequence number */
    uint32_t n_env;
    char *text; /* the event in one line */
};

/* Whether a set of attributes that has rules counts now. */
typedef bool alert_set_applies(void *context, const xmlNode *set);
typedef void alert_taker(void *context, struct alert_call *call);

struct alert_reader {
    const xmlNode *alerts; /* <alerts>, or NULL */
    alert_set_applies *applies;
    alert_taker *take; /* call is the taker's */
    void *context;
};

/* here: whether the agents of this node are to run; mails are told of every event, by every node. */
void alert_calls(const struct alert_reader *reader, const struct alert_event *event, bool here);
/* Whether any alert wants events of this kind; name: of an attribute, NULL for any. */
bool alert_wanted(const xmlNode *alerts, enum alert_kind kind, const char *name);
/* NULL is fine. */
void alert_call_free(struct alert_call *call);
/* The value of one of its variables, or missing. */
const char *alert_call_get(const struct alert_call *call, const char *name, const char *missing);

/* "Not running", "Timed Out": what Pacemaker calls the result of an operation. */
const char *alert_result_text(int64_t status, int64_t rc);

#endif
