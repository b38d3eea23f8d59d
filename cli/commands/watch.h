/* watch.h - `holdfast status --watch`: shows the brief status continuously. */
#ifndef HF_CLI_COMMANDS_WATCH_H
#define HF_CLI_COMMANDS_WATCH_H

#include "status/render/brief.h"
#include "cli/session/session.h"

/* Whether standard output is a colour terminal and NO_COLOR is not set. */
bool watch_has_colour(void);
/* On a terminal, refreshes one screen until q is typed. Otherwise prints the status whenever it changes. */
struct hf_error *watch_run(struct session *session, int64_t interval_ms) HF_MUST_CHECK;

#endif
