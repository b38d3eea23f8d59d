/* resource.h - the commands of crm_resource. resource.c parses the options and selects a command. */
#ifndef HF_CLI_PACEMAKER_RESOURCE_H
#define HF_CLI_PACEMAKER_RESOURCE_H

#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/lookup.h"

struct resource_options {
    int command;        /* the option's letter */
    const char *action; /* the long name of that option */
    const char *resource;
    const char *name;  /* of a parameter, or the level of a check */
    const char *value; /* to set */
    const char *node;
    const char *element;  /* the element name of the attribute set */
    const char *set;      /* restricts the command to the set with this id, or NULL */
    const char *pair;     /* the id of the name/value pair, or NULL */
    const char *lifetime; /* of a constraint: an ISO 8601 duration, or NULL */
    const char *type;     /* the element name of the resource to delete */
    const char *operation;
    const char *class, *provider, *agent; /* to validate without a resource */
    struct operation overrides;           /* only its parameters are used */
    int64_t interval_ms, timeout_ms;      /* 0: not given */
    int verbosity;
    bool promoted, quiet, force, expired, recursive;

    /* These are looked up before the command runs, if it needs them. compat_forget() invalidates them. */
    xmlNode *cib;
    xmlNode *xml; /* the resource, or NULL */
    struct sched_output *state;
};

/* Returns the exit code. */
typedef int resource_command(struct compat *compat, const struct resource_options *options);

/* resource_query.c */
resource_command resource_list, resource_list_ids, resource_locate, resource_get_parameter, resource_show_xml,
    resource_why;
/* resource_constraints.c */
resource_command resource_show_constraints;
/* operations.c */
resource_command resource_list_operations;
/* resource_change.c */
resource_command resource_change_parameter, resource_delete;
/* resource_move.c */
resource_command resource_move, resource_clear;
/* resource_cleanup.c */
resource_command resource_clean_up;
/* resource_restart.c */
resource_command resource_wait, resource_restart;
/* resource_agent.c */
resource_command resource_run_agent;
/* resource_digests.c */
resource_command resource_show_digests;

/* Prints a message, unless the output is XML or --quiet was given. */
void resource_say(const struct compat *compat, const struct resource_options *options, const char *format,
                  ...) HF_PRINTF(3, 4);
/* Returns an empty <change>. Free it with xmlFreeNode(). */
xmlNode *resource_new_change(const struct compat *compat);
/* Adds the creation of a location constraint to a change, and returns the constraint. */
xmlNode *resource_add_location(xmlNode *change, const char *id, const char *resource);
/* Sends a request, and returns the exit code. */
int resource_send(struct compat *compat, const xmlNode *request);

#endif
