/* client.h - queries the HAProxy processes that ocf:holdfast:haproxy runs on this machine. */
#ifndef HF_PROTO_HAPROXY_CLIENT_H
#define HF_PROTO_HAPROXY_CLIENT_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/buf.h"
#include "proto/haproxy/stat.h"

typedef void haproxy_visitor(void *context, const char *resource, const char *stat, size_t length);

/* Appends the reply to HAPROXY_STAT_REQUEST. Returns false if the process did not answer in full. */
bool haproxy_ask(const char *resource, int timeout_ms, struct hf_buf *stat);
/* Passes each reply to HAPROXY_STAT_REQUEST to the visitor. Returns false if a process did not answer. */
bool haproxy_ask_all(int timeout_ms, haproxy_visitor *visit, void *context);
/* The agent's copy of the configuration that the resource has loaded.  The caller frees the result. */
char *haproxy_loaded_path(const char *resource);
struct haproxy_clients;
/* Returns false if the file cannot be read. */
bool haproxy_clients_read(struct haproxy_clients *clients, const char *path);

#endif
