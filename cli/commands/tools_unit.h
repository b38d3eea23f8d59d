/* tools_unit.h - provides a pacemaker.service that is active together with holdfastd.
 *
 * crmsh and pcs ask systemd about this unit. Both functions report what they did to the writer. */
#ifndef HF_CLI_COMMANDS_TOOLS_UNIT_H
#define HF_CLI_COMMANDS_TOOLS_UNIT_H

#include "lib/error.h"
#include "lib/writer.h"

/* Keeps an existing unit of that name. */
struct hf_error *tools_unit_install(struct hf_writer *writer) HF_MUST_CHECK;
struct hf_error *tools_unit_remove(struct hf_writer *writer) HF_MUST_CHECK;

#endif
