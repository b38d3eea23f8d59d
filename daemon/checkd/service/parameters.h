/* parameters.h - splits a statement into the parameters of ocf:holdfast:IPVS, which joins them again. */
#ifndef HF_CHECKD_SERVICE_PARAMETERS_H
#define HF_CHECKD_SERVICE_PARAMETERS_H

#include "daemon/checkd/service/service.h"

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

/* Returns the agent's name for a parameter, such as "real_servers". */
const char *parameter_name(enum parameter parameter);

/* Sets the values, which the caller frees.  Those that the statement does not mention are NULL.  If the
 * statement is invalid or too large for a resource, the error is HF_USAGE and all values are NULL. */
struct hf_error *parameters_parse(const char *statement, char *values[PARAMETERS]) HF_MUST_CHECK;
/* The reverse: the statement of these values, which may be NULL.  The caller frees it.  HF_USAGE if it is
 * invalid, or if a value contains words that belong to another parameter: ACLs grant each parameter
 * separately. */
struct hf_error *parameters_statement(char *const values[PARAMETERS], char **statement) HF_MUST_CHECK;
void parameters_free(char *values[PARAMETERS]);

#endif
