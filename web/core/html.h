/* html.h - writes HTML with the text from users and agents escaped, and the frame of all pages. */
#ifndef WEB_HTML_H
#define WEB_HTML_H

#include "lib/buf.h"
#include "web/core/json.h"

/* format is markup. It supports %s, which is escaped, and %lld. The output contains no newline. */
void html(struct hf_buf *out, const char *format, ...) HF_PRINTF(2, 3);

/* The viewer of a page. */
struct visitor {
    const char *node;  /* the node that serves the page */
    const char *user;  /* "": not logged in */
    const char *proof; /* the CSRF token for forms */
};

/* Wraps the markup in content in a complete document. live is set for the overview, which updates itself. */
void html_frame(struct hf_buf *out, const struct visitor *visitor, const char *title, bool live,
                const char *content);

#endif
