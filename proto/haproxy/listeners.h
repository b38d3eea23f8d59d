/* listeners.h - finds where a configuration of HAProxy listens. */
#ifndef HF_PROTO_HAPROXY_LISTENERS_H
#define HF_PROTO_HAPROXY_LISTENERS_H

#include "lib/buf.h"

/* Appends the first argument of each `bind' line, followed by a space. */
void haproxy_listeners_add(struct hf_buf *list, const char *configuration);
/* The same without the sections that are disabled or serve only statistics.  Returns the number of those. */
int haproxy_listeners_add_for_clients(struct hf_buf *list, const char *configuration);

#endif
