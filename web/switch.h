/* switch.h - each node's part of `holdfast web on', `off' and `status', and the code that it shares with the
 * daemon's startup. */
#ifndef WEB_SWITCH_H
#define WEB_SWITCH_H

#include "proto/conf/web_conf.h"

/* order is "on HEX-OF-WEB.CONF", "off" or "status". Sets *state to "off" or "URL [FINGERPRINT]". The caller
 * frees it. */
struct hf_error *switch_obey(const char *order, char **state) HF_MUST_CHECK;

struct hf_error *switch_read_config(struct web_config *config) HF_MUST_CHECK;

/* The listening sockets. A socket that is not configured is -1. */
struct web_sockets {
    int http, dns_udp, dns_tcp;
};

struct hf_error *switch_listen(const struct web_config *config, struct web_sockets *sockets) HF_MUST_CHECK;
void switch_close(struct web_sockets *sockets);

/* Registers this process as the daemon that switch_obey() finds and stops. */
struct hf_error *switch_claim(void) HF_MUST_CHECK;

#endif
