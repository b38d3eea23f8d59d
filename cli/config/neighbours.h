/* neighbours.h - asks this machine's networks whether another machine has an address. */
#ifndef HF_CLI_CONFIG_NEIGHBOURS_H
#define HF_CLI_CONFIG_NEIGHBOURS_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/guard/address.h"

/* Sends a probe on the Ethernet interface that is in the address's network, and waits up to 0.2 s for an
 * answer.  Returns false without root's privileges, or if there is no such interface. */
bool neighbour_answers(const struct gate_address *address, uint8_t mac[6]);

#endif
