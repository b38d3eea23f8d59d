/* hooks_client.h - what holdfast-vip does about a VIP's hooks.  holdfast-hookd is started when it is needed;
 * a VIP without hooks never needs it. */
#ifndef GUARDD_HOOKS_CLIENT_H
#define GUARDD_HOOKS_CLIENT_H

#include "lib/error.h"

struct hooks_client {
    const char *id;
    const char *guard_socket; /* NULL: GUARD_SOCKET */
    int timeout_ms;
};

/* Before the guard starts or changes the VIP, so that no transition is missed.  words: its parameters. */
struct hf_error *hooks_client_configure(const struct hooks_client *client, char *const *words,
                                        int count) HF_MUST_CHECK;
struct hf_error *hooks_client_monitored(const struct hooks_client *client) HF_MUST_CHECK;
/* After the guard has stopped the VIP.  Waits for its hooks; those that take longer run on. */
struct hf_error *hooks_client_stopped(const struct hooks_client *client) HF_MUST_CHECK;

#endif
