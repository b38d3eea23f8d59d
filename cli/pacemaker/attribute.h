/* attribute.h - reads and changes node attributes, cluster properties and defaults.
 *
 * attribute.c turns the command line of crm_attribute into a request, and attribute_request.c performs it. */
#ifndef HF_CLI_PACEMAKER_ATTRIBUTE_H
#define HF_CLI_PACEMAKER_ATTRIBUTE_H

#include <regex.h>

#include "cli/pacemaker/compat.h"

enum attribute_place { PLACE_STATUS, PLACE_NODES, PLACE_CRM_CONFIG, PLACE_RSC_DEFAULTS, PLACE_OP_DEFAULTS };

struct attribute_request {
    enum { ATTRIBUTE_QUERY, ATTRIBUTE_UPDATE, ATTRIBUTE_DELETE } what;
    enum attribute_place place;
    const char *node;                      /* NULL unless the place is PLACE_STATUS or PLACE_NODES */
    const char *name, *pattern, *set, *id; /* each restricts the request unless it is NULL */
    const char *value;                     /* NULL unless the request is an update */
    const char *missing;                   /* what a query prints if there is no such attribute */
    bool quiet, utilization;
};

/* Accepts a lifetime or the name of a section. */
bool attribute_parse_place(const char *text, enum attribute_place *place);

/* These functions return COMPAT_OK, or the code to exit with. */
int attribute_perform(struct compat *compat, struct attribute_request request);
/* Compiles the value of --pattern. After success, the caller must call regfree(). */
int attribute_compile(const struct compat *compat, const char *text, regex_t *pattern);
/* Checks the value of --wait. No further waiting is needed, because all nodes apply updates in one order. */
int attribute_check_wait(const struct compat *compat, const char *until);

#endif
