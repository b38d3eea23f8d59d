/* orders_file.h - the file under /run that stores the orders (daemon/guard/orders.h) of this boot. */
#ifndef GUARDD_ORDERS_FILE_H
#define GUARDD_ORDERS_FILE_H

#include "daemon/guard/orders.h"

/* Reads the kernel's boot id, or returns HF_FAILED. */
struct hf_error *orders_boot(uint8_t boot[ORDERS_BOOT_BYTES]) HF_MUST_CHECK;

/* Replaces the file atomically. */
struct hf_error *orders_save(const char *path, const struct hf_buf *bytes) HF_MUST_CHECK;
/* A missing file yields empty orders. */
struct hf_error *orders_load(const char *path, const uint8_t boot[ORDERS_BOOT_BYTES],
                             struct orders *orders) HF_MUST_CHECK;

#endif
