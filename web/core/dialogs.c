/* dialogs.c - see dialogs.h. */
#include "web/core/dialogs.h"

#include "web/core/page.h"

#define BACK "<a class=button href='/'>Back</a>"

void dialog_login(struct hf_buf *out, const char *why, const char *next)
{
    html(out, "<h1>Log in</h1><p>Use your account on this machine. It must be in the group haclient.</p>");
    if (*why != '\0')
        html(out, "<p class='notice bad' role=alert>%s</p>", why);
    html(out, "<form method=post action=/login><input type=hidden name=next value='%s'>", next);
    html(
        out,
        "<label>User <input name=user autocomplete=username autocapitalize=none required autofocus></label>");
    html(
        out,
        "<label>Password <input name=password type=password autocomplete=current-password required></label>");
    html(out, "<p><button class=primary>Log in</button> " BACK "</p></form>");
}

void dialog_message(struct hf_buf *out, const char *title, const char *text)
{
    html(out, "<h1>%s</h1><p class='notice bad' role=alert>%s</p><p>" BACK "</p>", title, text);
}

void dialog_explain(struct hf_buf *out, const char *resource, const json_t *answer)
{
    const json_t *reasons = json_object_get(answer, "reasons");

    html(out, "<h1>Placement of %s</h1><code>holdfast explain %s</code><ul class=reasons>", resource,
         resource);
    JS_EACH (reason, reasons) {
        html(out, "<li class=%s><small>%s%s%s · score %s</small>%s",
             js_is(reason, "score", "-INFINITY") ? "bad" : "idle", js_text(reason, "resource"),
             *js_text(reason, "node") != '\0' ? " on " : "", js_text(reason, "node"),
             js_text(reason, "score"), js_text(reason, "cause"));
        if (*js_text(reason, "remedy") != '\0')
            html(out, " <code>%s</code>", js_text(reason, "remedy"));
        html(out, "</li>");
    }
    if (json_array_size(reasons) == 0)
        html(out, "<li class=idle>No node is preferred or excluded.</li>");
    html(out, "</ul><p>" BACK "</p>");
}

static void dialog_preview(struct hf_buf *out, const json_t *preview)
{
    const json_t *steps = json_object_get(preview, "steps");

    html(out, "<code>%s</code><p>%s</p>", js_text(preview, "command"), js_text(preview, "effect"));
    page_write_outlook(out, json_object_get(preview, "outlook"), SIZE_MAX);
    if (json_array_size(steps) == 0)
        return;
    html(out, "<h2>Step by step</h2><ol>");
    JS_EACH (step, steps)
        html(out, "<li>%s %s on %s</li>", js_text(step, "task"), js_text(step, "resource"),
             js_text(step, "node"));
    html(out, "</ol>");
}

void dialog_what_if(struct hf_buf *out, const char *node, const json_t *preview)
{
    html(out, "<h1>If %s fails now</h1>", node);
    dialog_preview(out, preview);
    html(out, "<p>" BACK "</p>");
}

void dialog_confirm(struct hf_buf *out, const struct visitor *visitor, const char *path, json_t *parameters,
                    const json_t *preview)
{
    const char *name;
    json_t *value;

    html(out, "<h1>Run this command as %s?</h1>", visitor->user);
    dialog_preview(out, preview);
    html(out, "<form method=post action='%s'><input type=hidden name=proof value='%s'>", path,
         visitor->proof);
    json_object_foreach (parameters, name, value)
        html(out, "<input type=hidden name='%s' value='%s'>", name, js_text(parameters, name));
    html(out, "<p>" BACK " <button class=primary>Run</button></p></form>");
}
