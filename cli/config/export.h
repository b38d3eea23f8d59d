/* export.h - converts a configuration for Pacemaker 2.1.5.
 *
 * This module is pure. Ids are kept, so references stay valid. A setting that only Holdfast or a later
 * Pacemaker supports is converted, or removed and reported. */
#ifndef HF_CLI_CONFIG_EXPORT_H
#define HF_CLI_CONFIG_EXPORT_H

#include <libxml/tree.h>
#include <stdbool.h>

struct export_listener {
    /* Receives a note for the user about an object. */
    void (*tell)(void *context, const char *id, const char *text);
    void *context;
};

/* Changes the <cib> element root in place. If plain is set, Pacemaker's agents replace Holdfast's where an
 * equivalent exists. */
void export_cib(xmlNode *root, bool plain, const struct export_listener *listener);

#endif
