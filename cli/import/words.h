/* words.h - the keywords of keepalived.conf: where each is valid, which block it opens, and why Holdfast
 * omits some of them. The translators in work.h handle the others. */
#ifndef HF_CLI_IMPORT_WORDS_H
#define HF_CLI_IMPORT_WORDS_H

#include <stdint.h>

#include "cli/import/item.h"

enum import_block {
    BLOCK_NONE,
    BLOCK_VALUES, /* its lines are values, not keywords */
    BLOCK_TOP,
    BLOCK_GLOBAL,
    BLOCK_INSTANCE,
    BLOCK_AUTH,
    BLOCK_SYNC,
    BLOCK_SCRIPT,
    BLOCK_PROCESS,
    BLOCK_FILE,
    BLOCK_SERVICE,
    BLOCK_SERVER,
    BLOCK_HTTP,
    BLOCK_URL,
    BLOCK_TCP,
    BLOCK_SMTP,
    BLOCK_HOST,
    BLOCK_MISC,
    BLOCK_DNS,
    BLOCK_UDP,
    BLOCK_PING,
    BLOCK_FILE_CHECK,
    BLOCK_BFD_CHECK,
    BLOCK_SSL,
    BLOCK_REST, /* a block that is omitted entirely; accepts any keyword */
};

struct import_word {
    const char *name;
    uint32_t in;             /* bit mask of the blocks in which it is valid */
    enum import_block opens; /* BLOCK_NONE: nothing */
    enum import_fate fate;   /* IMPORT_OPEN if a translator decides */
    const char *note;
};

/* Looks up a keyword in one block. Returns NULL if it is not valid there. */
const struct import_word *import_word_in(enum import_block block, const char *name);
/* Looks up a keyword in all blocks. Returns NULL if it is unknown. */
const struct import_word *import_word_anywhere(const char *name);
/* Returns a keyword of the block that is similar to name, or NULL. */
const char *import_word_near(enum import_block block, const char *name);
/* What keepalived calls a block, for messages: "vrrp_instance". */
const char *import_block_name(enum import_block block);
/* Whether a block with this name is valid only at the top level. */
bool import_word_is_outer(const char *name);

#endif
