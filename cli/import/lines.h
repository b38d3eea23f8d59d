/* lines.h - the lines of a keepalived.conf as keepalived reads them: without comments, with what its
 * definitions stand for, with the files that it includes, and only those that are meant for this machine.
 *
 * Pure: other files come through the host. */
#ifndef HF_CLI_IMPORT_LINES_H
#define HF_CLI_IMPORT_LINES_H

#include <libxml/tree.h>

#include "cli/import/item.h"
#include "lib/buf.h"
#include "lib/error.h"

enum {
    IMPORT_TEXT_LIMIT =
        4 * 1024 * 1024,           /* bytes of all files together, and of what definitions make of them */
    IMPORT_INCLUDES_LIMIT = 16,    /* files within files */
    IMPORT_LINE_LIMIT = 64 * 1024, /* bytes of a line, definitions replaced */
};

/* What only the machine knows. */
struct import_host {
    void *context;
    /* The files that a pattern means, in order, with a NULL behind them; the caller's, each and all. */
    char **(*match)(void *context, const char *pattern);
    /* A file as plain text; HF_REFUSED if it has more than limit bytes. */
    struct hf_error *(*read)(void *context, const char *path, size_t limit, struct hf_buf *text);
    /* A variable of the environment, or NULL. */
    const char *(*variable)(void *context, const char *name);
    /* The meta-data of ocf:PROVIDER:TYPE, the caller's; NULL if it is not installed.  May be NULL itself. */
    xmlDoc *(*metadata)(void *context, const char *agent);
    /* The number of a port's name for "tcp", "udp" or "sctp"; 0 if it has none.  May be NULL itself. */
    long (*port)(void *context, const char *name, const char *protocol);
    /* HF_USAGE if ocf:holdfast:IPVS would refuse this statement.  May be NULL itself. */
    struct hf_error *(*try_service)(void *context, const char *statement);
};

struct import_line {
    const char *file;
    int number;
    const char *text;      /* as it is read; where it is used up, as it stands there */
    enum import_fate fate; /* other than IMPORT_OPEN: it is used up, and the note says how */
    const char *note;
    bool typographic; /* it has signs that only look like blanks, quotes or dashes: here they are those */
};

struct import_lines {
    struct import_line *line;
    size_t count, capacity;
};

/* Replaces the blanks, quotes and dashes of web pages with plain ones, in place.  Returns whether it did. */
bool import_undo_typography(char *line);

/* id: what "@ID" at the beginning of a line is compared with.  HF_REFUSED above the limits, naming the line.
 * The texts are the arena's, the lines the caller's (free(lines->line)), also on error. */
struct hf_error *import_lines_read(struct hf_arena *arena, const struct import_host *host, const char *id,
                                   const char *file, const char *text,
                                   struct import_lines *lines) HF_MUST_CHECK;

#endif
