/* description.h - reads the files of `holdfast apply' and builds the configuration that they describe. */
#ifndef HF_CLI_APPLY_DESCRIPTION_H
#define HF_CLI_APPLY_DESCRIPTION_H

#include "cli/session/session.h"

/* Turns target, a copy of the <configuration> `current', into what the files describe.  Operational state is
 * kept, and objects whose meaning does not change stay exactly as they are.  Unless session->force is set,
 * the function refuses to delete resources if a file looks incomplete. */
struct hf_error *description_build(struct session *session, char *const *paths, int count,
                                   const xmlNode *current, xmlNode *target) HF_MUST_CHECK;

#endif
