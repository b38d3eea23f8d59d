/* switch.h - what each node does about `holdfast web on', `off' and `status'; and what that shares with the
 * daemon's start. */
#ifndef WEB_SWITCH_H
#define WEB_SWITCH_H

#include "web/core/config.h"

/* order: "on HEX-OF-WEB.CONF", "off" or "status".  *state: "off" or "URL [FINGERPRINT]"; the caller's. */
struct hf_error *switch_obey(const char *order, char **state) HF_MUST_CHECK;

struct hf_error *switch_read_config(struct web_config *config) HF_MUST_CHECK;

/* The sockets of a configuration; -1 for what it does not have. */
struct web_sockets {
    int http, dns_udp, dns_tcp;
};

struct hf_error *switch_listen(const struct web_config *config, struct web_sockets *sockets) HF_MUST_CHECK;
void switch_close(struct web_sockets *sockets);

/* This process is the one that switch_obey() finds, and ends, from now on. */
struct hf_error *switch_claim(void) HF_MUST_CHECK;

#endif
