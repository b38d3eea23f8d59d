/* parameters.h - a statement as the parameters of ocf:holdfast:IPVS, which makes a statement of them again.
 */
#ifndef HF_IPVS_PARAMETERS_H
#define HF_IPVS_PARAMETERS_H

#include "agents/ipvs/service.h"

enum parameter {
    PARAMETER_SERVICE,
    PARAMETER_SCHEDULER,
    PARAMETER_METHOD,
    PARAMETER_OPTIONS,
    PARAMETER_SERVERS,
    PARAMETER_CHECK,
    PARAMETER_SORRY,
    PARAMETER_DRAINED,
    PARAMETER_MAINTENANCE,
    PARAMETERS,
};

/* As the agent has them: "service", "real_servers", ... */
const char *parameter_name(enum parameter parameter);

/* The values, each the caller's, or NULL for one that the statement does not mention.  HF_USAGE if it is not
 * a good one or too large for a resource; then all are NULL. */
struct hf_error *parameters_parse(const char *statement, char *values[PARAMETERS]) HF_MUST_CHECK;
void parameters_free(char *values[PARAMETERS]);

#endif
