/* ucarp.h - the calls of ucarp in a file, shared by ucarp_files.c, which finds them, and ucarp.c. */
#ifndef HF_CLI_IMPORT_UCARP_H
#define HF_CLI_IMPORT_UCARP_H

#include "cli/import/arguments.h"

/* One ucarp process.  Texts that are not given are "". */
struct ucarp {
    struct import_item *item;
    const char *address, *interface;
    const char *up, *down, *extra; /* the scripts, and their third argument */
    long base, skew;               /* the interval of advertisements is base + skew / 256 seconds */
    bool preempts, is_neutral, shuts_down, ignores_link;
    /* Debian's scripts bring up the stanza INTERFACE:ucarp, which has these. */
    long prefix;               /* 0: unknown */
    const char *ifup, *ifdown; /* its commands, as a line for sh */
    struct ucarp *next;
};

/* Adds the file's items below root.  *first: the processes, one for each address, in the arena. */
struct hf_error *ucarp_read(struct import *import, const struct import_source *source,
                            struct import_item *root, struct ucarp **first) HF_MUST_CHECK;

#endif
