/* repeat.h - keepalived's ~SEQ(NAME, 1, 4) and ~LST(NAME, a, b): the rest of the line once for each value. */
#ifndef HF_CLI_IMPORT_REPEAT_H
#define HF_CLI_IMPORT_REPEAT_H

#include "cli/import/expand.h"

struct import_repeat {
    struct expand_words names;
    struct expand_words values; /* one value per name for each iteration */
};

/* head includes the closing ')'. Returns false if keepalived would reject it, or if it has more than 4096
 * iterations. */
bool import_repeat_read(struct hf_arena *arena, const char *head, struct import_repeat *repeat);

#endif
