/* tcp.h - connects to another machine within a time limit. */
#ifndef SETUP_TCP_H
#define SETUP_TCP_H

#include <stdint.h>

#include "lib/error.h"

/* Tries the host's first address.  The socket is non-blocking, and the caller closes it. */
struct hf_error *tcp_connect(const char *host, uint32_t port, int timeout_ms, int *fd) HF_MUST_CHECK;

#endif
