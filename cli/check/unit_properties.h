/* unit_properties.h - asks systemd about units, because only it can merge their drop-ins. */
#ifndef HF_CLI_CHECK_UNIT_PROPERTIES_H
#define HF_CLI_CHECK_UNIT_PROPERTIES_H

#include "cli/check/facts.h"

/* Returns lines of the form NAME=VALUE, or none if systemd does not answer in time.  Commas separate the
 * properties, and spaces the units.  The caller frees the result. */
char *unit_properties_ask(struct survey *survey, const char *units, const char *properties);
/* Returns the first value of a property in those lines, or "".  The caller frees the result. */
char *unit_properties_get(const char *lines, const char *property);

#endif
