/* kind.h - which program a file was written for, and the reader of each kind. */
#ifndef HF_CLI_IMPORT_KIND_H
#define HF_CLI_IMPORT_KIND_H

#include "cli/import/import.h"

enum import_kind {
    IMPORT_KEEPALIVED,
    IMPORT_HARESOURCES,
    IMPORT_COMMANDS,
    IMPORT_IPVSADM,
    IMPORT_LDIRECTORD,
    IMPORT_UCARP,
    IMPORT_CIB,
};

/* HF_REFUSED if the file is empty or of no known kind. */
struct hf_error *import_kind_of(const struct import_source *source, enum import_kind *kind) HF_MUST_CHECK;
/* Reads a file of any kind except IMPORT_CIB.  *import is the caller's. */
struct hf_error *import_read(enum import_kind kind, const struct import_input *input,
                             struct import **import) HF_MUST_CHECK;

#endif
