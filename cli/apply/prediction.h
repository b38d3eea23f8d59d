/* prediction.h - tells what would start, stop, restart or move after a change. */
#ifndef HF_CLI_APPLY_PREDICTION_H
#define HF_CLI_APPLY_PREDICTION_H

#include <libxml/tree.h>

#include "lib/error.h"
#include "lib/writer.h"

/* Writes the list "actions" for a CIB with the new configuration and the current status. */
struct hf_error *prediction_write(struct hf_writer *writer, const xmlDoc *changed) HF_MUST_CHECK;

#endif
