/* vip_probe.h - connects to VIPs whose owner reports nothing, to learn whether its proxy still listens.
 *
 * The ports are those of this machine's own proxies. Only a refusal is evidence, because the lack of an
 * answer may mean that the network is partitioned. */
#ifndef HF_HOLDFASTD_OBSERVE_VIP_PROBE_H
#define HF_HOLDFASTD_OBSERVE_VIP_PROBE_H

#include "lib/buf.h"

/* targets has a line "ID ADDRESS" for each VIP. Appends a fact for each VIP that refuses all ports. This call
 * blocks. */
void vip_probe_run(const char *targets, struct hf_buf *facts);

#endif
