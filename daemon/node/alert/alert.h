/* alert.h - turns events into calls according to the CIB's <alerts>.
 *
 * Pure.  The events are those of Pacemaker's alert agents: a node joined or left, a node was fenced, a
 * resource operation ended, or a node attribute changed.  alert_calls() creates a call for each recipient of
 * each alert that selects the event.  A call holds the agent's environment: CRM_alert_* and the alert's
 * instance attributes.  If the alert's path is "smtp", the call is a line of a mail instead
 * (daemon/node/alert/mailbox.h). */
#ifndef HF_NODE_ALERT_ALERT_H
#define HF_NODE_ALERT_ALERT_H

#include <libxml/tree.h>

#include "daemon/node/base/message.h"

#define ALERT_MAIL_PATH "smtp"

enum alert_kind { ALERT_NODE, ALERT_FENCING, ALERT_RESOURCE, ALERT_ATTRIBUTE };

/* All strings are borrowed.  Members that do not apply to the kind are ignored. */
struct alert_event {
    enum alert_kind kind;
    const char *node;     /* its name */
    const char *node_id;  /* NODE, ATTRIBUTE */
    const char *desc;     /* NODE: "member" or "lost"; FENCING: a summary; RESOURCE: optional result text */
    const char *task;     /* FENCING, RESOURCE: "reboot", "start" */
    const char *resource; /* RESOURCE, as are the numbers below */
    int64_t rc;           /* FENCING too: 0 if it was done */
    int64_t status, target_rc, interval_ms, exec_time_ms;
    const char *name, *value; /* ATTRIBUTE; value NULL: removed */
};

struct alert_variable {
    char *name, *value;
};

/* One run of an agent, or one line of a mail. */
struct alert_call {
    char *alert;            /* the <alert>'s id */
    char *path;             /* the agent, or ALERT_MAIL_PATH */
    char *recipient;        /* "" for none; for a mail, all recipients separated by spaces */
    char *timestamp_format; /* as for date(1); %N accepts a number of digits */
    uint32_t timeout_ms;
    struct alert_variable *env; /* the shell adds the time and the sequence number */
    uint32_t n_env;
    char *text; /* the event in one line */
};

/* Whether the rules of an attribute set currently match. */
typedef bool alert_set_applies(void *context, const xmlNode *set);
typedef void alert_taker(void *context, struct alert_call *call);

struct alert_reader {
    const xmlNode *alerts; /* <alerts>, or NULL */
    alert_set_applies *applies;
    alert_taker *take; /* takes ownership of call */
    void *context;
};

/* here: whether this node runs the agents for the event.  Every node collects every event for mails. */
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
