/* services.h - validates and reloads the local services that use some of the managed files. */
#ifndef HF_CLI_FILES_SERVICES_H
#define HF_CLI_FILES_SERVICES_H

#include <libxml/tree.h>

#include "cli/files/manifest.h"

enum services_action {
    SERVICES_VALIDATE,
    SERVICES_RELOAD,
    SERVICES_ROLL_BACK, /* a reload that continues after errors, and does not rely on the files to exist */
};

/* `files' must already be installed. `node' is the name of this node. Returns the first error. */
struct hf_error *services_run(enum services_action action, const struct manifest *files, const xmlDoc *cib,
                              const char *node) HF_MUST_CHECK;

#endif
