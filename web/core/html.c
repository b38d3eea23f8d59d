/* html.c - see html.h. */
#include "web/core/html.h"

#include <string.h>

#include "lib/utf8.h"

void html(struct hf_buf *out, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    while (*format != '\0') {
        if (strncmp(format, "%s", strlen("%s")) == 0) {
            HF_CLEANUP(hf_freep) char *text = hf_strdup(va_arg(arguments, const char *));

            hf_buf_xml(out, hf_utf8_clean(text, HF_CHARS_LINES));
            format += strlen("%s");
        } else if (strncmp(format, "%lld", strlen("%lld")) == 0) {
            hf_buf_printf(out, "%lld", va_arg(arguments, long long));
            format += strlen("%lld");
        } else if (*format == '%') {
            abort();
        } else {
            hf_buf_putc(out, *format++);
        }
    }
    va_end(arguments);
}

void html_frame(struct hf_buf *out, const struct visitor *visitor, const char *title, bool live,
                const char *content)
{
    html(out, "<!doctype html><html lang=en><meta charset=utf-8><title>%s · Holdfast</title>", title);
    html(out, "<meta name=viewport content='width=device-width, initial-scale=1'>");
    html(out, "<link rel=stylesheet href=/page.css><link rel=icon href=/icon.svg>");
    if (live)
        html(out, "<script type=module src=/page.js></script>");
    html(out, "<header><a class=brand href='/'>Holdfast</a><span>connected to %s</span>", visitor->node);
    html(out, "<span id=link role=status></span>");
    if (live)
        html(out, "<noscript>Reload the page to see the current state.</noscript>");
    if (*visitor->user == '\0') {
        html(out, "<a class=button href=/login>Log in</a>");
    } else {
        html(out, "<form method=post action=/logout><input type=hidden name=proof value='%s'>",
             visitor->proof);
        html(out, "%s <button>Log out</button></form>", visitor->user);
    }
    html(out, "</header><main class=%s>", live ? "overview" : "dialog");
    hf_buf_puts(out, content);
    html(out, "</main></html>");
}
