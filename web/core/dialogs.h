/* dialogs.h - the small pages that the overview links to. They work without JavaScript; with it, they appear
 * as dialogs. */
#ifndef WEB_DIALOGS_H
#define WEB_DIALOGS_H

#include "web/core/commands.h"
#include "web/core/html.h"

/* why is the reason for the login, or "". next is the page to open afterwards. */
void dialog_login(struct hf_buf *out, const char *why, const char *next);
void dialog_message(struct hf_buf *out, const char *title, const char *text);

/* answer: of `holdfast --json explain'. */
void dialog_explain(struct hf_buf *out, const char *resource, const json_t *answer);
/* preview: {"command", "outlook", "steps"}, as the broker makes it. */
void dialog_what_if(struct hf_buf *out, const char *node, const json_t *preview);
/* Asks the user to confirm an action. preview also has "effect". */
void dialog_confirm(struct hf_buf *out, const struct visitor *visitor, const char *path, json_t *parameters,
                    const json_t *preview);

#endif
