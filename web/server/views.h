/* views.h - the overview as each session sees it, kept true for as long as somebody looks.
 *
 * Its parts are fetched each by itself: those that ask all nodes wait for one that has just died, and that is
 * when the status must not. */
#ifndef WEB_VIEWS_H
#define WEB_VIEWS_H

#include "web/server/http.h"

struct views;

/* Gets a request for the whole page once that is there.  status: the broker's line about `status'. */
typedef void views_presenter(void *context, struct request *request, const json_t *status,
                             const char *verdict, const char *content);

struct views *views_new(qb_loop_t *loop, views_presenter *present, void *context);
/* Once a second. */
void views_tick(struct views *views, int64_t now);

/* session: "" for none.  live: the request gets the events `page' with the content, `alive', and `login'.
 * False if there are too many. */
bool views_join(struct views *views, struct request *request, const char *session, bool live);

#endif
