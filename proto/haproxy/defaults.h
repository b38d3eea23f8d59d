/* defaults.h - what a section of HAProxy's configuration inherits from a `defaults' section.  This module is
 * pure. */
#ifndef HF_PROTO_HAPROXY_DEFAULTS_H
#define HF_PROTO_HAPROXY_DEFAULTS_H

#include "lib/buf.h"

/* The lines of one kind in the `defaults' sections that have been read so far.  Begin with zeros. */
struct haproxy_defaults {
    struct haproxy_defaults_section *at;
    size_t count, capacity;
};

/* Begins a `defaults' section, which starts with the lines of the one that its first line names. */
void haproxy_defaults_begin(struct haproxy_defaults *defaults, const char *line);
/* Adds a line to that section.  The text may continue after the line. */
void haproxy_defaults_add(struct haproxy_defaults *defaults, const char *line);
/* Returns the lines that apply to the proxy with this first line.  Later lines take precedence. */
const char *haproxy_defaults_of(const struct haproxy_defaults *defaults, const char *line);
void haproxy_defaults_clear(struct haproxy_defaults *defaults);

#endif
