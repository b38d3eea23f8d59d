/* ldirectord.h - the settings of an ldirectord.cf, shared by ldirectord.c and ldirectord_checks.c. */
#ifndef HF_CLI_IMPORT_LDIRECTORD_H
#define HF_CLI_IMPORT_LDIRECTORD_H

#include "cli/import/virtual.h"

/* A virtual section, or the global settings.  Each setting is an item with two words: name and value. */
struct ldirectord_section {
    struct import *import;
    struct import_item *item;
    struct import_item **settings;           /* the last one of each name */
    const struct ldirectord_section *global; /* NULL in the global section */
    struct ldirectord_section *next;
};

/* What the line of a real server says about its check. */
struct ldirectord_probe {
    long port;                     /* 0: none */
    const char *request, *receive; /* NULL: the section's */
};

/* The section's own setting, or NULL. */
struct import_item *ldirectord_own(const struct ldirectord_section *section, const char *name);
/* Returns the section's value, or else the global value, or else the default `usual'. */
const char *ldirectord_value(const struct ldirectord_section *section, const char *name, const char *usual);
/* The check of a real server, as a statement has it. */
const char *ldirectord_check(const struct ldirectord_section *section, const struct virtual_service *service,
                             const struct ldirectord_probe *probe);

#endif
