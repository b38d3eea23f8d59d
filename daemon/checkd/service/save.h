/* save.h - a service as the rules that `ipvsadm -S' prints and `ipvsadm -R' reads. */
#ifndef HF_CHECKD_SERVICE_SAVE_H
#define HF_CHECKD_SERVICE_SAVE_H

#include "daemon/checkd/service/service.h"
#include "lib/buf.h"

/* Appends the rules for the service with all its servers up.  A server that is drained or in maintenance at
 * now (seconds since 1970) has weight 0.  warnings gets a line for each thing that the rules cannot say. */
void service_save(const struct service *service, int64_t now, struct hf_buf *rules, struct hf_buf *warnings);
/* The same for each line of a text of statements. */
struct hf_error *services_save(const char *statements, int64_t now, struct hf_buf *rules,
                               struct hf_buf *warnings) HF_MUST_CHECK;

#endif
