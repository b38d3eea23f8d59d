/* routes.h - dispatches HTTP requests by path. */
#ifndef WEB_ROUTES_H
#define WEB_ROUTES_H

#include "web/core/admission.h"
#include "proto/conf/web_conf.h"
#include "web/server/endpoints.h"
#include "web/server/views.h"

struct site {
    qb_loop_t *loop;
    const struct web_config *config;
    const char *node;
    const char *names; /* accepted host names, separated by spaces */
    struct endpoints *endpoints;
    struct views *views;
    struct logins logins;
    size_t calls; /* requests that wait for the broker */
};

/* For http_start() and views_new(); the context is a struct site. */
void routes_handle(void *context, struct request *request);
views_presenter routes_present;

#endif
