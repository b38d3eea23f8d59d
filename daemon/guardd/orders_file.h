/* orders_file.h - the file under /run that has the orders (daemon/guard/orders.h) of this boot. */
#ifndef GUARDD_ORDERS_FILE_H
#define GUARDD_ORDERS_FILE_H

#include "daemon/guard/orders.h"

/* This boot's id, which the kernel says; HF_FAILED if it does not. */
struct hf_error *orders_boot(uint8_t boot[ORDERS_BOOT_BYTES]) HF_MUST_CHECK;

/* Written beside and renamed, so that a reader finds the old file or the new one. */
struct hf_error *orders_save(const char *path, const struct hf_buf *bytes) HF_MUST_CHECK;
/* No file is no orders. */
struct hf_error *orders_load(const char *path, const uint8_t boot[ORDERS_BOOT_BYTES],
                             struct orders *orders) HF_MUST_CHECK;

#endif
