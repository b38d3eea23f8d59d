/* page.h - the overview: one screen about the whole cluster. */
#ifndef WEB_PAGE_H
#define WEB_PAGE_H

#include "web/core/html.h"

/* The data for the page. All members except status may be NULL until they arrive. */
struct page {
    const json_t *status;   /* `holdfast --json status', or its error */
    const json_t *services; /* services.h */
    const json_t *story;    /* the lines of `holdfast --json history story' */
    const json_t *outlooks; /* the effect of each node's failure (outlook.h) */
};

/* Writes sections, each with an id: the script replaces those that changed.  Returns the verdict in a few
 * words. */
const char *page_write(struct hf_buf *out, const struct page *page);

/* Writes at most `most' lines from outlook.h. */
void page_write_outlook(struct hf_buf *out, const json_t *lines, size_t most);

#endif
