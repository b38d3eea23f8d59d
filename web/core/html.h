/* html.h - writing HTML so that what users and agents said stays text; and the frame of all pages. */
#ifndef WEB_HTML_H
#define WEB_HTML_H

#include "lib/buf.h"
#include "web/core/json.h"

/* The format is markup; it knows %s, which is escaped, and %lld.  What comes of it has no line end. */
void html(struct hf_buf *out, const char *format, ...) HF_PRINTF(2, 3);

/* Who looks at a page. */
struct visitor {
    const char *node;  /* that answers */
    const char *user;  /* "": not logged in */
    const char *proof; /* that a form is from this site */
};

/* A whole document around the markup in content.  live: the overview, which follows the cluster. */
void html_frame(struct hf_buf *out, const struct visitor *visitor, const char *title, bool live,
                const char *content);

#endif
