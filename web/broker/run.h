/* run.h - asking the cluster, and running `holdfast', with the rights that this process has.  All of it
 * blocks. */
#ifndef WEB_RUN_H
#define WEB_RUN_H

#include <libxml/tree.h>

#include "web/core/commands.h"

/* holdfastd's reply to a request, the caller's; NULL if there is none. */
xmlDoc *run_request(const char *request);
/* The <cib> in its reply to RUN_CIB, which may be NULL. */
const xmlNode *run_cib_in(const xmlDoc *reply);
#define RUN_CIB "<query what='cib'/>"

/* The answers below are {"code": an exit code, "answer": what `holdfast --json' printed}, the caller's. */
json_t *run_failure(struct hf_error *error);
json_t *run_success(json_t *answer);

json_t *run_command(const struct web_command *command, const json_t *words);
/* What an action would do: {"command", "effect", "outlook", "steps"}.  Nothing is changed. */
json_t *run_preview(const struct web_command *command, const json_t *words);
/* The same for the death of a node; status: the answer of that command. */
json_t *run_what_if(const json_t *status, const char *node);

#endif
