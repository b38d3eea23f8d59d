/* machine.h - checks that this node can run the instance with its parameters. */
#ifndef HF_AGENTS_POSTGRES_MACHINE_H
#define HF_AGENTS_POSTGRES_MACHINE_H

#include "agents/postgres/adoption.h"

/* HF_USAGE means that a parameter does not fit this node, and HF_REFUSED that PostgreSQL is not installed. */
struct hf_error *machine_check(const struct instance *pg) HF_MUST_CHECK;
/* Checks that the port is free on all addresses of the node's address family. */
struct hf_error *machine_check_port(const struct instance *pg) HF_MUST_CHECK;
/* Refuses new parameters with which a running server would not start again. */
adoption_function machine_review;

#endif
