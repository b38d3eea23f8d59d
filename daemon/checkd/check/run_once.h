/* run_once.h - checks each server of a service once, so that users can test a check's definition. */
#ifndef HF_CHECKD_CHECK_RUN_ONCE_H
#define HF_CHECKD_CHECK_RUN_ONCE_H

#include "daemon/checkd/service/service.h"
#include "lib/writer.h"

/* Writes the result for each server.  Fails with HF_REFUSED if any is down. */
struct hf_error *run_once_service(const struct service *service, struct hf_writer *writer) HF_MUST_CHECK;

#endif
