/* machine.h - this machine's answers when a node runs `holdfast history story` or `holdfast report`. */
#ifndef HF_CLI_HISTORY_MACHINE_H
#define HF_CLI_HISTORY_MACHINE_H

#include "cli/session/session.h"
#include "lib/buf.h"

/* Appends the end of this node's event log (daemon/holdfastd/event_log.h). */
void machine_event_log(struct hf_buf *out);
/* Version, files and log of this machine, each under a line "==> NAME <=="; secrets are removed. */
void machine_report(struct session *session, struct hf_buf *out);

/* Appends this node's own settings, without keys. Each file is "==> PATH LENGTH <==", a newline, the content
 * and a newline. If encoded is true, the form is that of node_files.h. */
void machine_settings(struct hf_buf *out, bool encoded);

/* Queries all nodes through the daemon. *reply has a <node name=> with an <answer> for each. The caller frees
 * it. */
struct hf_error *machine_ask(struct session *session, const char *what, xmlDoc **reply) HF_MUST_CHECK;
/* The answer of a <node>; NULL: there is none. */
const char *machine_answer(const xmlNode *node);

#endif
