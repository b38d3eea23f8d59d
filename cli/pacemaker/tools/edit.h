/* edit.h - the edits that cibadmin makes to a copy of the CIB. */
#ifndef HF_CLI_PACEMAKER_TOOLS_EDIT_H
#define HF_CLI_PACEMAKER_TOOLS_EDIT_H

#include "cli/pacemaker/tools/tools.h"

struct edit {
    /* The values are the letters of cibadmin's options. */
    enum edit_command {
        EDIT_BUMP = 'B',
        EDIT_CREATE = 'C',
        EDIT_DELETE = 'D',
        EDIT_ERASE = 'E',
        EDIT_MODIFY = 'M',
        EDIT_PATCH = 'P',
        EDIT_REPLACE = 'R',
        EDIT_DELETE_ALL = 'd',
        EDIT_UPGRADE = 'u',
    } command;
    const xmlNode *input;
    const char *scope, *path; /* either may be NULL; the path takes precedence */
    bool may_create;
};

/* Returns COMPAT_OK, or the code to exit with. */
int edit_apply(const struct tool *tool, xmlDoc *cib, const struct edit *edit);

#endif
