/* vip_meta_data.h - the meta-data of ocf:holdfast:VIP. */
#ifndef GUARDD_VIP_META_DATA_H
#define GUARDD_VIP_META_DATA_H

#include "lib/buf.h"

void vip_meta_data(struct hf_buf *xml);

#endif
