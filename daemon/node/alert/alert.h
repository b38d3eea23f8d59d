/* alert.h - turns events into calls according to the CIB's <alerts>.
 *
 * Pure.  The events are those of Pacemaker's alert agents: a node joined or left, a node was fenced, a
 * resource operation ended, or a node attribute changed.  alert_calls() creates a call for each recipient of
 * each alert that selects the event.  A call holds the agent's environment: CRM_alert_* and the alert's
 * instance attributes.  The built-in alerts, smtp and webhook, send notices instead (notice.h). */
#ifndef HF_NODE_ALERT_ALERT_H
#define HF_NODE_ALERT_ALERT_H

#include <libxml/tree.h>

#include "daemon/node/base/message.h"
#include "proto/alert.h"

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
    bool test;                /* sent by `holdfast alert test` */
};

struct alert_variable {
    char *name, *value;
};

/* One run of an agent, or one delivery of a notice. */
struct alert_call {
    char *alert;            /* the <alert>'s id */
    char *path;             /* the agent, or the name of a built-in alert */
    char *recipient;        /* "" for none */
    char *timestamp_format; /* as for date(1); %N accepts a number of digits */
    uint32_t timeout_ms;
    struct alert_variable *env; /* the shell adds the time and the sequence number */
    uint32_t n_env;
    char *text;      /* the event in one line */
    char *input;     /* for the program of a built-in alert */
    uint64_t ticket; /* if it is not 0, the shell answers with NODE_ALERTED */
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

struct alert_list {
    struct alert_call **call;
    size_t count, capacity;
};

/* Makes the calls of all alert agents that select the event. */
void alert_calls(const struct alert_reader *reader, const struct alert_event *event);
/* Adds a call for each enabled recipient of one alert, whatever it selects. A built-in alert needs no event.
 */
void alert_list_add(struct alert_list *list, const struct alert_reader *reader, const xmlNode *alert,
                    const struct alert_event *event);
void alert_list_clear(struct alert_list *list);
bool alert_enabled(const struct alert_reader *reader, const xmlNode *element);
/* A built-in alert reports the cluster's health, unless it has a selection. Then it collects those events. */
bool alert_reports_health(const xmlNode *alert);
bool alert_collects(const xmlNode *alert, const struct alert_event *event);
/* The recipient without its secrets. The caller frees it. */
char *alert_shown_recipient(const char *path, const char *recipient);
/* The event in one line. The caller frees it. */
char *alert_event_text(const struct alert_event *event);
bool alert_event_is_bad(const struct alert_event *event);
/* Whether any alert wants events of this kind; name: of an attribute, NULL for any. */
bool alert_wanted(const xmlNode *alerts, enum alert_kind kind, const char *name);
/* NULL is fine. */
void alert_call_free(struct alert_call *call);
/* The value of one of its variables, or missing. */
const char *alert_call_get(const struct alert_call *call, const char *name, const char *missing);

/* "Not running", "Timed Out": what Pacemaker calls the result of an operation. */
const char *alert_result_text(int64_t status, int64_t rc);

#endif
