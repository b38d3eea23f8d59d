/* run.h - queries the cluster and runs `holdfast' with this process's privileges. These calls block. */
#ifndef WEB_RUN_H
#define WEB_RUN_H

#include <libxml/tree.h>

#include "web/core/commands.h"

/* Returns holdfastd's reply, or NULL. The caller frees the result. */
xmlDoc *run_request(const char *request);
/* Returns the <cib> in a reply to RUN_CIB. reply may be NULL. */
const xmlNode *run_cib_in(const xmlDoc *reply);
#define RUN_CIB "<query what='cib'/>"

/* The functions below return {"code": an exit code, "answer": the output of `holdfast --json'}. The caller
 * frees the result. */
json_t *run_failure(struct hf_error *error);
json_t *run_success(json_t *answer);

json_t *run_command(const struct web_command *command, const json_t *words);
/* What an action would do: {"command", "effect", "outlook", "steps"}.  Nothing is changed. */
json_t *run_preview(const struct web_command *command, const json_t *words);
/* Previews the failure of a node. status is the output of `holdfast status'. */
json_t *run_what_if(const json_t *status, const char *node);

#endif
