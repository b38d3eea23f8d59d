/* lines.h - preprocesses a keepalived.conf as keepalived does. It removes comments, expands definitions,
 * follows includes and drops lines for other machines.
 *
 * This module is pure: it reads other files through struct import_host. */
#ifndef HF_CLI_IMPORT_LINES_H
#define HF_CLI_IMPORT_LINES_H

#include <libxml/tree.h>

#include "cli/import/item.h"
#include "lib/buf.h"
#include "lib/error.h"

enum {
    IMPORT_TEXT_LIMIT = 4 * 1024 * 1024, /* bytes in all files and expansions together */
    IMPORT_INCLUDES_LIMIT = 16,          /* nesting depth */
    IMPORT_LINE_LIMIT = 64 * 1024,       /* bytes in a line after expansion */
};

/* Callbacks that give access to the machine. */
struct import_host {
    void *context;
    /* Returns the matching files as a sorted, NULL-terminated array. The caller frees the array and its
     * strings. */
    char **(*match)(void *context, const char *pattern);
    /* A file as plain text; HF_REFUSED if it has more than limit bytes. */
    struct hf_error *(*read)(void *context, const char *path, size_t limit, struct hf_buf *text);
    /* A variable of the environment, or NULL. */
    const char *(*variable)(void *context, const char *name);
    /* Optional. Returns the meta-data of ocf:PROVIDER:TYPE, or NULL if it is not installed. The caller frees
     * the result. */
    xmlDoc *(*metadata)(void *context, const char *agent);
    /* Optional. Whether a program with this path or name exists. */
    bool (*has_program)(void *context, const char *program);
    /* Optional. Returns the number of a named "tcp", "udp" or "sctp" port, or 0. */
    long (*port)(void *context, const char *name, const char *protocol);
    /* Optional. Returns HF_USAGE if ocf:holdfast:IPVS would reject this statement. */
    struct hf_error *(*try_service)(void *context, const char *statement);
};

struct import_line {
    const char *file;
    int number;
    const char *text;      /* the expanded text, or the original if the line was consumed */
    enum import_fate fate; /* not IMPORT_OPEN if the line was consumed; the note says how */
    const char *note;
    bool typographic; /* typographic spaces, quotes or dashes were replaced */
};

struct import_lines {
    struct import_line *line;
    size_t count, capacity;
};

/* Replaces the blanks, quotes and dashes of web pages with plain ones, in place.  Returns whether it did. */
bool import_undo_typography(char *line);

/* id is compared with "@ID" conditions. Returns HF_REFUSED, naming the line, if a limit is exceeded. The
 * strings are in the arena. The caller frees lines->line, even on error. */
struct hf_error *import_lines_read(struct hf_arena *arena, const struct import_host *host, const char *id,
                                   const char *file, const char *text,
                                   struct import_lines *lines) HF_MUST_CHECK;

#endif
