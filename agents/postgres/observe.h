/* observe.h - describes the instance in facts (proto/facts/facts.h), from which the report derives its
 * findings. */
#ifndef HF_AGENTS_POSTGRES_OBSERVE_H
#define HF_AGENTS_POSTGRES_OBSERVE_H

#include "agents/postgres/cluster.h"

/* Facts for the CIB have rounded figures, so that they rarely change. */
void observe_instance(const struct cluster *cluster, bool is_for_cib, struct hf_buf *facts);

#endif
