/* client.h - requests to the local holdfast-checkd. */
#ifndef HF_PROTO_CHECKD_CLIENT_H
#define HF_PROTO_CHECKD_CLIENT_H

#include <libxml/tree.h>

#include "lib/error.h"
#include "lib/writer.h"

/* The name of its control socket (lib/control.h). */
#define IPVS_CONTROL_NAME "holdfast-checkd"
/* The directory with the statement of each running resource, as NAME.service. */
#define IPVS_DIRECTORY HF_RUNDIR "/ipvs"

/* Makes the daemon reload the statements, and waits until they are applied to the kernel. */
struct hf_error *ipvs_reload(void) HF_MUST_CHECK;
/* Returns the daemon's reply, which has a <service> with its <server> elements for each service. */
struct hf_error *ipvs_ask_status(xmlDoc **reply) HF_MUST_CHECK;
/* The services that this user may read, and their servers. */
struct hf_error *ipvs_write_status(struct hf_writer *writer) HF_MUST_CHECK;
/* Checks that a resource's service has enough servers.  HF_NO_QUORUM names a server that is down.  HF_REFUSED
 * means that the daemon does not know the service, and HF_FAILED that no daemon is running. */
struct hf_error *ipvs_check_state(const char *resource) HF_MUST_CHECK;

#endif
