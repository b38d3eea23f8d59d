/* client.h - what programs ask holdfast-checkd on this machine. */
#ifndef HF_IPVS_CLIENT_H
#define HF_IPVS_CLIENT_H

#include "lib/error.h"
#include "lib/writer.h"

/* The name of its control socket (lib/control.h). */
#define IPVS_CONTROL_NAME "holdfast-checkd"

/* Has it read the statements anew, and waits until the kernel has them. */
struct hf_error *ipvs_reload(void) HF_MUST_CHECK;
/* Services and servers; of those resources alone that shows (NULL: all) says yes to. */
struct hf_error *ipvs_write_status(struct hf_writer *writer,
                                   bool (*shows)(void *context, const char *resource),
                                   void *context) HF_MUST_CHECK;
/* Whether a resource's service has enough servers: HF_NO_QUORUM says which is missing, HF_REFUSED that the
 * daemon does not have the service, HF_FAILED that there is no daemon. */
struct hf_error *ipvs_check_state(const char *resource) HF_MUST_CHECK;

#endif
