/* gate_bypass.h - asks the nodes whether some of a unit's traffic would bypass the service gate. */
#ifndef HF_CLI_CONFIG_GATE_BYPASS_H
#define HF_CLI_CONFIG_GATE_BYPASS_H

#include "cli/session/session.h"

/* Returns a clause that can follow "because", or NULL if no node knows of a bypass.  The caller frees it. */
char *gate_bypass_ask(struct session *session, const char *unit);

#endif
