/* probe_frames.h - the Ethernet frames that ask whether a machine has an address, and those that claim one.
 * This module is pure. */
#ifndef GUARD_PROBE_FRAMES_H
#define GUARD_PROBE_FRAMES_H

#include <stddef.h>
#include <stdint.h>

#include "proto/guard/address.h"

enum { PROBE_ANSWER_MAX = 128 /* bytes of a frame that matter */ };

/* Builds a probe as an Ethernet frame of at most PROBE_ANSWER_MAX bytes, and returns its length. */
size_t probe_question(const struct gate_address *address, const uint8_t mac[6], uint8_t *frame);
/* Whether a frame claims an address.  If so, sets the address and the sender's MAC address. */
bool probe_claim(const uint8_t *frame, size_t length, struct gate_address *address, uint8_t mac[6]);

#endif
