/* page.h - the overview: one screen about the whole cluster. */
#ifndef WEB_PAGE_H
#define WEB_PAGE_H

#include "web/core/html.h"

/* What the page is made of; all but status may be NULL, as long as they have not come. */
struct page {
    const json_t *status;   /* `holdfast --json status', or its error */
    const json_t *services; /* services.h */
    const json_t *story;    /* the lines of `holdfast --json history story' */
    const json_t *outlooks; /* by node, outlook.h: what follows if it dies */
};

/* Writes sections, each with an id: the script replaces those that changed.  Returns the verdict in a few
 * words. */
const char *page_write(struct hf_buf *out, const struct page *page);

/* Lines of outlook.h, at most so many. */
void page_write_outlook(struct hf_buf *out, const json_t *lines, size_t most);

#endif
