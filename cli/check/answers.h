/* answers.h - asks all members for fresh facts about their machines. */
#ifndef HF_CLI_CHECK_ANSWERS_H
#define HF_CLI_CHECK_ANSWERS_H

#include <stdbool.h>

#include "cli/session/session.h"
#include "status/report.h"

struct check_answers {
    struct status_fresh_facts *list;
    size_t count; /* 0 if holdfastd is not running, or if the user may not ask */
    xmlDoc *reply;
};

struct check_answers check_answers_ask(struct session *session, bool proxies_only);
/* The same for any <ask> request whose answers are facts. */
struct check_answers check_answers_request(struct session *session, const char *request);
void check_answers_clear(struct check_answers *answers);

#endif
