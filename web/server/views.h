/* views.h - each session's overview page, kept up to date while it has viewers.
 *
 * The parts are fetched separately. Those that query all nodes stall when a node has just failed, and must
 * not delay the status at that moment. */
#ifndef WEB_VIEWS_H
#define WEB_VIEWS_H

#include "web/server/http.h"

struct views;

/* Called to answer a request once the page is ready. status is the broker's answer to `status'. */
typedef void views_presenter(void *context, struct request *request, const json_t *status,
                             const char *verdict, const char *content);

struct views *views_new(qb_loop_t *loop, views_presenter *present, void *context);
/* Call once a second. */
void views_tick(struct views *views, int64_t now);

/* session is "" if there is none. A live request receives the events `page' (with the content), `alive' and
 * `login'. No request is answered from a status that was requested before it joined. Returns false if there
 * are too many views or viewers. */
bool views_join(struct views *views, struct request *request, const char *session, bool live);

#endif
